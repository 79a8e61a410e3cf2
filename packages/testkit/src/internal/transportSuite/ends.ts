/** Helpers that read from and write to the ends of a connection. */
import type { Address } from "@effect-gossip/core/Address"
import type { Connection, Handler, Transport } from "@effect-gossip/core/Transport"
import * as Bytes from "effect/Bytes"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Scope from "effect/Scope"
import * as Socket from "effect/socket/Socket"
import type { Fixture } from "./fixture.ts"
import { close, orDieAfter, waitFor } from "./waits.ts"

/** One end of a connection. */
export interface End extends Socket.Writer {
  /** Waits for at least `size` bytes, and returns all bytes that it has read. */
  readonly read: (size: number) => Effect.Effect<Uint8Array, Socket.SocketError>
  /** Reads until the connection ends. Returns the bytes and the close code. */
  readonly readToEnd: Effect.Effect<{ readonly bytes: Uint8Array; readonly code: number }>
}

/** Runs an effect that must fail with a `SocketCloseError`, and returns the close code of that error. */
export const codeOf = <A>(effect: Effect.Effect<A, Socket.SocketError>): Effect.Effect<number> =>
  Effect.matchEffect(effect, {
    onFailure: ({ reason }) => reason._tag === "SocketCloseError" ? Effect.succeed(reason.code) : Effect.die(reason),
    onSuccess: () => Effect.die(new Error("expected a SocketCloseError, but the operation has succeeded"))
  }).pipe((code) => waitFor("end", code), Effect.orDie)

/** Acquires the reader and the writer of a connection. */
export const endOf = Effect.fnUntraced(function*(connection: Connection) {
  const pull = yield* Socket.readerBytes(connection)
  const writer = yield* connection.writer
  const chunks: Array<Uint8Array> = []
  const collect = Effect.fnUntraced(function*(missing: number) {
    while (missing > 0) {
      for (const chunk of yield* pull) {
        chunks.push(chunk)
        missing -= chunk.length
      }
    }
  })
  const end: End = {
    write: (chunk) => writer.write(chunk),
    writeAll: (chunks) => writer.writeAll(chunks),
    read: (size) => Effect.map(collect(size), () => Bytes.concat(chunks.splice(0))),
    readToEnd: Effect.map(codeOf(collect(Infinity)), (code) => ({ bytes: Bytes.concat(chunks.splice(0)), code }))
  }
  return end
})

/** Returns a connection handler that passes its end of the connection to `use`, and ignores socket errors. */
export const handlerOf = <A>(use: (end: End) => Effect.Effect<A, Socket.SocketError>): Handler => (_, connection) =>
  endOf(connection).pipe(Effect.flatMap(use), Effect.scoped, Effect.ignore)

/** A handler that sends all bytes back. */
export const echo: Handler = handlerOf((end) => Effect.forever(Effect.flatMap(end.read(1), end.write)))

/**
 * Opens a connection, writes `bytes`, and returns the response as soon as it has at least the same size. Then closes
 * the connection. Fails with `TimeoutError` after 4 seconds.
 */
export const roundTrip = Effect.fnUntraced(
  function*(from: Pick<Transport["Service"], "connect">, to: Address, bytes: Uint8Array) {
    const end = yield* endOf(yield* from.connect(to))
    const [response] = yield* Effect.all([end.read(bytes.length), end.write(bytes)], { concurrency: 2 })
    return response
  },
  Effect.scoped,
  (response) => waitFor("echo", response)
)

/** Runs an effect in its own scope. Returns its result, and an effect that closes this scope. */
export const closable = Effect.fnUntraced(function*<A, E>(effect: Effect.Effect<A, E, Scope.Scope>) {
  const scope = yield* Scope.fork(yield* Effect.scope)
  return [yield* Scope.provide(effect, scope), close(scope)] as const
})

/** Like {@link endOf}, but a write has a time limit. The limit is long, because some tests block a write on purpose. */
const limitedEndOf = (connection: Connection) =>
  Effect.map(waitFor("connection", endOf(connection)), (end): End => ({
    ...end,
    write: (chunk) => orDieAfter("write", end.write(chunk), 20),
    writeAll: (chunks) => orDieAfter("write", end.writeAll(chunks), 20)
  }))

/**
 * Connects two new transports, and returns both ends. Each end has the effects `release` and `closeTransport`. At the
 * client, `release` closes the scope of the connection, and at the server, it ends the handler. `closeTransport` closes
 * the whole transport of that end.
 */
export const connectedPair = Effect.fnUntraced(function*({ open }: Fixture) {
  const [a, closeA] = yield* closable(open())
  const [b, closeB] = yield* closable(open())
  const accepted = yield* Deferred.make<readonly [Address, Connection]>()
  const released = yield* Deferred.make<void>()
  const handlerEnded = yield* Deferred.make<void>()
  const [, stopAccepting] = yield* closable(
    b.accept((from, connection) =>
      Deferred.succeed(accepted, [from, connection]).pipe(
        Effect.andThen(Deferred.await(released)),
        Effect.ensuring(Deferred.succeed(handlerEnded, undefined))
      )
    )
  )
  const [outgoing, release] = yield* closable(waitFor("connection", a.connect(b.address)))
  const client = { ...yield* limitedEndOf(outgoing), connection: outgoing, release, closeTransport: closeA }
  // Send one byte, because a transport is allowed to delay the call of the handler until the first byte arrives.
  yield* client.write(new Uint8Array(1))
  const [from, incoming] = yield* waitFor("handlerStart", Deferred.await(accepted))
  const server = {
    ...yield* limitedEndOf(incoming),
    connection: incoming,
    release: Effect.andThen(Deferred.succeed(released, undefined), waitFor("handlerEnd", Deferred.await(handlerEnded))),
    closeTransport: closeB
  }
  yield* waitFor("bytes", server.read(1))
  return { client, server, from, handlerEnded, stopAccepting }
})
