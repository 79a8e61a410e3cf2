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

const count = (items: ReadonlyArray<unknown>, noun: string) => {
  if (items.length === 0) return []
  return [`${items.length} ${noun}${items.length === 1 ? "" : "s"}`]
}

export const commit = <S>(observer: ActionObserver, key: string, { events, row }: Change<S>): void =>
  observer.report({
    kind: "Write",
    describe: (preview) => {
      const parts = [...count(events, "new event"), ...count(row.timers, "timer")]
      return `commits ${key}${parts.length === 0 ? "" : ` with ${parts.join(" and ")}`}: ${preview(row.state.value)}`
    }
  })

export const refusal = (observer: ActionObserver, key: string): void =>
  observer.report({ kind: "Write", describe: () => `cannot commit ${key}, because it has a newer owner` })

export const timers = <T>(observer: ActionObserver | undefined, key: string, onTimer: OnTimer<T>): OnTimer<T> =>
  observer === undefined ? onTimer : (timer) =>
    observer.perform(
      { kind: "Timer", describe: (preview) => `runs the timer ${preview(timer.payload)} of ${key}` },
      onTimer(timer)
    )
