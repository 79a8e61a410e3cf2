/**
 * Sends typed requests to one, some or all members, with Effect's `Rpc`.
 *
 * **When to use**
 *
 * Use this module when a node needs something that another member has, such as a lock, a cache entry or a connection.
 * To tell all members something, use a topic, because the members do not have to answer.
 *
 * **Example** (Asking one member, and all members)
 *
 * ```ts import.meta.vitest check
 * import { Gossip, Swim } from "@effect-gossip/core"
 * import * as MemberRpc from "@effect-gossip/core/MemberRpc"
 * import { UdpTransport } from "@effect-gossip/transport-udp"
 * import { Effect, Layer, Schema } from "effect"
 * import { Rpc, RpcGroup } from "effect/rpc"
 *
 * class Inventory extends RpcGroup.make(
 *   Rpc.make("Stock", { payload: { item: Schema.String }, success: Schema.Int })
 * ) {}
 *
 * const Server = MemberRpc.layerServer(Inventory).pipe(
 *   Layer.provide(Inventory.toLayer({ Stock: ({ item }) => Effect.succeed(item.length) }))
 * )
 *
 * const program = Effect.gen(function*() {
 *   const inventory = yield* MemberRpc.client(Inventory)
 *   const stock = yield* inventory.to("shop-2").Stock({ item: "apple" })
 *   // a result or an error for each live member
 *   const stocks = yield* inventory.toAll((shop) => shop.Stock({ item: "apple" }))
 *   return { stock, stocks }
 * })
 *
 * const Node = Server.pipe(
 *   Layer.provideMerge(Gossip.layer({ name: "shop-1", seeds: ["10.0.0.1:7946"] })),
 *   Layer.provide(Swim.layer()),
 *   Layer.provide(UdpTransport.layer({ host: "0.0.0.0", port: 7946 }))
 * )
 * ```
 *
 * **Details**
 *
 * A member executes each call at most once. A call has no timeout: it ends when its handler ends, and fails when the
 * member dies or leaves. If the caller is interrupted, leaves or dies, the handler is interrupted. A streaming RPC
 * delivers its elements as the handler produces them, and the handler waits for a slow caller.
 *
 * **Gotchas**
 *
 * Any member of the cluster can call all served RPCs. A handler gets the name of the calling member from
 * {@link caller}.
 *
 * @since 0.1.0
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import type * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import type * as Headers from "effect/http/Headers"
import * as Layer from "effect/Layer"
import * as Queue from "effect/Queue"
import * as RcMap from "effect/RcMap"
import type * as Rpc from "effect/rpc/Rpc"
import * as RpcClient from "effect/rpc/RpcClient"
import { RpcClientDefect, RpcClientError } from "effect/rpc/RpcClientError"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type { FromClientEncoded, FromServerEncoded } from "effect/rpc/RpcMessage"
import * as RpcSchema from "effect/rpc/RpcSchema"
import * as RpcSerialization from "effect/rpc/RpcSerialization"
import * as RpcServer from "effect/rpc/RpcServer"
import type * as Scope from "effect/Scope"
import { SocketCloseError, SocketOpenError } from "effect/socket/Socket"
import * as Stream from "effect/Stream"
import { GossipError, NotCalled } from "./GossipError.ts"
import { type Channel, Channels, type EndReason } from "./internal/services/channels.ts"
import { isLive, Membership } from "./Membership.ts"

// -----------------------------------------------------------------------------
// options
// -----------------------------------------------------------------------------

/**
 * Options of a server and its clients.
 *
 * @category options
 * @since 0.1.0
 */
export interface Options {
  /**
   * Name of the server: 1 to 128 bytes without white space. Clients must use the same name. If a node has several
   * servers, each needs its own name. Default: `rpc`.
   */
  readonly endpoint?: string | undefined
}

const defaultEndpoint = "rpc"

/** The largest request or response, in bytes. Effect's serializations do not accept larger messages. */
const maxSize = 16 * 1024 * 1024

// -----------------------------------------------------------------------------
// headers
// -----------------------------------------------------------------------------

