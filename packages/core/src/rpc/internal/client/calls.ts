/** Sends the calls of one client or pool: keeps Effect's client for each member, types the errors, and counts the outcomes. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Exit from "effect/Exit"
import * as FiberMap from "effect/FiberMap"
import * as RcMap from "effect/RcMap"
import type * as Rpc from "effect/rpc/Rpc"
import * as RpcClient from "effect/rpc/RpcClient"
import type { RpcClientError } from "effect/rpc/RpcClientError"
import type * as RpcGroup from "effect/rpc/RpcGroup"
import { RequestId } from "effect/rpc/RpcMessage"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { ActionObserver } from "../../../internal/application/actionObserver.ts"
import { ownServices } from "../../../internal/application/ownServices.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import * as RpcMetrics from "../../metrics.ts"
import type { Serialization } from "../connection.ts"
import { watchNestedCall } from "../deadlock.ts"
import { checkRpcSchemas } from "../schemas.ts"
import { callerMiddleware } from "./callerMiddleware.ts"
import { type Attempt, CurrentAttempt, notCalled, outcomeOf, toTypedError } from "./callErrors.ts"
import type { Once, Request, Sender, Streamed } from "./methods.ts"
import * as ClientProtocol from "./protocol.ts"

/** A connection is closed after it has been idle for this long. */
const idleTimeToLive = "1 minute"

/** The pause before a pool tries again to reach a member. */
const reconnectDelay = "1 second"

/** Effect's client with `flatten: true`. It returns an effect or a stream, depending on the RPC. */
type FlatClient = <Reply extends Once | Streamed>(tag: string, payload: unknown, options: Request["options"]) => Reply

export interface Target {
  readonly member: string
  /** Whether a stopping member may give the call back, because another member could take it. */
  readonly isMovable?: boolean
  /** With a problem, the call fails without being sent. */
  readonly problem?: string | undefined
}

export interface MemberCalls {
  readonly to: (target: Target) => Sender
  /** Returns whether the connection of a pool to this member has failed, and no new one has opened since. */
  readonly isUnreachable: (member: string) => boolean
}

/** A plain client connects only for a call. A pool avoids an unreachable member, so it has to reconnect without one. */
export const make = Effect.fnUntraced(function*<Rpcs extends Rpc.Any>(
  group: RpcGroup.RpcGroup<Rpcs>,
  endpoint: string,
  serialization: Serialization,
  kind: "Client" | "Pool"
): Effect.fn.Return<
  MemberCalls,
  never,
  LocalNode | Rpc.MiddlewareClient<Rpcs> | Scope.Scope
> {
  for (const [tag, rpc] of group.requests) yield* checkRpcSchemas(tag, rpc)
  const node = yield* LocalNode
  const observer = yield* ActionObserver
  // Number the requests of each client separately. With Effect's counter for the whole process, a simulation would depend
  // on the simulations before it. Equal ids of two clients do not collide, because each client has its own connections.
  let requestCount = 0
  const generateRequestId = (): RequestId => {
    requestCount++
    return RequestId(requestCount)
  }

  const middleware = callerMiddleware(group, yield* Effect.context<never>())
  const makeClient = Effect.fnUntraced(function*(member: string) {
    const protocol = yield* ClientProtocol.make(member, endpoint, serialization, () => onUnreachable(member))
    const client = yield* RpcClient.make(group, { flatten: true, generateRequestId, spanAttributes: { member } }).pipe(
      Effect.provideContext(Context.add(middleware, RpcClient.Protocol, protocol))
    )
    return { client: client as unknown as FlatClient, tryToConnect: protocol.tryToConnect }
  })
  const asOwner = yield* ownServices<LocalNode>()
  const clients = yield* RcMap.make({ lookup: (member: string) => asOwner(makeClient(member)), idleTimeToLive })

  /** Has a fiber for each unreachable member, which ends when a connection opens, or the member has gone. */
  const reconnections = yield* FiberMap.make<string>()
  const fork = yield* FiberMap.runtime(reconnections)()
  const onUnreachable = (member: string): void => {
    if (kind === "Client") return
    const tryAgain = Effect.scoped(Effect.flatMap(RcMap.get(clients, member), ({ tryToConnect }) => tryToConnect))
    const reconnect = Effect.repeat(Effect.delay(tryAgain, reconnectDelay), { while: (result) => result === "Failed" })
    fork(member, reconnect, { onlyIfMissing: true })
  }

  const watchCall = watchNestedCall(endpoint)
  const count = <A, E>(exit: Exit.Exit<A, E>): Effect.Effect<void> =>
    Effect.sync(() => node.count(RpcMetrics.calls, { outcome: outcomeOf(exit) }))

  const to = ({ isMovable = false, member, problem }: Target): Sender => {
    const newAttempt = (tag: string): Attempt => ({ tag, member, endpoint, isMovable, isSent: false })
    const connect = (tag: string): Effect.Effect<FlatClient, RpcClientError, Scope.Scope> =>
      problem === undefined
        ? Effect.andThen(watchCall, Effect.map(RcMap.get(clients, member), ({ client }) => client))
        : Effect.fail(notCalled({ member, tag }, endpoint, { kind: "Ended", problem }))

    const once = ({ options, payload, tag }: Request): Once => {
      const response = Effect.suspend(() => {
        const attempt = newAttempt(tag)
        return connect(tag).pipe(
          Effect.flatMap((client) => client<Once>(tag, payload, options)),
          Effect.scoped,
          Effect.provideService(CurrentAttempt, attempt),
          Effect.catchCause((cause) => Effect.failCause(toTypedError(attempt, cause))),
          Effect.onExit(count)
        )
      })
      if (observer === undefined) return response
      return observer.perform(
        { kind: "Call", subject: member, endpoint, method: tag, input: [payload], result: (value) => value },
        response
      )
    }

    const stream = ({ options, payload, tag }: Request): Streamed =>
      Stream.suspend(() => {
        const attempt = newAttempt(tag)
        return Stream.unwrap(Effect.map(connect(tag), (client) => client<Streamed>(tag, payload, options))).pipe(
          Stream.provideService(CurrentAttempt, attempt),
          Stream.catchCause((cause) => Stream.failCause(toTypedError(attempt, cause))),
          Stream.onExit(count)
        )
      })

    return { once, stream }
  }

  return { to, isUnreachable: (member) => FiberMap.hasUnsafe(reconnections, member) }
})
