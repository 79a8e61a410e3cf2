/**
 * Handles the streams that peers open. Each stream carries one request and one response.
 *
 * If a peer closes its side of the stream before it gets the response, the request is treated as cancelled.
 */
import type * as Address from "@effect-gossip/core/Address"
import type { Handler, StreamGuard, Transport } from "@effect-gossip/core/Transport"
import * as NodeSocket from "@effect/platform-node/NodeSocket"
import type { NonEmptyReadonlyArray } from "effect/Array"
import * as Context from "effect/Context"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Metric from "effect/Metric"
import * as Option from "effect/Option"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import * as Socket from "effect/socket/Socket"
import type * as SocketServer from "effect/socket/SocketServer"
import type * as Net from "node:net"
import * as addresses from "./addresses.ts"
import * as Frame from "./frame.ts"
import * as metrics from "./metrics.ts"
import { PendingStreams } from "./pendingStreams.ts"
import type { Settings } from "./settings.ts"
import type { Shutdown } from "./shutdown.ts"

export const make = Effect.fnUntraced(function*(options: {
  readonly server: SocketServer.SocketServer["Service"]
  readonly settings: Settings
  readonly shutdown: Shutdown
}) {
  const { server, settings, shutdown } = options
  const scope = yield* Effect.scope

  let open = 0
  /** Counts a stream as open until the scope closes. */
  const occupy = Effect.acquireRelease(
    Effect.suspend(() =>
      open < settings.maxInboundStreams
        ? Metric.update(metrics.streamsOpen, ++open)
        : Effect.fail(new Refusal({ reason: "capacity" }))
    ),
    () => Effect.suspend(() => Metric.update(metrics.streamsOpen, --open))
  )

  const pending = new PendingStreams(settings.maxPendingStreams)
  // an observer can copy a preamble that was sent to another node, so these streams also get a share for each host
  const incomplete = new PendingStreams(settings.maxInboundStreams)
  const unauthenticated = Effect.fail(new Refusal({ reason: "unauthenticated" }))

  /**
   * Reads a request. Only a request with an authentic preamble may take longer than `authenticationTimeout`. Other
   * requests also reach the handler, which refuses them or answers with a challenge.
   */
  const authenticate = (
    guard: StreamGuard,
    host: string,
    decoder: Frame.Decoder,
    pull: Frame.Pull<Socket.SocketError>
  ) =>
    Effect.gen(function*() {
      const start = yield* Frame.readAtLeast(guard.preambleSize, decoder, pull)
      // check a complete request too, so that nobody can use its preamble again
      if (!guard.isAuthentic(start.subarray(0, guard.preambleSize))) yield* Frame.readAtLeast(Infinity, decoder, pull)
    }).pipe(
      Effect.raceFirst(Effect.andThen(pending.untilEvicted(host), unauthenticated)),
      Effect.timeoutOrElse({ duration: settings.authenticationTimeout, orElse: () => unauthenticated }),
      Effect.andThen(Effect.raceFirst(
        Frame.readAtLeast(Infinity, decoder, pull),
        Effect.andThen(incomplete.untilEvicted(host), unauthenticated)
      ))
    )

  const answer = Effect.fnUntraced(
    function*(socket: Socket.Socket, conn: Net.Socket, handler: Handler, guard: StreamGuard | undefined) {
      const host = conn.remoteAddress ?? ""
      const from = addresses.fromNative(host, conn.remotePort ?? 0)
      if (Option.isNone(from)) return yield* new Refusal({ reason: "gone" })
      const pull = yield* Socket.readerBytes(socket)
      const decoder = new Frame.Decoder(settings.maxExchangeSize)
      if (guard !== undefined) yield* authenticate(guard, host, decoder, pull)
      yield* occupy
      const request = yield* Frame.readAtLeast(Infinity, decoder, pull)
      const reply = yield* Effect.raceFirst(
        run(handler, from.value, request),
        Effect.andThen(pull, Effect.fail(new Frame.FrameOverrun()))
      )
      const fits = reply.length <= settings.maxExchangeSize
      // if the response is too large, send only its size, so that the peer can report the reason
      yield* finish(socket, conn, fits ? [Frame.header(reply.length), reply] : [Frame.header(reply.length)])
      if (!fits) return yield* refusal("handler")(`an answer of ${reply.length} bytes is above the limit`)
    },
    Effect.catchTags({
      SocketError: (error) => Effect.fail(refusal("gone")(error)),
      FrameTooLarge: (error) => Effect.fail(refusal("tooLarge")(error)),
      FrameOverrun: (error) => Effect.fail(refusal("malformed")(error))
    })
  )

  const limited = (answer: (socket: Socket.Socket, conn: Net.Socket) => Effect.Effect<void, Refusal, Scope.Scope>) =>
    Effect.fnUntraced(function*(socket: Socket.Socket) {
      const conn = yield* netSocket
      yield* answer(socket, conn).pipe(
        // the timeout limits the whole stream, so that a peer cannot extend it by sending one byte at a time
        Effect.timeoutOrElse({
          duration: settings.streamTimeout,
          orElse: () => Effect.fail(new Refusal({ reason: "timeout" }))
        }),
        Effect.catch((refusal) => refuse(conn, refusal)),
        Effect.scoped,
        // the socket's own finalizer waits until all data is written, which never happens if the peer does not read
        Effect.ensuring(Effect.sync(() => conn.destroy()))
      )
    })

  // Refuse all streams while no handler is registered, because the server would otherwise queue connections without
  // limit. The most recent call to `run` gets new connections. When that call ends, the previous call takes over again.
  yield* Effect.forkScoped(server.run(limited(() => Effect.fail(new Refusal({ reason: "unserved" })))), {
    startImmediately: true
  })

  const turn = Semaphore.makeUnsafe(1)
  const serve: Transport["Service"]["serve"] = (handler, guard) =>
    Effect.uninterruptibleMask((restore) =>
      Effect.gen(function*() {
        yield* restore(shutdown.orClosed(turn.takeScoped(1)))
        // run this fiber in the scope of the transport, so that all streams end when the transport closes
        const serving = yield* Effect.forkIn(
          Effect.interruptible(server.run(limited((socket, conn) => answer(socket, conn, handler, guard)))),
          scope,
          { startImmediately: true }
        )
        yield* Effect.addFinalizer(() => Fiber.interrupt(serving))
      })
    )

  return { serve }
})

