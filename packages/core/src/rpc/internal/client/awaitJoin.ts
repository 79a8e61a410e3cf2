/** Lets a call to all members, or to a pool, wait until the node knows who they are. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import { areApplicationsStopping } from "../../../lifecycle/inService.ts"
import { Lifecycle } from "../../../lifecycle/Lifecycle.ts"
import { Readiness } from "../../../lifecycle/Readiness.ts"
import { LocalNode } from "../../../node/LocalNode.ts"

const awaitJoin: (
  lifecycle: Lifecycle["Service"],
  node: LocalNode["Service"],
  readiness: Option.Option<Readiness["Service"]>
) => Effect.Effect<Result.Result<void, string>> = Effect.fnUntraced(function*(lifecycle, node, readiness) {
  // A call in a finalizer must not hold the stop up.
  if (Option.exists(readiness, areApplicationsStopping)) return Result.fail("its application stops")
  const refusal = Deferred.makeUnsafe<never, string>()
  yield* lifecycle.onRefusal((problem) => {
    if (problem !== undefined) Deferred.doneUnsafe(refusal, Effect.fail(problem))
  })
  const end = Effect.mapError(node.failure, ({ message }) => message)
  const result = yield* Effect.result(Effect.raceAllFirst([lifecycle.joined, Deferred.await(refusal), end]))
  // Yield, so that application code never runs inside the node's own call.
  yield* Effect.yieldNow
  return result
}, Effect.scoped)

/**
 * Makes a function that waits until the node has joined or goes on alone. Its result is a failure with the cause if the node
 * cannot join.
 */
export const makeAwaitJoin = Effect.fnUntraced(function*() {
  const node = yield* LocalNode
  const lifecycle = Option.getOrUndefined(yield* Effect.serviceOption(Lifecycle))
  const readiness = yield* Effect.serviceOption(Readiness)
  return (): Effect.Effect<Result.Result<void, string>> =>
    lifecycle?.isJoining() === true ? awaitJoin(lifecycle, node, readiness) : Effect.succeed(Result.void)
})
