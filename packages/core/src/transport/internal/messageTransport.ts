/**
 * Implements `Transport.fromMessages`, which carries datagrams and connections over one channel of messages.
 *
 * A datagram is a single message. A connection is a series of numbered messages (see `messageConnection.ts`):
 *
 * ```text
 * opener            acceptor
 *   open      ->
 *             <-    accept, or reset if it refuses the connection
 *   data     <->    data
 *   credit   <->    credit: allows the peer to send more bytes (flow control)
 *   close    <->    close, or reset to discard the unsent bytes
 * ```
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as FiberSet from "effect/FiberSet"
import * as Random from "effect/Random"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import type { Address } from "../../Address.ts"
import { describe } from "../../internal/causes.ts"
import { ReportDefect } from "../../internal/defects.ts"
import { Closed, Refused, TooLarge, TransportError, Unreachable } from "../errors.ts"
import type { DatagramReceiver, MessageChannel, Transport } from "../Transport.ts"
import { Exclusive } from "./exclusive.ts"
import { decode, encode, kinds, MessageConnection } from "./messageConnection.ts"
import * as SendQueues from "./sendQueues.ts"

/** The transport refuses connections from peers while it has this number of connections. */
const maxConnections = 4096

/** The time that the peer gets to read the last bytes of a closed connection. The connection is then reset. */
const lingerTimeout = "5 seconds"

interface Entry {
  readonly key: string
  readonly connection: MessageConnection
  /** Set if the channel could not send a message of the connection. */
  problem?: Unreachable
}

const closed = Effect.suspend(() => new TransportError({ reason: new Closed({}) }))

export const make = Effect.fnUntraced(function*<E>(channel: MessageChannel<E>, maxDatagramSize: number) {
  const post = yield* SendQueues.make(channel.send)
  const runLingering = yield* FiberSet.makeRuntime()
  const handlers = yield* Scope.fork(yield* Effect.scope)
  const receiver = new Exclusive<DatagramReceiver, TransportError<Closed>>(closed)
  const acceptor = new Exclusive<(from: Address, entry: Entry) => void, TransportError<Closed>>(closed)
  const connections = new Map<string, MessageConnection>()
  // Connection ids start at a random number, so that a restarted node does not mistake the messages of its earlier
  // connections for those of new ones.
  let nextId = BigInt(yield* Random.nextIntBetween(0, 2 ** 52))
  let isClosed = false

  const keyOf = (peer: Address, id: bigint, isOpener: boolean): string => `${peer} ${id} ${isOpener}`

  const add = (peer: Address, id: bigint, isOpener: boolean): Entry => {
    const connection = new MessageConnection((kind, fields) =>
      post(peer, encode(kind, { ...fields, id, isFromOpener: isOpener }), (cause) => {
        entry.problem ??= new Unreachable({ address: peer, problem: describe(cause), cause })
        connection.end.abort()
      })
    )
    const entry: Entry = { key: keyOf(peer, id, isOpener), connection }
    connections.set(entry.key, connection)
    return entry
  }

  const release = ({ connection, key }: Entry): void => {
    connection.end.end()
    runLingering(Effect.timeoutOption(Deferred.await(connection.ended), lingerTimeout)).addObserver(() => {
      connection.end.abort()
      connections.delete(key)
    })
  }

  const receive = (from: Address, bytes: Uint8Array): void => {
    const message = decode(bytes)
    if (message === undefined) return
    const { id, isFromOpener, kind } = message
    if (kind === kinds.datagram) return receiver.current?.(from, message.payload)
    const connection = connections.get(keyOf(from, id, !isFromOpener))
    if (connection !== undefined) return connection.receive(message)
    if (kind === kinds.open && isFromOpener && acceptor.current !== undefined && connections.size < maxConnections) {
      const entry = add(from, id, false)
      entry.connection.receive(message)
      acceptor.current(from, entry)
    } else if (kind !== kinds.reset) post(from, encode(kinds.reset, { id, isFromOpener: !isFromOpener }))
  }

  const close = Effect.suspend(() => {
    isClosed = true
    receiver.close()
    acceptor.close()
    for (const { end } of connections.values()) end.abort()
    return Scope.close(handlers, Exit.void)
  })

  const reportDefect = yield* ReportDefect
  yield* channel.messages.pipe(
    Stream.runForEach(([from, message]) => Effect.sync(() => receive(from, message))),
    Effect.tapCause((cause) => {
      reportDefect("the channel of the transport", cause)
      return Effect.logError("the channel of a transport failed", cause)
    }),
    Effect.ensuring(close),
    Effect.forkScoped({ startImmediately: true })
  )

  const transport: Transport["Service"] = {
    address: channel.address,
    reach: channel.reach,
    isChannel: true,
    maxDatagramSize,
    resolve: (address) => Effect.succeed([address]),

    send: (to, payload) => {
      if (isClosed) return new Closed({})
      if (payload.length > maxDatagramSize) {
        return new TooLarge({ size: payload.length, limit: maxDatagramSize })
      }
      post(to, encode(kinds.datagram, { payload }))
      return undefined
    },

    listen: (receive) => receiver.hold(receive),

    connect: Effect.fnUntraced(function*(to) {
      const entry = yield* Effect.acquireRelease(
        Effect.suspend(() => isClosed ? closed : Effect.succeed(add(to, nextId++, true))),
        (entry) => Effect.sync(() => release(entry))
      )
      entry.connection.send(kinds.open)
      if (yield* Deferred.await(entry.connection.accepted)) return entry.connection.end.socket
      return yield* isClosed ? closed : new TransportError({ reason: entry.problem ?? new Refused({ address: to }) })
    }),

    accept: Effect.fnUntraced(function*(handler) {
      // the handlers end with the scope of the caller, or with the transport
      const scope = yield* Effect.acquireRelease(Scope.fork(handlers), Scope.close)
      const run = yield* FiberSet.runtime(yield* Scope.provide(FiberSet.make<void, never>(), scope))()
      yield* acceptor.hold((from, entry) =>
        run(Effect.suspend(() => handler(from, entry.connection.end.socket))).addObserver(() => release(entry))
      )
    })
  }
  return transport
})
