/**
 * The server side of `MemberRpc`: Effect's RPC messages on the connections of one endpoint.
 *
 * Effect's `makeProtocolSocketServer` does not fit here, because it cannot tell a handler who has called.
 */
import * as Cause from "effect/Cause"
import type * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import { constTrue } from "effect/Function"
import * as Queue from "effect/Queue"
import { constEof, type FromClientEncoded, type RequestEncoded } from "effect/rpc/RpcMessage"
import type * as RpcSerialization from "effect/rpc/RpcSerialization"
import * as RpcServer from "effect/rpc/RpcServer"
import type * as Scope from "effect/Scope"
import { Breaks } from "../../../internal/time/breaks.ts"
import type { Connection, Handlers } from "../../../node/Connection.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { EndpointTaken, fail } from "../../errors.ts"
import { codecsOf, encode, maxSize, purposeOf, type Serialization, tooLarge } from "../connection.ts"
import * as Notices from "../notices.ts"
import type { Backlog, Returnable } from "./backlog.ts"
import { withHandlerServices, withoutSerialization } from "./handlerServices.ts"
import { RunningCalls } from "./runningCalls.ts"

export const callerHeader = "gossip-caller"

const notBegun = "its server is stopping, and has given the call back"

interface Client {
  readonly connection: Connection
  readonly parser: RpcSerialization.Parser
  /**
   * The ids of the calls with the option `discard` (the caller wants no result) whose handlers have not started yet.
   */
  readonly unstarted: Set<string | number>
  /** Maps the id of each call without an answer to the function that removes it from the running calls. */
  readonly unanswered: Map<string | number, () => void>
  /** The calls that wait in a pool's backlog, by their ids, until Effect's server has them. */
  readonly returnable: Map<string | number, Returnable>
  /** The fibers of the calls that wait for a break, by their ids. */
  readonly onBreak: Map<string | number, Fiber.Fiber<void>>
  /** The number of requests that the server has accepted on this connection. */
  accepted: number
  /** Whether the client has got the notice `Stopping`. The server must then never accept a request on this connection. */
  isRefused: boolean
  /** Defined once the client has got a call back. Records that it has confirmed this, by closing the connection. */
  confirmReturns?: () => void
}

/**
 * Returns the second id of a client: the client 7 also has the id -7.
 *
 * A call with the option `discard` returns as soon as its handler has started, and the handler must keep running even
 * if the caller then closes the connection. But Effect's server interrupts all handlers of a client that disconnects.
 * So these calls run under the second id, which is never reported as disconnected.
 */
const discardId = (id: number): number => -id
const isDiscardId = (id: number): boolean => id < 0

/** The facts about a group of RPCs that `layerServer` passes to the protocol. */
interface Group {
  /** Returns whether the RPC with this tag is a stream. */
  readonly isStream: (tag: string) => boolean
  /** The protocol counts each call here, from its arrival until its answer. */
  readonly running: RunningCalls
  /** Returns whether `running` counts the calls with this tag. */
  readonly isAwaited: (tag: string) => boolean
  /** Only a pool with a limit has a backlog. */
  readonly backlog: Backlog | undefined
  /** Returns whether the server takes calls at the moment. */
  readonly takesCalls: () => boolean
}

/** The operations that `layerServer` needs in addition to Effect's protocol. */
interface Controls {
  /** Returns the name of the member behind a client id. */
  readonly callerOf: (clientId: number) => string | undefined
  /** Tells the caller why its request is invalid. Effect's own answer looks like a defect of the handler. */
  readonly refuseInvalid: (clientId: number, requestId: string | number, problem: string) => Effect.Effect<void>
  /** Ignores all further requests, and tells the clients so. */
  readonly refuseNewCalls: () => void
  /** Waits until the connections can close without discarding an answer or a returned call. */
  readonly awaitWritten: Effect.Effect<void>
}

/** Chooses the client id under which Effect's server handles a message. Records a call with `discard` as unstarted. */
const route = (id: number, { unstarted }: Client, message: FromClientEncoded, group: Group | undefined): number => {
  if (message._tag === "Interrupt") return unstarted.has(message.requestId) ? discardId(id) : id
  if (message._tag !== "Request" || message.discard !== true || message.isNotification === true) return id
  // Run a streaming RPC under the client's normal id even with `discard`, so that it ends with its connection. An
  // infinite stream without a reader would otherwise use the processor for ever.
  if (group?.isStream(message.tag) === true) return id
  // Do not track a request with an invalid id. Effect sends no `Exit` for it, so it would stay in `unstarted` for ever.
  if (typeof message.id !== "string" && typeof message.id !== "number") return id
  unstarted.add(message.id)
  return discardId(id)
}

