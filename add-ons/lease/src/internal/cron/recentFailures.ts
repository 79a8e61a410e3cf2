/**
 * Keeps a failed run unfinished for a minute, because a shutdown may have caused the failure.
 *
 * The node does not see every shutdown begin. For example, a framework closes the database, drains its server, and only
 * then closes the node. So the record of the job keeps the failed attempt open. If the node stops, crashes or loses the
 * lease in that minute, the next holder repeats the run. The attempt counts towards `maxAttempts`, so that a job with a bug
 * does not run again at each restart.
 *
 * Later runs start on time meanwhile. If one of them succeeds, the process still works, and all failures are final. If they
 * fail too, the record names the oldest failure that is not final, and the later runs count as missed. The record has
 * room for one run, so a later run that is in progress takes the place of the failures, because it is certainly unfinished.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { Attempt } from "./cronPlanner.ts"
import type { JobRecord } from "./jobRecord.ts"
import { type Attempts, stepOf } from "./lastRun.ts"

/** The time after which a failure is final, in milliseconds. A shutdown ends within its grace period. */
const maxStopDelay = 60_000

/** How often the wait reads the wall clock, in milliseconds, because a timer ignores changes of that clock. */
const checkInterval = 1000

interface Failure {
  readonly attempts: Attempts
  /** The Unix time of the failure. */
  readonly at: number
}

/** The failed runs of one holder of the lease that are not final yet. */
export class RecentFailures {
  readonly #record: JobRecord
  #failures: ReadonlyArray<Failure> = []

  constructor(record: JobRecord) {
    this.#record = record
  }

  clear(): void {
    this.#failures = []
  }

  /** Adds an attempt that has just failed. Returns when all failures are final, or when the next run is due. */
  keepOpen({ failed, nextRunAt }: Attempt): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      this.#failures = [...this.#failures, { attempts: failed.attempts, at: yield* Clock.currentTimeMillis }]
      let recorded: Attempts | undefined
      while (true) {
        const now = yield* Clock.currentTimeMillis
        // The distance counts in both directions, so that a clock that is set back does not prolong the wait.
        this.#failures = this.#failures.filter(({ at }) => Math.abs(now - at) < maxStopDelay)
        const [oldest] = this.#failures
        if (oldest === undefined || now >= nextRunAt) return
        if (oldest.attempts === recorded) {
          yield* Effect.sleep(Math.min(Math.ceil(nextRunAt - now), checkInterval))
          continue
        }
        recorded = oldest.attempts
        const attempts = { ...recorded, step: stepOf(this.#record.last) + 1 }
        const outcome = yield* this.#record.save({ ...failed, attempts })
        if (outcome === "Superseded") return
      }
    })
  }
}