/**
 * The header that contains the name of the calling member. The server sets this header, and ignores the value that the
 * client has sent.
 *
 * @category headers
 * @since 0.1.0
 */
export const callerHeader = "gossip-caller"

/**
 * Returns the name of the member that has called a handler. `headers` is a field of the handler's second argument.
 *
 * @category headers
 * @since 0.1.0
 */
export const caller = (headers: Headers.Headers): string => headers[callerHeader] ?? ""

// -----------------------------------------------------------------------------
// protocols
// -----------------------------------------------------------------------------

const problems: { readonly [R in EndReason]: string } = {
  NotMember: "it is not a live member of the cluster",
  NoAnswer: "it has not answered",
  NotServed: "it does not serve this endpoint",
  TooMany: "this node has too many open connections to it",
  MemberGone: "it has died or left the cluster",
  Closed: "it has closed the connection, or has restarted",
  NodeEnded: "this node has ended"
}

const lost = (member: string, problem: string): SocketCloseError =>
  new SocketCloseError({ code: 1006, closeReason: `the call to ${member} was lost: ${problem}` })

const failure = ({ endpoint, member, wasOpen }: Channel, reason: EndReason): RpcClientError =>
  new RpcClientError({
    reason: wasOpen
      ? lost(member, problems[reason])
      : new SocketOpenError({
        kind: reason === "NoAnswer" ? "Timeout" : "Unknown",
        cause: new GossipError({
          reason: new NotCalled({ id: member, problem: `${problems[reason]} (endpoint ${endpoint})` })
        })
      })
  })

const tooLarge = (size: number): string => `the message has ${size} bytes, and the limit is ${maxSize}`

/**
 * Makes a client protocol that sends all requests to one member. `RpcClient.make` uses it. Most applications use
 * {@link client}.
 *
 * **Details**
 *
 * The first request opens a channel to the member. The channel closes when the scope closes. If the channel ends
 * earlier, all open requests fail, and the next request opens a new channel. The protocol never repeats a request.
 *
 * The `RpcSerialization` must mark where each message ends, so use `layerSchemaBinary` or `layerNdjson`.
 *
 * @category protocols
 * @since 0.1.0
 */
export const makeClientProtocol = (
  member: string,
  { endpoint = defaultEndpoint }: Options = {}
): Effect.Effect<
  RpcClient.Protocol["Service"],
  never,
  Channels | RpcSerialization.RpcSerialization | Scope.Scope