const isMovable = ({ headers }: RequestEncoded): boolean => headers.some(([name]) => name === Notices.movableHeader)

/** Also removes the mark of a movable call, because a handler may pass its headers on to a call of its own. */
const withCaller = (message: FromClientEncoded, caller: string): FromClientEncoded => {
  if (message._tag !== "Request") return message
  const others = message.headers.filter(([name]) =>
    name.toLowerCase() !== callerHeader && name !== Notices.movableHeader
  )
  return { ...message, headers: [...others, [callerHeader, caller]] }
}

const notify = ({ connection, parser }: Client, notice: Notices.Notice): void =>
  connection.writeUnsafe(encode(parser, Notices.toMessage(notice)))

const refuse = (client: Client): void => {
  if (!client.isRefused) notify(client, { _tag: "Stopping", accepted: client.accepted })
  client.isRefused = true
}

const removeUnanswered = ({ unanswered }: Client, requestId: string | number): void => {
  const remove = unanswered.get(requestId)
  unanswered.delete(requestId)
  remove?.()
}

/**
 * The servers of our own packages run no code of the application, so they take no breaks. Their callers would take the wait
 * behind a burst for a failure of the node.
 */
export const breaksOf = (node: LocalNode["Service"], endpoint: string): Breaks =>
  endpoint.startsWith("@effect-gossip/") ? Breaks.none() : node.breaks

export const make = (endpoint: string, serialization: Serialization, group?: Group) =>
  Effect.map(makeProtocol(endpoint, serialization, group), (protocol) => ({
    // The cast restores the controls. `Protocol.make` keeps additional fields at run time, but omits them from its type.
    ...protocol as typeof protocol & Controls,
    run: withHandlerServices(protocol.run, serialization)
  }))

