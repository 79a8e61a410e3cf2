import { MemoryTransport, SealedTransport, Transport } from "@effect-gossip/core"
import * as TransportSuite from "@effect-gossip/testkit/TransportSuite"
import { assert, describe, it } from "@effect/vitest"
import { ConfigProvider, Context, Effect, Layer, Logger, Redacted } from "effect"
import { addressOf, newKey, oldKey } from "./internal/sealing/sealing.ts"

const keys = Redacted.make(oldKey)

TransportSuite.suite("SealedTransport after its first 30 s", {
  layer: ({ address, index, maxDatagramSize = 1400 }) =>
    Layer.effect(Transport.Transport, SealedTransport.make({ keys })).pipe(
      Layer.provide(
        MemoryTransport.layer({ address: address ?? addressOf(index), maxDatagramSize: maxDatagramSize + 32 })
      ),
      Layer.tap(() => Effect.sleep("31 seconds"))
    ),
  stranger: ({ index }) => MemoryTransport.layer({ address: addressOf(index) }),
  shared: MemoryTransport.layerNetwork,
  unreachable: addressOf(250),
  unresponsive: Layer.build(MemoryTransport.layer({ address: addressOf(200) })).pipe(
    Effect.flatMap((context) => Context.get(context, Transport.Transport).accept(() => Effect.never)),
    Effect.as(addressOf(200))
  ),
  time: "VirtualTime"
})

const plain = Layer.provide(MemoryTransport.layer({ address: addressOf(0) }), MemoryTransport.layerNetwork)

const make = (options: SealedTransport.Options) => Effect.provide(SealedTransport.make(options), plain)

describe("SealedTransport.make", () => {
  it.effect.each(
    [
      [Redacted.make("hunter2"), "key 1 is not 32 bytes"],
      [Redacted.make(`${oldKey},${btoa("hunter2")}`), "key 2 is not 32 bytes"],
      [Redacted.make("# hunter2"), "got 0 keys"],
      [Array.from({ length: 9 }, () => keys), "got 9 keys"],
      [[keys, "hunter2"], "expected Redacted"],
      ["hunter2", "expected Redacted"]
    ] as const
  )("refuses invalid keys without showing them (%#)", ([keys, problem]) =>
    Effect.gen(function*() {
      const { message } = yield* Effect.flip(make({ keys: keys as Redacted.Redacted<string> }))
      assert.include(message, `option keys: ${problem}`)
      assert.notInclude(message, "hunter2")
    }))

  it.effect.each(["accept", "send", "require", undefined] as const)(
    "warns unless the mode protects the node: %s",
    (mode) =>
      Effect.gen(function*() {
        let log = ""
        const logger = Logger.make(({ logLevel, message }) => log += `${logLevel}: ${String(message)}`)
        yield* Effect.provide(make({ keys, mode }), Logger.layer([logger]))
        assert.match(log, mode === "accept" || mode === "send" ? /^Warn: .* does not protect this node/ : /^$/)
      })
  )
})

describe("SealedTransport.layerConfig", () => {
  const read = (env: Record<string, string>) =>
    Effect.provide(
      Transport.Transport,
      Layer.provide(SealedTransport.layerConfig(), [plain, ConfigProvider.layer(ConfigProvider.fromUnknown(env))])
    )

  it.effect("reads the keys and the mode", () =>
    Effect.gen(function*() {
      const both = `${oldKey},${newKey}`
      const expected = yield* make({ keys: Redacted.make(both), mode: "send" })
      assert.deepStrictEqual((yield* read({ keys: both, mode: "send" })).settings!(), expected.settings!())
    }))

  it.effect("requires sealing by default", () =>
    Effect.map(read({ keys: oldKey }), ({ settings }) => assert.propertyVal(settings!(), "sealing", "require")))

  it.effect("fails without keys", () =>
    Effect.map(Effect.flip(read({})), ({ _tag }) => assert.strictEqual(_tag, "ConfigError")))
})