> =>
  RpcClient.Protocol.make(Effect.fnUntraced(function*(respond, clientIds) {
    const channels = yield* Channels
    const serialization = yield* RpcSerialization.RpcSerialization

    interface Connection {
      readonly channel: Channel
      readonly parser: RpcSerialization.Parser
      /** Maps the id of each open request to the id of the client that sent it. */
      readonly requests: Map<string | number, number>
      error: RpcClientError | undefined
    }
    let connection: Connection | undefined
    const inbox = yield* Queue.unbounded<readonly [Connection, Uint8Array | undefined]>()

    const connect = (): Connection => {
      const channel = channels.connect(member, endpoint, {
        onBytes: (bytes) => Queue.offerUnsafe(inbox, [opened, bytes]),
        onEnd: (reason) => {
          opened.error = failure(channel, reason)
          if (connection === opened) connection = undefined
          Queue.offerUnsafe(inbox, [opened, undefined])
        }
      })
      const opened: Connection = { channel, parser: serialization.makeUnsafe(), requests: new Map(), error: undefined }
      return opened
    }

    const failAll = ({ requests }: Connection, error: RpcClientError) => {
      const open = [...requests]
      requests.clear()
      return Effect.forEach(
        open,
        ([requestId, clientId]) => respond(clientId, { _tag: "ClientProtocolError", error, requestIds: [requestId] }),
        { discard: true }
      )
    }

    const receive = ({ requests }: Connection, response: FromServerEncoded) => {
      if (!("requestId" in response)) {
        if (response._tag === "Defect") requests.clear()
        return Effect.forEach([...clientIds], (clientId) => respond(clientId, response), { discard: true })
      }
      const clientId = requests.get(response.requestId)
      if (clientId === undefined) return Effect.void
      if (response._tag === "Exit") requests.delete(response.requestId)
      return respond(clientId, response)
    }

    yield* Queue.take(inbox).pipe(
      Effect.flatMap(([from, bytes]) => {
        if (bytes === undefined) return failAll(from, from.error!)
        from.channel.unread -= bytes.length
        let responses: ReadonlyArray<FromServerEncoded>
        try {
          responses = from.parser.decode(bytes) as ReadonlyArray<FromServerEncoded>
        } catch (cause) {
          if (connection === from) connection = undefined
          const reason = new RpcClientDefect({ message: `${member} has sent an invalid response`, cause })
          return Effect.andThen(channels.close(from.channel), failAll(from, new RpcClientError({ reason })))
        }
        return Effect.forEach(responses, (response) => receive(from, response), { discard: true })
      }),
      Effect.forever,
      Effect.forkScoped
    )
    yield* Effect.addFinalizer(() => connection === undefined ? Effect.void : channels.close(connection.channel))

    return {
      send: (clientId, request) =>
        Effect.suspend(() => {
          if (request._tag !== "Request") {
            // ignore a request from an earlier connection, because the request ended with that connection
            if (connection === undefined || "requestId" in request && !connection.requests.has(request.requestId)) {
              return Effect.void
            }
            if (request._tag === "Interrupt") connection.requests.delete(request.requestId)
            return Effect.asVoid(channels.write(connection.channel, encode(connection.parser, request)))
          }
          const used = connection ??= connect()
          const bytes = encode(used.parser, request)
          if (bytes.length > maxSize) {
            const reason = new RpcClientDefect({ message: tooLarge(bytes.length), cause: undefined })
            return Effect.fail(new RpcClientError({ reason }))
          }
          used.requests.set(request.id, clientId)
          return Effect.flatMap(channels.write(used.channel, bytes), (isOpen) =>
            // if `requests` no longer contains the request, the client has already received the error
            isOpen || !used.requests.delete(request.id)
              ? Effect.void
              : Effect.fail(used.error ?? failure(used.channel, "NodeEnded")))
        }),
      supportsAck: true,
      supportsTransferables: false,
      codecFor: serialization.codecFor
    }
  }))

const utf8 = new TextEncoder()

const encode = (parser: RpcSerialization.Parser, message: FromClientEncoded | FromServerEncoded): Uint8Array => {
  const encoded = parser.encode(message)
  return encoded === undefined || typeof encoded === "string" ? utf8.encode(encoded) : encoded
}

/**
 * Makes a server protocol that receives requests from members. `RpcServer.make` uses it. Most applications use
 * {@link layerServer}.
 *
 * Fails with `EndpointTaken` if this node already serves the endpoint. The server and its clients must use the same
 * `RpcSerialization`.
 *
 * @category protocols
 * @since 0.1.0
 */
