/**
 * Tracks the listeners that have not had the existing entries of their collection, for as long as the application starts.
 *
 * Until the `StartPhase` is `Over`, a listener delays one of two things:
 *
 * | it has begun                  | it delays                                                                   |
 * | ----------------------------- | --------------------------------------------------------------------------- |
 * | before the node became ready  | the node, and so `/ready`                                                   |
 * | afterwards (a **late** one)   | only `Readiness.await`. A listener for each request must not fail `/ready`. |
 *
 * A late listener whose own handler awaits readiness does not wait for itself, nor for other late listeners that do the same.
 *
 * All listeners share one deadline, so that new ones cannot prolong the wait. Its time runs while somebody waits only for
 * listeners, and pauses otherwise. So the build of the layers takes no time from the listener of the last layer, and a
 * program that never asks for readiness gets no warning about its late listeners. The time begins anew at the end of the
 * build, because a fiber that a layer has forked can have waited meanwhile.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import type { ListenerWait } from "../../../internal/application/collectionListeners.ts"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import type { Builds } from "./builds.ts"

/** The other conditions of the node. */
interface Conditions {
  readonly builds: Builds
  readonly hasBeenReady: () => boolean
  /** Whether a condition other than a build is missing. */
  readonly isAnyMissing: () => boolean
  readonly onChange: () => void
  readonly endStart: () => void
}

export class ListenerWaits {
  readonly early = new Set<ListenerWait>()
  readonly late = new Set<ListenerWait>()
  /** Whether the program waits for readiness. */
  isAsked = false
  /** The late listeners whose handlers have asked for readiness. */
  readonly #asking = new WeakSet<ListenerWait>()
  readonly #conditions: Conditions
  readonly #clock: Clock.Clock
  /** The milliseconds of the deadline that were used up before `#since`. */
  #spent = 0
  /** The last update of `#spent`, while the time runs. */
  #since: number | undefined
  #wasBuilding = false
  readonly #isTimeRunning = Latch.makeUnsafe()

  private constructor(conditions: Conditions, clock: Clock.Clock) {
    this.#conditions = conditions
    this.#clock = clock
  }

  static readonly make = Effect.fnUntraced(
    function*(conditions: Conditions): Effect.fn.Return<ListenerWaits, never, Scope.Scope> {
      const waits = new ListenerWaits(conditions, yield* Clock.Clock)
      yield* Effect.forkScoped(Effect.forever(waits.#enforceDeadline))
      return waits
    }
  )

  get isEmpty(): boolean {
    return this.early.size + this.late.size === 0
  }

  add(wait: ListenerWait): void {
    const waits = this.#conditions.hasBeenReady() ? this.late : this.early
    waits.add(wait)
    this.#conditions.onChange()
  }

  remove(wait: ListenerWait): void {
    if (this.early.delete(wait) || this.late.delete(wait)) this.#conditions.onChange()
  }

  /** Records that a handler asks for readiness. Returns whether it belongs to a late listener. */
  markIfLate(handler: object | undefined): boolean {
    const wait = handler && this.late.values().find((late) => late.handler === handler)
    if (wait === undefined) return false
    this.#asking.add(wait)
    this.#conditions.onChange()
    return true
  }

  /** Like `isEmpty`, for the handler of a late listener. */
  get areAllAsking(): boolean {
    return this.early.size === 0 && this.late.values().every((wait) => this.#asking.has(wait))
  }

  ask(): void {
    this.isAsked = true
    this.updateTime()
  }

  /** Call it after each change of the conditions. */
  updateTime(): void {
    const now = monotonicMillis(this.#clock)
    const isBuilding = this.#conditions.builds.isAnyBuilding()
    const hasBuildEnded = this.#wasBuilding && !isBuilding
    this.#wasBuilding = isBuilding
    this.#spent = this.isEmpty || hasBuildEnded ? 0 : this.#spent + now - (this.#since ?? now)
    const holdsNode = this.early.size > 0 && !isBuilding
    const holdsProgram = this.isAsked && !this.isEmpty
    if ((holdsNode || holdsProgram) && !this.#conditions.isAnyMissing()) {
      this.#since = now
      this.#isTimeRunning.openUnsafe()
    } else {
      this.#since = undefined
      this.#isTimeRunning.closeUnsafe()
    }
  }

  readonly #enforceDeadline: Effect.Effect<void> = Effect.suspend(() => {
    if (this.#since === undefined) return this.#isTimeRunning.await
    // A collection with many listeners counts once, and gets one warning.
    const waits = [...new Map([...this.early, ...this.late].map((wait) => [wait.name, wait])).values()]
    const seconds = Math.max(...waits.map((wait) => wait.limitInSeconds()))
    const timeLeft = this.#since + seconds * 1000 - this.#spent - monotonicMillis(this.#clock)
    if (timeLeft > 0) return Effect.sleep(Math.ceil(timeLeft))
    this.early.clear()
    this.late.clear()
    this.#conditions.onChange()
    if (this.isAsked) this.#conditions.endStart()
    return Effect.forEach(waits, (wait) => wait.warn(seconds), { discard: true })
  })
}
