/**
 * Tracks the timers and tasks that keep failing. Computes the pause before their next attempt, and reports the problems
 * `TimersFail` and `TasksFail` in the status of the node.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import type { Status } from "@effect-gossip/core/Status"
import { Clock } from "effect/Clock"
import * as Effect from "effect/Effect"
import { typeOf, unescape } from "../../names.ts"
import type { Kind } from "../state/storedWork.ts"

/** Returns the milliseconds until the next attempt: 1 s after the first failure, doubling up to 10 minutes. */
export const pauseAfter = (failures: number): number => Math.min(1000 * 2 ** (failures - 1), 600_000)

/** Number of failures after which the node reports a problem. */
const failureThreshold = 3

const maxEntries = 10_000

/**
 * An entry is dropped this many milliseconds after its next attempt was due. If the work has not failed again by then,
 * it is assumed to be cancelled, or to run on another runner.
 */
const gracePeriod = 30_000

export interface Failure {
  /** The key of the entity. */
  readonly key: string
  readonly kind: Kind
  readonly failures: number
  /** A time of the monotonic clock. */
  readonly nextAttempt: number
}

const words: Readonly<Record<Kind, { readonly noun: string; readonly kind: string }>> = {
  timer: { noun: "Timers", kind: "TimersFail" },
  task: { noun: "Tasks", kind: "TasksFail" }
}

export const make = Effect.fnUntraced(function*(node: { id: string; status: Status["Service"] } | undefined) {
  const clock = yield* Clock
  /** The failures by name. A name is the id of a timer or a task, or the key of an entity that fails to load. */
  const entries = new Map<string, Failure>()

  const prune = () => {
    const now = monotonicMillis(clock)
    for (const [name, { nextAttempt }] of entries) if (nextAttempt + gracePeriod < now) entries.delete(name)
  }

  if (node !== undefined) {
    for (const [kind, { kind: problem, noun }] of Object.entries(words)) {
      yield* node.status.addProblems({ kind: problem, severity: "Warning" }, () => {
        prune()
        const failing = [...entries.values()].filter((entry) =>
          entry.kind === kind && entry.failures >= failureThreshold
        )
        const types = new Set(failing.map(({ key }) => unescape(typeOf(key))))
        return Array.from(types, (type) => ({
          nodes: [node.id],
          about: type,
          message: `${noun} of ${type} have failed or not finished at least ${failureThreshold} times, ` +
            "and run again with growing pauses.",
          remedy: "Find the entities and their errors in the log of this node."
        }))
      })
    }
  }

  /** Records a failure. If the map is full, the entry with the oldest failure is dropped. */
  const set = (name: string, failure: Omit<Failure, "nextAttempt">, pause: number) => {
    entries.delete(name)
    const [oldest] = entries.keys()
    if (oldest !== undefined && entries.size >= maxEntries) entries.delete(oldest)
    entries.set(name, { ...failure, nextAttempt: monotonicMillis(clock) + pause })
  }

  return {
    get: (name: string) => entries.get(name),
    set,
    /** Records that the entity with this key has failed to load for its work. Its kind is unknown, and counts as a timer. */
    recordLoadFailure: (key: string) => {
      const failures = (entries.get(key)?.failures ?? 0) + 1
      set(key, { key, kind: "timer", failures }, pauseAfter(failures))
    },
    delete: (name: string) => entries.delete(name)
  }
})

export type FailingWork = Effect.Success<ReturnType<typeof make>>
