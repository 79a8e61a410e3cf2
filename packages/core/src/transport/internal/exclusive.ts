import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"

interface Waiting<A, E> {
  readonly value: A
  readonly resume: (result: Effect.Effect<void, E>) => void
}

/**
 * Stores only one value at a time, for example the handler of a transport. Other values wait for their turn.
 * {@link Exclusive.close} makes all waiting callers fail.
 */
export class Exclusive<A, E = never> {
  readonly #waiting = new Set<Waiting<A, E>>()
  #closed: Effect.Effect<never, E> | undefined
  /** The current value. */
  current: A | undefined

  /** Waits until no other value is held, and then holds `value` until the scope closes. */
  hold(value: A): Effect.Effect<void, E, Scope.Scope> {
    const acquire = Effect.callback<void, E>((resume) => {
      if (this.#closed !== undefined) return resume(this.#closed)
      const waiting = { value, resume }
      this.#waiting.add(waiting)
      this.#next()
      return Effect.sync(() => this.#waiting.delete(waiting))
    })
    const release = Effect.sync(() => {
      this.current = undefined
      this.#next()
    })
    return Effect.acquireRelease(acquire, () => release, { interruptible: true })
  }

  #next(): void {
    const [first] = this.#waiting
    if (this.current !== undefined || first === undefined) return
    this.#waiting.delete(first)
    this.current = first.value
    first.resume(Effect.void)
  }

  /** Removes the value. Pending and future calls to {@link hold} fail with `closed`. */
  close(closed: Effect.Effect<never, E>): void {
    this.#closed = closed
    this.current = undefined
    for (const { resume } of this.#waiting) resume(closed)
    this.#waiting.clear()
  }
}
