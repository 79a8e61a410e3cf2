/**
 * Remembers the runs that have failed at this holder of a job's lease, until their failures are final.
 *
 * A shutdown may have caused a failure, and the node does not see every shutdown begin. For example, a framework closes
 * the database, drains its server, and only then closes the node. So a failed run stays open in the job's record for a
 * minute. This holder does not repeat it, but the next one does. The attempt counts towards `maxAttempts`, so that a job
 * with a bug does not run again at each restart.
 *
 * Later runs start on time meanwhile. If one of them succeeds, the process still works, and all failures are final.
 */
import type { OpenRun } from "./lastRun.ts"

/** The time after which a failure is final, in milliseconds. A shutdown ends within its grace period. */
const maxStopDelay = 60_000

export class RecentFailures {
  /** The Unix time of each failure, by the scheduled time of its run. */
  readonly #failedAt = new Map<number, number>()

  get isEmpty(): boolean {
    return this.#failedAt.size === 0
  }

  add(scheduledAt: number, failedAt: number): void {
    this.#failedAt.set(scheduledAt, failedAt)
  }

  has({ time }: OpenRun): boolean {
    return this.#failedAt.has(time)
  }

  /** Forgets the failures of all other runs. */
  retain(runs: ReadonlyArray<OpenRun>): void {
    const times = new Set(runs.map(({ time }) => time))
    for (const time of this.#failedAt.keys()) {
      if (!times.has(time)) this.#failedAt.delete(time)
    }
  }

  /** Returns the milliseconds until the failure of a run is final, or `Infinity` if the run has not failed here. */
  timeUntilFinal({ time }: OpenRun, now: number): number {
    const failedAt = this.#failedAt.get(time)
    // The distance counts in both directions, so that a clock that is set back does not prolong the wait.
    return failedAt === undefined ? Infinity : maxStopDelay - Math.abs(now - failedAt)
  }
}
