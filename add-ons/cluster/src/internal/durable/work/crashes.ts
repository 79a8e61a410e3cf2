/**
 * Finds the timers that may have crashed a process, and isolates them from other timers. In this file, "timer"
 * includes tasks.
 *
 * Suppose that the handler of a timer kills its process. The timer stays due, so it would crash each new owner of its
 * entity. The runners detect this as follows:
 *
 * 1. Runner A runs the timer as usual, and dies. Nothing records this first crash.
 * 2. Runner B gets the shard, and sees that the timer was already due before that moment. A may have started it, so the
 *    timer is a **suspect**. B stores the flag `isStarted` in the timer, runs it, and dies too.
 * 3. Runner C finds the flag, and so knows that an attempt has not finished. C raises the timer's counter `crashes` to
 *    1, and runs the timer after a pause, again with the flag.
 *
 * The flag costs an additional commit. That is why only suspects, and timers with `crashes` above 0, get it.
 *
 * A crash also raises the counters of the healthy timers that were running with the flag. `isolate` separates them from
 * the faulty timer.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import type { Clock } from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Semaphore from "effect/Semaphore"
import type { StoredWork } from "../state/storedWork.ts"

/** Number of timers with `crashes` = 1 that can run at once, for each entity type. */
const groupSize = 16

/**
 * Creates the crash detection of one process. `hasShards` says whether `onShards` will get the shards of this runner.
 * It is false without `GossipCluster`, for example under Effect's `TestRunner`. All shards then count as acquired at
 * the start of the process.
 */
export const make = (clock: Clock, { hasShards }: { readonly hasShards: boolean }) => {
  // `acquiredAt` (by shard) and `interruptedAt` are times of the monotonic clock.
  let acquiredAt = new Map<string, number>()
  let interruptedAt = monotonicMillis(clock)
  /**
   * The semaphores that `isolate` uses for each entity type:
   *
   * - `group` limits the running timers with `crashes` = 1.
   * - `queue` lets only one timer of the type compete for `alone`, so that one type cannot starve the others.
   */
  const types = new Map<string, { readonly group: Semaphore.Semaphore; readonly queue: Semaphore.Semaphore }>()
  /** Lets the timers with `crashes` of 2 or more run one at a time. All entity types share it. */
  const alone = Semaphore.makeUnsafe(1)

  /** Returns the milliseconds for which this runner has had a shard without an interruption. */
  const timeAsOnlyOwner = (shard: string): number => {
    const sinceInterrupt = monotonicMillis(clock) - interruptedAt
    if (!hasShards) return sinceInterrupt
    const at = acquiredAt.get(shard)
    // A shard that `onShards` has not seen yet has only just arrived.
    return at === undefined ? 0 : Math.min(sinceInterrupt, monotonicMillis(clock) - at)
  }

  return {
    /** Records the shards that this runner has now. */
    onShards: (shards: ReadonlyArray<string>): void => {
      const now = monotonicMillis(clock)
      acquiredAt = new Map(shards.map((shard) => [shard, acquiredAt.get(shard) ?? now]))
    },

    /**
     * Records that an attempt was interrupted before its result was stored, as when its shard leaves this runner. From
     * now on, `suspectsOf` selects all timers that were due before this moment.
     *
     * `onShards` alone is not enough, because it misses a shard that leaves and returns between two of its calls.
     */
    onInterrupt: (): void => {
      interruptedAt = monotonicMillis(clock)
    },

    /**
     * Returns the suspects among the timers of an entity that has just been loaded. These are the timers that were due
     * before this runner got their shard, or before the last call of `onInterrupt`.
     */
    suspectsOf: (shard: string, timers: ReadonlyArray<StoredWork>): ReadonlyArray<StoredWork> => {
      const now = clock.currentTimeMillisUnsafe()
      const ownedFor = timeAsOnlyOwner(shard)
      return timers.filter(({ at, isOutbox }) => {
        const wasDueBefore = at < now - ownedFor
        // A new task is due immediately, and its `at` is the time of its creation. If that time is in the future,
        // a former owner with a clock that is ahead has created the timer. That owner may also have started it.
        const isFromFormerOwner = isOutbox === true && at > now
        return wasDueBefore || isFromFormerOwner
      })
    },

    /**
     * Runs an attempt of a timer, and limits how many other timers with crashes run beside it. `crashes` is the number
     * of attempts in a row that the timer has not finished.
     *
     * - 0: There is no limit.
     * - 1: The timers of one type run in groups of up to `groupSize`.
     * - 2 or more: All such timers of this process run one at a time.
     *
     * For example, 100 timers have `crashes` = 1, and one of them kills its process again. At most 15 healthy timers
     * were running in its group, so only their counters rise to 2 with that of the faulty timer. These timers then run
     * one at a time, so the faulty timer does not interrupt them again.
     *
     * An attempt may hang. So after `limit` milliseconds it gives up its permit, and continues without one.
     */
    isolate: <E>(type: string, crashes: number, limit: number, attempt: Effect.Effect<void, E>) => {
      if (crashes === 0) return attempt
      if (!types.has(type)) types.set(type, { group: Semaphore.makeUnsafe(groupSize), queue: Semaphore.makeUnsafe(1) })
      const { group, queue } = types.get(type)!
      const start = Effect.tap(Effect.forkScoped(attempt), (fiber) => Effect.timeoutOption(Fiber.await(fiber), limit))
      const started = crashes === 1 ? group.withPermit(start) : queue.withPermit(alone.withPermit(start))
      return Effect.scoped(Effect.flatMap(started, Fiber.join))
    }
  }
}