/**
 * The socket of the current stream. `NodeSocketServer` provides this service, although its type does not declare it.
 */
const netSocket = Effect.map(Effect.context<never>(), Context.getUnsafe(NodeSocket.NetSocket))

/** The reason why a stream is closed without a response. */
class Refusal extends Data.TaggedError("Refusal")<{
  readonly reason: metrics.StreamRefusal
  readonly cause?: unknown
}> {}

const refusal = (reason: metrics.StreamRefusal) => (cause: unknown) => new Refusal({ reason, cause })

const refuse = (conn: Net.Socket, { cause, reason }: Refusal): Effect.Effect<void> =>
  Effect.suspend(() => {
    const peer = `${conn.remoteAddress}:${conn.remotePort}`
    // a reset frees the port immediately, while a normal close would occupy it for a minute
    if (!conn.destroyed && !conn.writableEnded) conn.resetAndDestroy()
    return Effect.andThen(
      Metric.update(metrics.streamRefused(reason), 1),
      Effect.logDebug(`stream of ${peer} closed without an answer: ${reason}`, ...(cause === undefined ? [] : [cause]))
    )
  })

const run = (handler: Handler, from: Address.Address, request: Uint8Array): Effect.Effect<Uint8Array, Refusal> =>
  Effect.matchCauseEffect(Effect.suspend(() => handler(from, request)), {
    onSuccess: Effect.succeed,
    onFailure: (cause) => Effect.fail(refusal("handler")(cause))
  })

/**
 * Writes the last data of a stream, closes the sending side, and waits until the operating system has accepted the
 * data.
 */
const finish = Effect.fnUntraced(function*(
  socket: Socket.Socket,
  conn: Net.Socket,
  pieces: NonEmptyReadonlyArray<Uint8Array>
) {
  const writer = yield* socket.writer
  yield* writer.writeAll(pieces)
  // this callback is also called if the peer disconnects
  yield* Effect.callback<void>((resume) => {
    conn.end(() => resume(Effect.void))
  })
})
