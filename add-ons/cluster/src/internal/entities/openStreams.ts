/**
 * Ends the open streams of an entity that is retiring (see `activation.ts`), for example because its shard moves. The
 * streams get a grace period, and their callers then start them again at the next owner.
 *
 * Otherwise, Effect Cluster would keep the shard's lock until `entityTerminationTimeout`, and all entities of the shard
 * would stall.
 */
import { Abandon } from "effect/cluster/ClusterSchema"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Rpc from "effect/rpc/Rpc"
import * as Stream from "effect/Stream"
import { type Call, leaveToNextOwner, repeatMark, startWith } from "../messages/repeats.ts"
import type { Activation } from "./activation.ts"

/** The time in which a short stream can still finish. It delays the move of all entities of the shard. */
const gracePeriod = "500 millis"

/**
 * Returns a function that wraps the result of a stream's handler. That result (a `Call`) is a stream, or an effect
 * that returns a queue.
 */
export const make = Effect.fnUntraced(function*({ awaitRetirement }: Activation) {
  const graceIsOver = Latch.makeUnsafe()
  yield* Effect.forkScoped(Effect.andThen(awaitRetirement, Effect.delay(graceIsOver.open, gracePeriod)))

  // When the grace period is over, interrupt the fiber that serves the request. Ending the stream is not enough,
  // because this fiber also waits for slow consumers. The interruption carries two signals:
  // - The fiber id `repeatMark` makes the caller start the stream again.
  // - Effect's annotation `Abandon` keeps a persisted stream in the storage for the next owner.
  const scheduleInterrupt = Effect.withFiber((servingFiber) => {
    const interrupt = Effect.sync(() => servingFiber.interruptUnsafe(repeatMark, Abandon.annotation))
    return Effect.forkChild(graceIsOver.whenOpen(interrupt), { startImmediately: true })
  })
  const endAfterGrace = (call: Call) => startWith(scheduleInterrupt, call)

  const ended = graceIsOver.whenOpen(leaveToNextOwner)
  const shieldStep = <A, E>(step: Effect.Effect<A, E>) => Effect.uninterruptible(Effect.raceFirst(step, ended))
  /**
   * Replaces the wrapper `Rpc.uninterruptible` of a stream's handler. As with that wrapper, a caller cannot interrupt
   * the work on an element. But the end of the grace period can, so that the stream does not block the move of its
   * shard.
   */
  const shield = (call: Call): Call =>
    Effect.isEffect(call) ? shieldStep(call) : Stream.transformPull(call, (pull) => Effect.succeed(shieldStep(pull)))

  return (result: Rpc.WrapperOr<Call>): Rpc.WrapperOr<Call> => {
    if (!Rpc.isWrapper(result) || !result.uninterruptible) return Rpc.wrapMap(result, endAfterGrace)
    const stream = endAfterGrace(shield(result.value))
    return Rpc.wrap({ fork: result.fork })(stream)
  }
})
