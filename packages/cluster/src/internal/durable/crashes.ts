/**
 * Finds the timers that may have crashed a process, and isolates them from other timers.
 *
 * A timer whose handler kills its process would crash each new owner of its entity. So the runners count the attempts
 * of a timer that never finish. For this, a runner stores a **mark** (the flag `isStarted`) before the attempt starts.
 * If the next owner of the entity finds the mark, the attempt has not finished. The mark costs an additional commit, so
 * only **suspects** get one: timers that a former owner may have started. A timer is no suspect in its first attempt,
 * so that attempt has no mark, and its crash is not counted.
 */
import type { Clock } from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Semaphore from "effect/Semaphore"
import { monotonicNow } from "./monotonicNow.ts"
import type { StoredTimer } from "./row.ts"

/** Number of timers of one type that can run at once after their first unfinished attempt. */
const groupSize = 16

/**
 * Creates the crash detection of one process. `hasShards` says whether `onShards` will get the shards of this runner.
 * It is false without `GossipCluster`, for example under Effect's `TestRunner`. All shards then count as acquired at
 * the start of the process.
 */
export const make = (clock: Clock, hasShards: boolean) => {
  // `acquiredAt` (by shard) and `interruptedAt` are times of the monotonic clock.
  let acquiredAt = new Map<string, number>()
  let interruptedAt = monotonicNow(clock)
  /**
   * The semaphores of each entity type. `group` limits the timers with one crash. A timer with more crashes needs the
   * semaphore `alone` below, which all types share. It first takes the semaphore `queue` of its type. So each type has
   * at most one such timer in line, and one type cannot starve the others.
   */
  const types = new Map<string, { readonly group: Semaphore.Semaphore; readonly queue: Semaphore.Semaphore }>()
  const alone = Semaphore.makeUnsafe(1)

  return {
    /** Records the shards that this runner has now. */
    onShards: (shards: ReadonlyArray<string>): void => {
      const now = monotonicNow(clock)
      acquiredAt = new Map(shards.map((shard) => [shard, acquiredAt.get(shard) ?? now]))
    },

    /**
     * Records that an attempt has ended without a stored result, so that the timers that are due by now become
     * suspects. This happens when a shard leaves this runner. The shard can return before the next call of `onShards`,
     * which would then not notice the move.
     */
    onInterrupt: (): void => {
      interruptedAt = monotonicNow(clock)
    },

    /**
     * Selects from the timers of a newly claimed row those that were due before this runner got their shard, or before
     * the last call of `onInterrupt`.
     */
    suspectsOf: (shard: string, timers: ReadonlyArray<StoredTimer>): ReadonlyArray<StoredTimer> => {
      const now = clock.currentTimeMillisUnsafe()
      const ownedFor = monotonicNow(clock) -
        Math.max(interruptedAt, hasShards ? acquiredAt.get(shard) ?? Infinity : -Infinity)
      // An outbox timer is due immediately, and its `at` is the time of its creation. If that time is in the future,
      // another runner's clock has set it, so the timer is a suspect too.
      return timers.filter(({ at, isOutbox }) => at < now - Math.max(ownedFor, 0) || (isOutbox && at > now))
    },

    /**
     * Runs an attempt of a timer that has had `crashes` unfinished attempts in a row. With `crashes` = 1, up to
     * `groupSize` timers of the type run together. With 2 or more, only one timer with that many crashes runs at a
     * time. For example, one of 100 timers with one crash each kills its process again. Only the up to 15 others in its
     * group get a second crash. These then run one at a time, so the faulty timer does not interrupt them again.
     *
     * An attempt holds its permit for at most `limit` milliseconds, because it may hang.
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
