/**
 * Orders the services of a handler: first those of the server's layer, then those of the handlers' layer, and last those of
 * the node. Effect's server prefers all services of the fiber that passes a request to it. Here that is the fiber of a
 * connection, which has the node's services, such as the database of its leases.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import { memoize } from "effect/Function"
import * as Rpc from "effect/rpc/Rpc"
import { RpcSerialization } from "effect/rpc/RpcSerialization"
import * as RpcServer from "effect/rpc/RpcServer"
import { lastingServices } from "../../../internal/application/ownServices.ts"

type Services = Context.Context<never>
type Protocol = RpcServer.Protocol["Service"]

/** Removes the protocol's own serialization, which would replace that of an RPC server or client that a handler makes. */
export const withoutSerialization = <R>(
  services: Context.Context<R>,
  serialization: RpcSerialization["Service"]
): Context.Context<R> =>
  Context.getOrUndefined(services, RpcSerialization) === serialization
    ? Context.omit(RpcSerialization)(services) as Context.Context<R>
    : services

/** Wraps the `run` of a protocol. Effect's server calls it in its own fiber, which has the handlers among its services. */
export const withHandlerServices =
  (run: Protocol["run"], serialization: RpcSerialization["Service"]): Protocol["run"] => (onMessage) =>
    Effect.contextWith((all: Services) => {
      const ofServer = Context.omit(RpcServer.Protocol)(withoutSerialization(all, serialization))
      const byTag = new Map<string, (ofConnection: Services) => Services>()
      const servicesOf = (tag: string): ((ofConnection: Services) => Services) | undefined => {
        if (byTag.has(tag)) return byTag.get(tag)
        const handler = Context.getOrUndefined(all, Context.Service<Rpc.Handler<string>>(Rpc.make(tag).key))
        if (handler === undefined) return undefined
        // Merge only once for each connection. Effect caches its own merge by the identity of the result.
        const merge = memoize((ofConnection: Services) =>
          lastingServices(Context.mergeAll(ofConnection, handler.context, ofServer))
        )
        byTag.set(tag, merge)
        return merge
      }
      return run((clientId, message) => {
        const handled = onMessage(clientId, message)
        const merge = message._tag === "Request" ? servicesOf(message.tag) : undefined
        return merge === undefined ? handled : Effect.updateContext(handled, merge)
      })
    })
