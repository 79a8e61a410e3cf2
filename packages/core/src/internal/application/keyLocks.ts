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
      const guarded = Effect.onExit(restore(effect), () => this.#release(key))
      if (this.#held.has(key)) return Effect.andThen(this.#acquire(key, restore), guarded)
      this.#held.set(key, [])
      return guarded
    })

  /** Runs an effect while holding the locks for several keys. */
  readonly holdAll = (keys: Iterable<string>) => <A, E, R>(effect: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> => {
    // all writers acquire locks in the same order, so that they cannot deadlock
    const sorted = [...new Set(keys)].sort()
    return Effect.uninterruptibleMask((restore) =>
      Effect.suspend(() => {
        let held = 0
        const acquire = Effect.whileLoop({
          while: () => held < sorted.length,
          body: () => this.#acquire(sorted[held]!, restore),
          step: () => {
            held++
          }
        })
        const release = Effect.suspend(() =>
          Effect.forEach(sorted.slice(0, held), (key) => this.#release(key), { discard: true })
        )
        return Effect.ensuring(Effect.andThen(acquire, restore(effect)), release)
      })
    )
  }

  /**
   * Waits for the lock on a key. Only the wait is interruptible: an interruption just after the lock is acquired could
   * leave the key locked forever.
   */
  #acquire(key: string, restore: Restore): Effect.Effect<void> {
    return Effect.suspend(() => {
      const waiting = this.#held.get(key)
      if (waiting === undefined) {
        this.#held.set(key, [])
        return Effect.void
      }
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

  #release(key: string): Effect.Effect<void> {
    return Effect.sync(() => {
      const waiting = this.#held.get(key)!
      const next = waiting.shift()
      if (next === undefined) this.#held.delete(key)
      else next()
    })
  }
}