export const makeServerProtocol = Effect.fnUntraced(function*({ endpoint = defaultEndpoint }: Options = {}) {
  const channels = yield* Channels
  const serialization = yield* RpcSerialization.RpcSerialization
  const disconnects = yield* Queue.unbounded<number>()
  const fork = Effect.runForkWith(yield* Effect.context<never>())
  const track = Fiber.runIn(yield* Effect.scope)
  const clients = new Map<number, { readonly channel: Channel; readonly parser: RpcSerialization.Parser }>()
  let nextId = 0
  let onRequest: (clientId: number, message: FromClientEncoded) => Effect.Effect<void>

  const protocol = yield* RpcServer.Protocol.make((write) => {
    onRequest = write
    return Effect.succeed({
      disconnects,
      send: (clientId, response) =>
        Effect.suspend(() => {
          const client = clients.get(clientId)
          if (client === undefined) return Effect.void
          const bytes = encode(client.parser, response)
          // the client then receives this defect as the response
          if (bytes.length > maxSize) return Effect.die(new Error(tooLarge(bytes.length)))
          return Effect.asVoid(channels.write(client.channel, bytes))
        }),
      end: () => Effect.void,
      clientIds: Effect.sync(() => new Set(clients.keys())),
      initialMessage: Effect.succeedNone,
      supportsAck: true,
      supportsTransferables: false,
      supportsSpanPropagation: true,
      supportsNotifications: true,
      codecFor: serialization.codecFor
    })
  })

  yield* channels.serve(endpoint, (channel) => {
    const id = nextId++
    const parser = serialization.makeUnsafe()
    clients.set(id, { channel, parser })
    let inbox!: Queue.Queue<Uint8Array | undefined>

    const receive = (message: FromClientEncoded) =>
      onRequest(
        id,
        message._tag === "Request"
          ? {
            ...message,
            headers: [
              ...message.headers.filter(([name]) => name.toLowerCase() !== callerHeader),
              [callerHeader, channel.member]
            ]
          }
          : message
      )
    const disconnect = Effect.suspend(() => {
      clients.delete(id)
      return Queue.offer(disconnects, id)
    })
    const run = Effect.gen(function*() {
      inbox = yield* Queue.unbounded<Uint8Array | undefined>()
      while (true) {
        const bytes = yield* Queue.take(inbox)
        if (bytes === undefined || channel.state === "Ended") return
        channel.unread -= bytes.length
        yield* Effect.forEach(parser.decode(bytes) as ReadonlyArray<FromClientEncoded>, receive, { discard: true })
      }
    })
    // the fiber starts immediately, so `inbox` is set before the first bytes arrive
    track(fork(run.pipe(
      Effect.catchCause((cause) =>
        Effect.andThen(
          Effect.logWarning(
            `closed the connection of ${channel.member}, because it has sent an invalid request`,
            cause
          ),
          channels.close(channel)
        )
      ),
      Effect.ensuring(disconnect)
    )))
    return {
      onBytes: (bytes) => Queue.offerUnsafe(inbox, bytes),
      onEnd: () => Queue.offerUnsafe(inbox, undefined)
    }
  })
  return protocol
})

/**
 * Provides {@link makeServerProtocol} as a layer.
 *
 * @category protocols
 * @since 0.1.0
 */
export const layerServerProtocol = (
  options?: Options
): Layer.Layer<RpcServer.Protocol, GossipError, Channels | RpcSerialization.RpcSerialization> =>
  Layer.effect(RpcServer.Protocol, makeServerProtocol(options))

// -----------------------------------------------------------------------------
// server
// -----------------------------------------------------------------------------

/**
 * Serves a group of RPCs to all members. `group.toLayer` provides the handlers.
 *
 * If a handler has a defect, only its own call fails, and the server logs the defect.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerServer = <Rpcs extends Rpc.Any>(
  group: RpcGroup.RpcGroup<Rpcs>,
  options: Options & {
    /** Maximum number of handlers that run at a time. Further calls wait. Default: unbounded. */
    readonly concurrency?: number | "unbounded" | undefined
  } = {}
): Layer.Layer<
  never,
  GossipError,
  Channels | Rpc.ToHandler<Rpcs> | Rpc.Middleware<Rpcs> | Rpc.ServicesServer<Rpcs>
> =>
  RpcServer.layer(group, { disableFatalDefects: true, concurrency: options.concurrency }).pipe(
    Layer.provide(layerServerProtocol(options)),
    Layer.provide(serialization)
  )

const serialization = RpcSerialization.layerSchemaBinary()

// -----------------------------------------------------------------------------
// client
// -----------------------------------------------------------------------------

/**
 * A client that calls a group of RPCs on other members.
 *
 * @category models
 * @since 0.1.0
 */
export interface Client<Rpcs extends Rpc.Any> {
  /**
   * Returns an RPC client for one member, which can be this node itself.
   *
   * A call fails with the errors of its RPC, or with an `RpcClientError`:
   *
   * - `SocketOpenError`: the member was not reached, and **has not executed** the call;
   * - `SocketCloseError`: the member has died, left or restarted during the call, and may have executed it;
   * - `RpcClientDefect`: the handler has a defect, or a message is larger than 16 MiB.
   */
  readonly to: (member: string) => RpcClient.RpcClient<Rpcs, RpcClientError>

