/** Helpers for the tests of sealing. */
import * as Address from "@effect-gossip/core/Address"
import * as MemoryTransport from "@effect-gossip/core/MemoryTransport"
import * as SealedTransport from "@effect-gossip/core/SealedTransport"
import { type Connection, Transport } from "@effect-gossip/core/Transport"
import * as VirtualTime from "@effect-gossip/testkit/VirtualTime"
import { assert, it } from "@effect/vitest"
import { Bytes, Context, Effect, FileSystem, Layer, Logger, type Scope } from "effect"
import type { NonEmptyReadonlyArray } from "effect/Array"
import * as Socket from "effect/socket/Socket"

/** Returns the key that consists of a name and spaces. */
export const keyOf = (name: string): string => btoa(name.padEnd(32))

export const oldKey = keyOf("old")
export const newKey = keyOf("new")

export const addressOf = (index: number) => Address.makeUnsafe({ host: `10.0.0.${index + 1}`, port: 7946 })

export type Mode = SealedTransport.Options["mode"]

/** A sealed transport whose key file has the text that `read` returns. */
export const layerKeyFile = (read: () => string, mode?: Mode) =>
  Layer.provide(
    SealedTransport.layerFile({ path: "keys", mode }),
    FileSystem.layerNoop({ readFileString: () => Effect.sync(read) })
  )

/** A key that has the same id as {@link oldKey}. */
export const collidingKey = keyOf("1970")

/** Defines a test that runs in virtual time, with a network in memory. */
export const test = (
  title: string,
  body: () => Generator<
    Effect.Effect<unknown, object, Scope.Scope | Layer.Success<typeof MemoryTransport.layerNetwork>>,
    void
  >
) =>
  it(
    title,
    () =>
      VirtualTime.runSync(
        Effect.provide(Effect.scoped(Effect.gen(body)), [MemoryTransport.layerNetwork, Logger.layer([])])
      )
  )

export const settle = Effect.sleep("1 millis")

export const plainTransport = (index: number) =>
  Effect.map(Layer.build(MemoryTransport.layer({ address: addressOf(index) })), Context.get(Transport))

/** Seals a transport, and records the datagrams that it delivers and the traffic that it refuses. */
export const seal = Effect.fnUntraced(function*(inner: Transport["Service"], keys = oldKey, mode?: Mode) {
  const context = yield* Effect.provideService(Layer.build(layerKeyFile(() => keys, mode)), Transport, inner)
  const transport = Context.get(context, Transport)
  const received: Array<Uint8Array> = []
  const refusals: Array<string> = []
  const warnings: Array<string> = []
  yield* transport.listen((_, payload) => received.push(payload), (reason, text) => {
    refusals.push(reason)
    if (text !== undefined) warnings.push(text)
  })
  const setKeys = (...next: ReadonlyArray<string>) => {
    keys = next.join("\n")
    return Effect.sleep("1100 millis")
  }
  return { ...transport, received, refusals, warnings, setKeys }
})

/** Reads a connection in the background. `code` is set when the connection has ended. */
export const watch = Effect.fnUntraced(function*(connection: Connection) {
  const pull = yield* Socket.readerBytes(connection)
  const writer = yield* connection.writer
  const chunks: Array<Uint8Array> = []
  const end = {
    connection,
    chunks,
    code: undefined as number | undefined,
    bytes: () => Bytes.concat(chunks),
    text: () => new TextDecoder().decode(Bytes.concat(chunks)),
    write: (...chunks: NonEmptyReadonlyArray<Uint8Array | string>) => Effect.andThen(writer.writeAll(chunks), settle)
  }
  yield* Effect.forever(Effect.map(pull, (batch) => chunks.push(...batch))).pipe(
    Effect.catchReason("SocketError", "SocketCloseError", ({ code }) => Effect.sync(() => end.code = code)),
    Effect.forkScoped
  )
  return end
}, Effect.orDie)

/** Accepts all connections. The returned list grows with each of them. */
export const acceptAll = Effect.fnUntraced(function*(transport: Transport["Service"]) {
  const ends: Array<Effect.Success<ReturnType<typeof watch>>> = []
  let calls = 0
  yield* transport.accept((_, connection) => {
    calls++
    return watch(connection).pipe(Effect.map((end) => ends.push(end)), Effect.andThen(Effect.never), Effect.scoped)
  })
  // a transport hides the defects of its handlers
  yield* Effect.addFinalizer(() => Effect.sync(() => assert.lengthOf(ends, calls)))
  return ends
})

export const connect = (from: Transport["Service"], to: Transport["Service"]) =>
  from.connect(to.address).pipe(Effect.flatMap(watch), Effect.tap(settle))
