/** Calls the listeners of the application, and logs their exceptions. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Predicate from "effect/Predicate"
import * as Scope from "effect/Scope"
import type { Log } from "./logging.ts"

/** The part of `Bridge` that subscriptions use. */
interface Host {
  readonly log: Log
  readonly fork: (effect: Effect.Effect<void>) => unknown
  reportDefect(source: string, error: unknown): void
}

/** One call of `subscribe`. A server can have one for each user, so its state is in fields, and not in closures. */
export class Subscription {
  readonly #host: Host
  readonly #subject: string
  readonly #scope: Scope.Closeable
  #isActive: boolean = true

  constructor(host: Host, subject: string, scope: Scope.Closeable) {
    this.#host = host
    this.#subject = subject
    this.#scope = scope
  }

  get isActive(): boolean {
    return this.#isActive
  }

  /**
   * Calls `listener` at once, unless the subscription has ended. Returns an effect that waits for the promise of the
   * listener, and that logs an exception instead of failing. If `listener` waits before it calls the application, for
   * example for an asynchronous schema, it must check `isActive` again.
   */
  notify(listener: () => unknown): Effect.Effect<void> {
    if (!this.#isActive) return Effect.void
    try {
      const result = listener()
      if (!Predicate.isPromiseLike(result)) return Effect.void
      const settled = Promise.resolve(result).then(() => {}, (error) => this.#report(error))
      return Effect.promise(() => settled)
    } catch (error) {
      this.#report(error)
      return Effect.void
    }
  }

  end(): void {
    this.#isActive = false
    this.#host.fork(Scope.close(this.#scope, Exit.void))
  }

  #report(error: unknown): void {
    const source = `a listener of ${this.#subject}`
    this.#host.reportDefect(source, error)
    this.#host.log("error", `${source} has failed. It continues with the next event`, { err: error })
  }
}
