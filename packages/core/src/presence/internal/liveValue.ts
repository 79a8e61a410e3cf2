/**
 * A value that changes over time, such as the number of users in a room. Many subscribers read it as a stream.
 *
 * The updates are throttled. Otherwise, if n users join a room and subscribe to the value, each join would wake all
 * subscribers, which makes about n² wake-ups. So an update that causes much work starts a _pause_, and all changes
 * during the pause lead to one further update at its end.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type * as Stream from "effect/Stream"
import { KeepNewest, Subscriptions } from "../../internal/application/subscription.ts"
import type { GossipError, PermanentFailure } from "../../internal/errors/gossipError.ts"

/**
 * An update starts a pause only if it causes at least this many units of work. Waking one subscriber is one unit. So a
 * value with few subscribers is updated without any timer.
 */
const minWork = 100

/** The pause grows in proportion to the work, and reaches `maxPause` at this many units. 100 units give 20 ms. */
const maxWork = 5000

/** The longest pause, in milliseconds. */
const maxPause = 1000

export interface Source<A> {
  readonly read: () => A
  /** Returns the units of work that an update with the current value causes for each subscriber. */
  readonly weight: () => number
  /**
   * Whether `read` is so cheap that each subscriber calls it. Otherwise the subscribers share one result for each
   * update, and a subscriber that starts during a pause gets the value of the last update.
   */
  readonly isCheap: boolean
}

export class LiveValue<A> {
  readonly subscriptions = new Subscriptions<void>()
  readonly #source: Source<A>
  #shared: A | undefined
  #isPausing = false
  #hasChangedInPause = false

  constructor(source: Source<A>) {
    this.#source = source
  }

  /** Emits the value, and then its updates. A slow subscriber gets only the newest one. */
  readonly stream: Stream.Stream<A, GossipError<PermanentFailure>> = this.subscriptions.stream(
    () => new KeepNewest<void>(undefined),
    () => Effect.sync(() => [this.#read()])
  )

  /** Updates the subscribers, at once or after the present pause. A pause runs in `scope`. */
  changed(scope: Scope.Scope): Effect.Effect<void> {
    return Effect.suspend(() => {
      this.#hasChangedInPause = this.#isPausing
      if (this.#isPausing) return Effect.void
      this.#shared = undefined
      this.subscriptions.publish()
      const work = this.subscriptions.size * this.#source.weight()
      if (work < minWork) return Effect.void
      this.#isPausing = true
      const resume = Effect.suspend(() => {
        this.#isPausing = false
        return this.#hasChangedInPause ? this.changed(scope) : Effect.void
      })
      const pause = Math.ceil(maxPause * Math.min(1, work / maxWork))
      return Effect.asVoid(Effect.forkIn(Effect.delay(resume, pause), scope))
    })
  }

  /** Returns the value for one subscriber. An expensive value is calculated only once for each update. */
  #read(): A {
    if (this.#source.isCheap) return this.#source.read()
    this.#shared ??= this.#source.read()
    return this.#shared
  }
}
