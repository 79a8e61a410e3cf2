/**
 * Finds the timers that may have crashed a process, and isolates them from other timers.
 *
 * To count an attempt that never finishes, the runner must store a **mark** (the flag `isStarted`) before the attempt
 * starts. If the next owner of the entity finds the mark, the attempt has not finished. The mark costs an additional
 * commit, so only **suspects** get one: timers that a former owner may have started. The first crash of a timer
 * therefore does not count.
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
 * Creates the crash detection of one process. `hasShards` is false under Effect's own runners. There, the time at which
 * a shard was acquired is unknown, and the start of the process is used instead.
 */
export const make = (clock: Clock, hasShards: boolean) => {
  // `acquiredAt` (by shard) and `interruptedAt` are times of the monotonic clock.
  let acquiredAt = new Map<string, number>()
  let interruptedAt = monotonicNow(clock)
  /**
   * The semaphores of each entity type. `queue` lets only one timer of a type wait for `alone`, so the types take
   * turns.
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
     * suspects. `onShards` is not enough for this, because a shard can leave and return between two of its calls.
     */
    onInterrupt: (): void => {
      interruptedAt = monotonicNow(clock)
    },

    /** Selects from the timers of a newly claimed row those that were due before this runner got their shard. */
    suspectsOf: (shard: string, timers: ReadonlyArray<StoredTimer>): ReadonlyArray<StoredTimer> => {
      const now = clock.currentTimeMillisUnsafe()
      const ownedFor = monotonicNow(clock) -
        Math.max(interruptedAt, hasShards ? acquiredAt.get(shard) ?? Infinity : -Infinity)
      // An outbox timer is due immediately, and its `at` is the time of its creation. If that time is in the future,
      // another runner's clock has set it, so the timer is a suspect too.
      return timers.filter(({ at, isOutbox }) => at < now - Math.max(ownedFor, 0) || (isOutbox && at > now))
    },

    /**
     * Runs an attempt of a timer that has had `crashes` unfinished attempts in a row. After one such attempt, the timer
     * runs in a group of at most `groupSize` such timers. After more, only one such timer runs at a time. So a timer
     * that kills its process interrupts a few of the others once more, and none after that.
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
