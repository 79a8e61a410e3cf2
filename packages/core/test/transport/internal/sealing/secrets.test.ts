import { Address, Gossip, MemoryTransport, SealedTransport, Swim, Transport } from "@effect-gossip/core"
import { afterEach, assert, describe, it, vi } from "@effect/vitest"
import { Cause, Context, Effect, Exit, FileSystem, Formatter, Layer, Queue, Redacted, type Scope } from "effect"
import * as Hex from "effect/encoding/Hex"
import * as Socket from "effect/socket/Socket"

const secret = "the secret key of this test file"
const bytes = new TextEncoder().encode(secret)
const key = btoa(secret)
const hex = Hex.encode(bytes)

/** A part of the key in each encoding. */
const traces = [key.slice(8, 20), hex.slice(8, 20), bytes.subarray(4, 10).join(","), "secretkey"]

const services = Layer.mergeAll(
  FileSystem.layerNoop({}),
  Swim.layer(),
  Layer.provide(
    MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:1") }),
    MemoryTransport.layerNetwork
  )
)

type Attempt = Effect.Effect<unknown, { readonly _tag: string }, Layer.Success<typeof services> | Scope.Scope>

const failsWithoutKey = (attempt: Attempt) =>
  Effect.map(Effect.exit(Effect.provide(attempt, services)), (exit) => {
    assert(Exit.isFailure(exit) && Cause.hasFails(exit.cause))
    const printed = Cause.pretty(exit.cause) + Formatter.format(exit.cause) + JSON.stringify(exit.cause)
    for (const trace of traces) assert.notInclude(printed.replaceAll(/\s/g, ""), trace)
  })

const forms = [key, key.slice(4), key.slice(0, -1), hex, bytes, [...bytes], [key], { key }]

const places: Record<string, (value: never) => Attempt> = {
  keys: (keys) => Layer.build(Gossip.layer({ name: "a", keys })),
  sealing: (sealing) => Layer.build(Gossip.layer({ name: "a", sealing })),
  "a seed": (seed) => Layer.build(Gossip.layer({ name: "a", seeds: [seed] })),
  "all options": (options) => Layer.build(SealedTransport.layer(options))
}

describe("an error does not reveal a key", () => {
  for (const [place, attempt] of Object.entries(places)) {
    it.effect(`that is passed without Redacted as ${place}`, () =>
      Effect.forEach(forms, (form) => failsWithoutKey(attempt(form as never))))
  }

  it.effect("that is a passphrase in keys", () =>
    Effect.forEach(
      ["secret key", Redacted.make("secret key")],
      (form) => failsWithoutKey(places["keys"]!(form as never))
    ))

  it.effect("that is passed as the path of the key file", () =>
    failsWithoutKey(Layer.build(SealedTransport.layerFile({ path: key }))))

  afterEach(() => void vi.unstubAllEnvs())

  for (const variable of ["GOSSIP_SEALING", "GOSSIP_SEEDS", "GOSSIP_LEAVE_TIMEOUT"]) {
    it.effect(`that the environment has in ${variable}`, () => {
      vi.stubEnv(variable, key)
      return failsWithoutKey(Layer.build(Gossip.layerFromEnv({ name: "a" })))
    })
  }
})

// Tests in virtual time get a seeded `SecureRandom`. A real node has no such service, and takes its secrets from
// WebCrypto. These tests check that second source.

const plain = (host: string) => MemoryTransport.layer({ address: Address.makeUnsafe({ host, port: 7946 }) })
const build = <E, R>(layer: Layer.Layer<Transport.Transport, E, R>) =>
  Effect.map(Layer.build(layer), Context.get(Transport.Transport))

it.live("each handshake has a new ephemeral key, also without the service SecureRandom", () =>
  Effect.gen(function*() {
    const recorder = yield* build(plain("10.0.0.1"))
    const firstMessages = yield* Queue.unbounded<string>()
    yield* recorder.accept((_, connection) =>
      Effect.gen(function*() {
        const pull = yield* Socket.readerBytes(connection)
        const bytes: Array<number> = []
        // the header, the ephemeral key and the tag have more than 48 bytes
        while (bytes.length <= 48) for (const chunk of yield* pull) bytes.push(...chunk)
        yield* Queue.offer(firstMessages, bytes.join())
      }).pipe(Effect.scoped, Effect.ignore)
    )

    const keys = Redacted.make(btoa("the cluster key".padEnd(32)))
    const node = yield* build(Layer.provide(SealedTransport.layer({ keys }), plain("10.0.0.2")))
    const record = Effect.andThen(
      Effect.forkScoped(Effect.ignore(node.connect(recorder.address))),
      Queue.take(firstMessages)
    )
    assert.notStrictEqual(yield* record, yield* record)
  }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))

it.live("each generated cluster key is new", () =>
  Effect.gen(function*() {
    const generate = Effect.map(SealedTransport.generateKey, Redacted.value)
    assert.notStrictEqual(yield* generate, yield* generate)
  }))
