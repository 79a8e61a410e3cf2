/** A time limit that several steps of a shutdown share. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { monotonicMillis } from "./monotonicTime.ts"
import { withinAtStop } from "./timeLimits.ts"

/**
 * Returns a function that runs an effect within a shared time budget, and interrupts the effect if the time runs out.
 * The result is then `undefined`. The budget is shared because the layers of a node close one after another, and each
 * would otherwise wait for the whole limit.
 *
 * The budget shrinks while an effect runs, and refills at the same rate while none runs. For example, with a limit of
 * 10 s, an effect that takes 7 s leaves 3 s for the next one. After a pause of 2 s, the next one has 5 s.
 */
export const makeTimeBudget = (clock: Clock.Clock, limit: number) => {
  let left = limit
  let running = 0
  let countedAt = monotonicMillis(clock)
  /** Updates the budget, adds `change` to the number of running effects, and returns the milliseconds left. */
  const updateBudget = (change: number) => {
    const now = monotonicMillis(clock)
    const elapsed = now - countedAt
    left = running > 0 ? Math.max(0, left - elapsed) : Math.min(limit, left + elapsed)
    countedAt = now
    running += change
    return left
  }
  return <A>(effect: Effect.Effect<A>): Effect.Effect<A | undefined> =>
    Effect.acquireUseRelease(
      Effect.sync(() => updateBudget(1)),
      (millis) => withinAtStop(millis, effect),
      () => Effect.sync(() => updateBudget(-1))
    )
}
