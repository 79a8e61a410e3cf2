/**
 * Reports commits and timers to the timeline of a simulation. In production there is no observer, so nothing is
 * reported.
 */
import type { ActionObserver } from "@effect-gossip/core/AddOn"
import type * as Effect from "effect/Effect"
import type { Scope } from "effect/Scope"
import type { Timer } from "./models.ts"
import type { Change } from "./state/draft.ts"

/** The handler of timers. The type omits its errors, because they are only logged. */
export type OnTimer<T> = (timer: Timer<T>) => Effect.Effect<unknown, never, Scope>

const countOf = (items: ReadonlyArray<unknown>, noun: string) =>
  `${items.length} ${noun}${items.length === 1 ? "" : "s"}`

/** Reports a line such as `commits Room/lobby with 2 new events and 1 timer`, followed by the state. */
export const reportCommit = <S>(observer: ActionObserver, key: string, { events, row }: Change<S>): void =>
  observer.report({
    kind: "Write",
    describe: (preview) => {
      const parts: Array<string> = []
      if (events.length > 0) parts.push(countOf(events, "new event"))
      if (row.timers.length > 0) parts.push(countOf(row.timers, "timer"))
      const details = parts.length === 0 ? "" : ` with ${parts.join(" and ")}`
      return `commits ${key}${details}: ${preview(row.state.value)}`
    }
  })

export const reportRefusal = (observer: ActionObserver, key: string): void =>
  observer.report({ kind: "Write", describe: () => `cannot commit ${key}, because it has a newer owner` })

/** Wraps the handler of timers, so that each of its runs is reported. */
export const observeTimers = <T>(observer: ActionObserver | undefined, key: string, onTimer: OnTimer<T>): OnTimer<T> =>
  observer === undefined ? onTimer : (timer) =>
    observer.perform(
      { kind: "Timer", describe: (preview) => `runs the timer ${preview(timer.payload)} of ${key}` },
      onTimer(timer)
    )
