/**
 * Lets each call use the client middleware of its own caller. All callers share Effect's client for a member, which reads
 * its middleware only once.
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Rpc from "effect/rpc/Rpc"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import type { RpcMiddlewareClient } from "effect/rpc/RpcMiddleware"

type Middleware = RpcMiddlewareClient<never, never, never>

/** `RpcMiddleware.layerClient` provides a middleware under this key. */
const clientKeyOf = (key: string): Context.Key<Middleware, Middleware> => Context.Service<Middleware>(`${key}/Client`)

const passOn: Middleware = ({ next, request }) => next(request)

/** Returns the middleware for Effect's client. Each one runs that of the caller, or else that of the client's maker. */
export const callerMiddleware = <Rpcs extends Rpc.Any>(
  group: RpcGroup.RpcGroup<Rpcs>,
  ofMaker: Context.Context<never>
): Context.Context<Rpc.MiddlewareClient<Rpcs>> => {
  const all = new Map<string, Middleware>()
  for (const rpc of group.requests.values()) {
    for (const { key } of (rpc as Rpc.Any as Rpc.AnyWithProps).middlewares) {
      const service = clientKeyOf(key)
      const fallback = Context.getOrUndefined(ofMaker, service) ?? passOn
      const choose: Middleware = (options) =>
        Effect.withFiber(({ context }) => (Context.getOrUndefined(context, service) ?? fallback)(options))
      all.set(service.key, choose)
    }
  }
  return Context.makeUnsafe(all)
}
