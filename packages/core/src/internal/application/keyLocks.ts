/**
 * Provides a lock for each key. Writes to the same key run one after another, in the order in which they requested the
 * lock.
 */
import * as Effect from "effect/Effect"

type Restore = <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>

export class KeyLocks {
  /** The fibers that wait for each locked key. */
  readonly #held = new Map<string, Array<() => void>>()

  /** Runs an effect while holding the lock for a key. */
  readonly hold = (key: string) => <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
    Effect.uninterruptibleMask((restore) => {
      const guarded = Effect.onExit(restore(effect), () => Effect.sync(() => this.#release(key)))
      return this.#tryAcquire(key) ? guarded : Effect.andThen(this.#acquire(key, restore), guarded)
    })

  /** Runs an effect while holding the locks for several keys. */
  readonly holdAll = (keys: Iterable<string>) => <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> => {
    // all writers acquire locks in the same order, so that they cannot deadlock
    const sorted = [...new Set(keys)].sort()
    return Effect.uninterruptibleMask((restore) =>
      Effect.suspend(() => {
        let held = 0
        const acquire = Effect.whileLoop({
          while: () => {
            while (held < sorted.length && this.#tryAcquire(sorted[held]!)) held++
            return held < sorted.length
          },
          body: () => this.#acquire(sorted[held]!, restore),
          step: () => {
            held++
          }
        })
        const release = Effect.sync(() => {
          for (const key of sorted.slice(0, held)) this.#release(key)
        })
        return Effect.ensuring(Effect.andThen(acquire, restore(effect)), release)
      })
    )
  }

  /** Takes the lock on a key, and returns true, unless the key is locked. */
  #tryAcquire(key: string): boolean {
    if (this.#held.has(key)) return false
    this.#held.set(key, [])
    return true
  }

  /**
   * Waits for the lock on a key. Only the wait is interruptible: an interruption just after the lock is acquired could
   * leave the key locked forever.
   */
  #acquire(key: string, restore: Restore): Effect.Effect<void> {
    return Effect.suspend(() => {
      if (this.#tryAcquire(key)) return Effect.void
      const waiting = this.#held.get(key)!
      const awaitLock = Effect.callback<void>((resume) => {
        const next = () => resume(Effect.void)
        waiting.push(next)
        return Effect.sync(() => {
          const at = waiting.indexOf(next)
          if (at >= 0) waiting.splice(at, 1)
        })
      })
      // `release` resumes this fiber synchronously. Yield, because the call stack would otherwise grow with each fiber
      // that releases the lock immediately.
      return Effect.andThen(restore(awaitLock), Effect.yieldNow)
    })
  }

  #release(key: string): void {
    const next = this.#held.get(key)!.shift()
    if (next === undefined) this.#held.delete(key)
    else next()
  }
}