  /** Calls the function for all given members at the same time, and returns the result or the error of each member. */
  readonly toEach: <A, E, R>(
    members: Iterable<string>,
    call: (client: RpcClient.RpcClient<Rpcs, RpcClientError>, member: string) => Effect.Effect<A, E, R>
  ) => Effect.Effect<ReadonlyMap<string, Exit.Exit<A, E>>, never, R>

  /** Like `toEach`, but calls all live members, including this node. */
  readonly toAll: <A, E, R>(
    call: (client: RpcClient.RpcClient<Rpcs, RpcClientError>, member: string) => Effect.Effect<A, E, R>
  ) => Effect.Effect<ReadonlyMap<string, Exit.Exit<A, E>>, never, R>
}

/** Converts a defect or an interruption of the handler into a typed error. */
const typed = <E>(member: string, cause: Cause.Cause<E>): Cause.Cause<E | RpcClientError> => {
  if (Cause.hasFails(cause)) return cause
  const reason = Cause.hasDies(cause)
    ? new RpcClientDefect({ message: `the handler at ${member} has a defect`, cause: Cause.squash(cause) })
    : lost(member, "it has stopped the handler")
  return Cause.fail(new RpcClientError({ reason }))
}

/** A connection is closed after it has been idle for this long. */
const idleTimeToLive = "1 minute"

/**
 * Makes a client that can call a group of RPCs on any member that serves the group.
 *
 * @category constructors
 * @since 0.1.0
 */
export const client = Effect.fnUntraced(function*<Rpcs extends Rpc.Any>(
  group: RpcGroup.RpcGroup<Rpcs>,
  options?: Options
): Effect.fn.Return<Client<Rpcs>, never, Channels | Membership | Rpc.MiddlewareClient<Rpcs> | Scope.Scope> {
  const membership = yield* Membership
  const clients = yield* RcMap.make({
    lookup: (member: string) =>
      Effect.flatMap(makeClientProtocol(member, options), (protocol) =>
        Effect.provideService(
          RpcClient.make(group, { flatten: true, spanAttributes: { member } }),
          RpcClient.Protocol,
          protocol
        )),
    idleTimeToLive
  }).pipe(Effect.provide(serialization))

  const to = (member: string) => {
    const result: Record<string, unknown> = {}
    for (const [tag, rpc] of group.requests) {
      const isStream = RpcSchema.isStreamSchema((rpc as unknown as Rpc.AnyWithProps).successSchema)
      result[tag] = (payload: unknown, options?: { readonly asQueue?: boolean }) => {
        const send = <A>(client: unknown) => (client as (...args: ReadonlyArray<unknown>) => A)(tag, payload, options)
        const connected = RcMap.get(clients, member)
        if (isStream && options?.asQueue !== true) {
          return Stream.unwrap(Effect.map(connected, send<Stream.Stream<unknown, RpcClientError>>)).pipe(
            Stream.catchCause((cause) => Stream.failCause(typed(member, cause)))
          )
        }
        const call = Effect.flatMap(connected, send<Effect.Effect<unknown, RpcClientError>>)
        return isStream
          ? call
          : Effect.catchCause(Effect.scoped(call), (cause) => Effect.failCause(typed(member, cause)))
      }
    }
    return result as RpcClient.RpcClient<Rpcs, RpcClientError>
  }

  const toEach: Client<Rpcs>["toEach"] = (members, call) =>
    Effect.map(
      Effect.forEach(
        new Set(members),
        (member) => Effect.map(Effect.exit(call(to(member), member)), (exit) => [member, exit] as const),
        { concurrency: "unbounded" }
      ),
      (results) => new Map(results)
    )

  return {
    to,
    toEach,
    toAll: (call) =>
      Effect.flatMap(membership.members, (members) => toEach(members.filter(isLive).map(({ id }) => id), call))
  }
})