const makeProtocol = (endpoint: string, serialization: Serialization, group: Group | undefined) =>
  RpcServer.Protocol.make(Effect.fnUntraced(function*(onRequest) {
    const node = yield* LocalNode
    const breaks = breaksOf(node, endpoint)
    const disconnects = yield* Queue.unbounded<number>()
    const clients = new Map<number, Client>()
    /** Finds a client by either of its two ids. */
    const clientOf = (id: number) => clients.get(Math.abs(id))
    const unconfirmedReturns = new RunningCalls()
    let nextId = 1
    let isStopping = false

    const pass = (id: number, client: Client, message: FromClientEncoded): Effect.Effect<void> =>
      onRequest(route(id, client, message, group), withCaller(message, client.connection.peer.id))

    const passReturnable = Effect.fnUntraced(function*(id: number, client: Client, request: RequestEncoded) {
      yield* pass(id, client, request)
      client.returnable.delete(request.id)
    })

    const addToBacklog = (backlog: Backlog, id: number, client: Client, request: RequestEncoded): Effect.Effect<void> =>
      Effect.contextWith((context: Context.Context<never>) => {
        const requestId = request.id
        const call: Returnable = {
          _tag: "Returnable",
          // The handler inherits the services of the connection's fiber, as if it had not waited.
          start: Effect.setContext(passReturnable(id, client, request), context),
          giveBack: () => {
            notify(client, { _tag: "Returned", requestId, problem: notBegun })
            client.confirmReturns ??= unconfirmedReturns.add()
            client.returnable.delete(requestId)
            removeUnanswered(client, requestId)
          }
        }
        client.returnable.set(requestId, call)
        backlog.add(call)
        return Effect.void
      })

    /**
     * The call waits in a child of the connection's fiber. The connection must go on reading, or it would miss cancellations,
     * and its keep-alives would fail during a long burst.
     */
    const passAfterBreak = (id: number, client: Client, request: RequestEncoded): Effect.Effect<void> => {
      const start = Effect.andThen(breaks.wait, () => {
        client.onBreak.delete(request.id)
        return pass(id, client, request)
      })
      return Effect.map(Effect.forkChild(start, { startImmediately: true }), (fiber) => {
        if (fiber.pollUnsafe() === undefined) client.onBreak.set(request.id, fiber)
      })
    }

    /** Forgets a call whose caller no longer waits. */
    const abandon = (client: Client, requestId: string | number): void => {
      client.onBreak.get(requestId)?.interruptUnsafe()
      client.onBreak.delete(requestId)
      const call = client.returnable.get(requestId)
      if (call !== undefined) group?.backlog?.remove(call)
      client.returnable.delete(requestId)
      removeUnanswered(client, requestId)
    }

    const handle = (id: number, client: Client, message: FromClientEncoded): Effect.Effect<void> => {
      if (message._tag === "Interrupt") abandon(client, message.requestId)
      if (message._tag === "Request") {
        if (group?.takesCalls() === false) refuse(client)
        if (client.isRefused) return Effect.void
        client.accepted++
        const awaitsAnswer = message.isNotification !== true && !client.unanswered.has(message.id)
        if (awaitsAnswer && group?.isAwaited(message.tag) === true) {
          client.unanswered.set(message.id, group.running.add())
          const { backlog } = group
          if (backlog?.mustKeep(message.tag) === true && isMovable(message)) {
            return addToBacklog(backlog, id, client, message)
          }
        }
        if (breaks.hasWaiting || breaks.check()) return passAfterBreak(id, client, message)
      }
      return pass(id, client, message)
    }

    const receive = (id: number, client: Client, bytes: Uint8Array) => {
      const { connection, parser } = client
      const caller = connection.peer.id
      try {
        const messages = parser.decode(bytes) as ReadonlyArray<FromClientEncoded>
        return Effect.forEach(messages, (message) => handle(id, client, message), { discard: true })
      } catch (cause) {
        connection.reset("it has sent an invalid request")
        return Effect.logWarning(
          `closed the connection of ${caller}, because it has sent an invalid request`,
          Cause.die(cause)
        )
      }
    }

    const disconnect = Effect.fnUntraced(function*(id: number, client: Client) {
      clients.delete(id)
      client.confirmReturns?.()
      for (const requestId of client.unanswered.keys()) abandon(client, requestId)
      yield* Queue.offer(disconnects, id)
      for (const requestId of client.unstarted) yield* onRequest(discardId(id), { _tag: "Interrupt", requestId })
      // Send `Eof` (no more requests) for the client's `discardId`, so that Effect's server forgets that id when its
      // last handler has ended.
      yield* onRequest(discardId(id), constEof)
    })

    const accept = (connection: Connection): Handlers => {
      const id = nextId++
      const parser = serialization.makeUnsafe()
      const client: Client = {
        connection,
        parser,
        unstarted: new Set(),
        unanswered: new Map(),
        returnable: new Map(),
        onBreak: new Map(),
        accepted: 0,
        isRefused: false
      }
      clients.set(id, client)
      if (isStopping) refuse(client)
      return {
        // The server never closes an idle connection, because only the client knows whether more calls will follow.
        isBusy: constTrue,
        onData: (bytes) => receive(id, client, bytes),
        onEnd: () => disconnect(id, client)
      }
    }

    yield* node.serve(purposeOf(endpoint), accept).pipe(
      Effect.updateContext((services: Context.Context<Scope.Scope>) => withoutSerialization(services, serialization)),
      Effect.catch(() => fail(new EndpointTaken({ endpoint })))
    )

    const controls: Controls = {
      callerOf: (clientId) => clientOf(clientId)?.connection.peer.id,
      refuseInvalid: (clientId, requestId, problem) =>
        Effect.suspend(() => {
          const client = clientOf(clientId)
          if (client === undefined) return Effect.void
          return client.connection.whenWritable(() =>
            Effect.succeed(notify(client, { _tag: "Invalid", requestId, problem }))
          )
        }),
      refuseNewCalls: () => {
        isStopping = true
        for (const client of clients.values()) refuse(client)
      },
      awaitWritten: Effect.andThen(
        unconfirmedReturns.awaitIdle,
        () =>
          Effect.forEach([...clients.values()], ({ connection }) => connection.whenWritable(() => Effect.void), {
            discard: true
          })
      )
    }

    return {
      ...controls,
      disconnects,
      send: (clientId, response) =>
        Effect.suspend(() => {
          const client = clientOf(clientId)
          if (client === undefined) return Effect.void
          if (isDiscardId(clientId) && response._tag === "Exit") client.unstarted.delete(response.requestId)
          return client.connection.whenWritable<never>(() => {
            const bytes = encode(client.parser, response)
            // Die if the response is too large. The client then receives this defect as the response.
            if (bytes.length > maxSize) return Effect.die(new Error(tooLarge(bytes.length)))
            client.connection.writeUnsafe(bytes)
            if (response._tag === "Exit") removeUnanswered(client, response.requestId)
            return Effect.void
          })
        }),
      end: () => Effect.void,
      clientIds: Effect.sync(() => new Set(clients.keys())),
      initialMessage: Effect.succeedNone,
      supportsAck: true,
      supportsTransferables: false,
      supportsSpanPropagation: true,
      supportsNotifications: true,
      codecFor: codecsOf(serialization)
    }
  }))
