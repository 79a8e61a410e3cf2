/**
 * The server side of `MemberRpc`: Effect's RPC messages on the connections of one endpoint.
 *
 * Effect's `makeProtocolSocketServer` does not fit here, because it cannot tell a handler who has called.
 */
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import { constFalse, constTrue } from "effect/Function"
import * as Queue from "effect/Queue"
import { constEof, type FromClientEncoded } from "effect/rpc/RpcMessage"
import * as RpcSerialization from "effect/rpc/RpcSerialization"
import * as RpcServer from "effect/rpc/RpcServer"
import type { Handlers } from "../../node/Connection.ts"
import { Kernel, type KernelConnection } from "../../node/kernel.ts"
import { EndpointTaken, fail } from "../errors.ts"
import { encode, maxSize, purposeOf, tooLarge } from "./rpcConnection.ts"

export const callerHeader = "gossip-caller"

interface Client {
  readonly connection: KernelConnection
  readonly parser: RpcSerialization.Parser
  /**
   * The ids of the calls with the option `discard` (the caller wants no result) whose handlers have not started yet.
   */
  readonly unstarted: Set<string | number>
}

/**
 * Returns the second id of a client: the client 7 also has the id -7.
 *
 * A call with the option `discard` returns as soon as its handler has started, and the handler must keep running even
 * if the caller then closes the connection. But Effect's server interrupts all handlers of a client that disconnects.
 * So these calls run under the second id, which is never reported as disconnected.
 */
const discardId = (id: number): number => -id

/** Returns whether the RPC with this tag is a stream. */
type IsStream = (tag: string) => boolean

/** Returns the client id under which Effect's server handles a message. */
const route = (id: number, { unstarted }: Client, message: FromClientEncoded, isStream: IsStream): number => {
  if (message._tag === "Interrupt") return unstarted.has(message.requestId) ? discardId(id) : id
  if (message._tag !== "Request" || message.discard !== true || message.isNotification === true) return id
  // Run a streaming RPC under the client's normal id even with `discard`, so that it ends with its connection. An
  // infinite stream without a reader would otherwise use the processor for ever.
  if (isStream(message.tag)) return id
  // Do not track a request with an invalid id. Effect sends no `Exit` for it, so it would stay in `unstarted` for ever.
  if (typeof message.id !== "string" && typeof message.id !== "number") return id
  unstarted.add(message.id)
  return discardId(id)
}

const withCaller = (message: FromClientEncoded, caller: string): FromClientEncoded => {
  if (message._tag !== "Request") return message
  const others = message.headers.filter(([name]) => name.toLowerCase() !== callerHeader)
  return { ...message, headers: [...others, [callerHeader, caller]] }
}

export const make = (endpoint: string, isStream: IsStream = constFalse) =>
  RpcServer.Protocol.make(Effect.fnUntraced(function*(onRequest) {
    const node = yield* Kernel
    const serialization = yield* RpcSerialization.RpcSerialization
    const disconnects = yield* Queue.unbounded<number>()
    const clients = new Map<number, Client>()
    let nextId = 1

    const receive = (id: number, client: Client, bytes: Uint8Array) => {
      const { connection, parser } = client
      const caller = connection.peer.id
      try {
        const messages = parser.decode(bytes) as ReadonlyArray<FromClientEncoded>
        return Effect.forEach(
          messages,
          (message) => onRequest(route(id, client, message, isStream), withCaller(message, caller)),
          { discard: true }
        )
      } catch (cause) {
        connection.reset("it has sent an invalid request")
        return Effect.logWarning(
          `closed the connection of ${caller}, because it has sent an invalid request`,
          Cause.die(cause)
        )
      }
    }

    const disconnect = Effect.fnUntraced(function*(id: number, { unstarted }: Client) {
      clients.delete(id)
      yield* Queue.offer(disconnects, id)
      for (const requestId of unstarted) yield* onRequest(discardId(id), { _tag: "Interrupt", requestId })
      // Send `Eof` (no more requests) for the client's `discardId`, so that Effect's server forgets that id when its
      // last handler has ended.
      yield* onRequest(discardId(id), constEof)
    })

    const accept = (connection: KernelConnection): Handlers => {
      const id = nextId++
      const client: Client = { connection, parser: serialization.makeUnsafe(), unstarted: new Set() }
      clients.set(id, client)
      return {
        // The server never closes an idle connection, because only the client knows whether more calls will follow.
        isBusy: constTrue,
        onData: (bytes) => receive(id, client, bytes),
        onEnd: () => disconnect(id, client)
      }
    }

    yield* Effect.catch(node.serve(purposeOf(endpoint), accept), () => fail(new EndpointTaken({ endpoint })))

    return {
      disconnects,
      send: (clientId, response) =>
        Effect.suspend(() => {
          const client = clients.get(Math.abs(clientId))
          if (client === undefined) return Effect.void
          if (clientId < 0 && response._tag === "Exit") client.unstarted.delete(response.requestId)
          return client.connection.whenWritable<never>(() => {
            const bytes = encode(client.parser, response)
            // Die if the response is too large. The client then receives this defect as the response.
            if (bytes.length > maxSize) return Effect.die(new Error(tooLarge(bytes.length)))
            client.connection.writeUnsafe(bytes)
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
      codecFor: serialization.codecFor
    }
  }))
