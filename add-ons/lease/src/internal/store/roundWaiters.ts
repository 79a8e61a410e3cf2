/**
 * Tells waiting fibers and new scheduled jobs about the end of a round. `../../README.md` defines the terms _round_ and
 * _standby_.
 *
 * A fiber that waits for a lease is normally woken after each round. The exception is the fiber of a standby. A standby
 * can wait for months, so it is woken only when its request was granted, refused or cancelled.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { ScheduledJob } from "../cron/scheduledJobs.ts"
import type { LeaseTable } from "./leaseTable.ts"
import type { SessionLeases } from "./sessionLeases.ts"

/** How a round has ended. `Failed` means that the store has failed, or that the client has closed. */
export type RoundResult =
  | { readonly _tag: "Updated"; readonly table: LeaseTable; readonly hasRoomForMarks: boolean }
  | { readonly _tag: "Failed" }

export class RoundWaiters {
  readonly #leases: SessionLeases
  /** Has a latch for each lease for which a fiber waits, so that a round does not have to wake all standbys. */
  readonly #queueLatches = new Map<string, Latch.Latch>()
  /** The jobs whose `onAccepted` has not been called yet. */
  readonly #newJobs = new Map<ScheduledJob, () => void>()

  constructor(leases: SessionLeases) {
    this.#leases = leases
  }

  /** Waits for `notify`, if the request for the lease is still open. Only one fiber may wait for each name. */
  waitInQueue(name: string): Effect.Effect<void> {
    return Effect.suspend(() => {
      if (!this.#leases.isWaiting(name)) return Effect.void
      const latch = Latch.makeUnsafe()
      this.#queueLatches.set(name, latch)
      return Effect.ensuring(latch.await, Effect.sync(() => this.#queueLatches.delete(name)))
    })
  }

  /**
   * Calls `onAccepted` once, when the table has a record of the job. A failed round also causes the call, so that the
   * caller does not wait for a whole outage of the store.
   */
  addJob(job: ScheduledJob, onAccepted: () => void): void {
    this.#newJobs.set(job, onAccepted)
    // A lock may already wait for the same name. Wake it, so that it fails, and does not count as a standby from now on.
    this.#queueLatches.get(job.name)?.openUnsafe()
  }

  removeJob(job: ScheduledJob): void {
    this.#newJobs.delete(job)
  }

  notify(result: RoundResult): Effect.Effect<void> {
    return Effect.gen({ self: this }, function*() {
      for (const [name, latch] of Array.from(this.#queueLatches)) {
        const isStandby = this.#leases.jobs.isScheduled(name) && this.#leases.isWaiting(name)
        if (!isStandby) yield* latch.release
      }
      this.#acceptJobs(result)
    })
  }

  #acceptJobs(result: RoundResult): void {
    if (this.#newJobs.size === 0) return
    const recorded = new Map(result._tag === "Updated" ? result.table.runs : [])
    for (const [job, onAccepted] of this.#newJobs) {
      const isWaitOver = result._tag === "Failed" || recorded.has(job.name)
      if (!isWaitOver) continue
      this.#newJobs.delete(job)
      onAccepted()
    }
  }
}
