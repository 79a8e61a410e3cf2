/**
 * Prevents a second holder after the store has lost the lease table, for example through `TRUNCATE`. It is not enough
 * to write a new table, because the holders of the lost table may still be working.
 *
 * The table is one record. It has a random id, the highest fencing token, the last run of each scheduled job, and the
 * leases of each lease session. `../../README.md` defines the term _lease session_.
 *
 * A process notices a loss if the table is missing, has another id, has a lower token than before, or lacks a finished
 * run. It then adds the field `recovery` to the table. No process grants a lease until these three steps are over:
 *
 * 1. The process writes back its highest token and its job records. It also lists all sessions as `unaware`, because a
 *    session can survive the loss of the table, and each renewal would then extend the leases of the lost table.
 * 2. Each process that reads the new table ends its lost leases, writes back what it knows, and removes its session
 *    from `unaware`. A session that has ended is removed too.
 * 3. When `unaware` is empty, nobody can extend a lost lease. A process that has seen this state for 1.1 times the
 *    longest lease duration removes `recovery`, because all lost leases have expired by then.
 *
 * A process that has never seen the lost table cannot notice the loss.
 *
 * @pure
 */
import { isNewer } from "../cron/lastRun.ts"
import type { LeaseTable } from "./leaseTable.ts"
import { withoutExcessRecords } from "./tableRoom.ts"

type Recovery = NonNullable<LeaseTable["recovery"]>

/** Adds the token and the job records of an earlier table, where they are newer. */
const writeBack = (table: LeaseTable, earlier: LeaseTable): LeaseTable => {
  // Put the records that only the earlier table has first, so that they are dropped first if there is no room.
  const stored = new Map(table.runs)
  const runs = new Map([...earlier.runs.filter(([name]) => !stored.has(name)), ...stored])
  for (const [name, run] of earlier.runs) {
    if (isNewer(run, runs.get(name))) runs.set(name, run)
  }
  const token = Math.max(table.token, earlier.token)
  const forgottenUntil = Math.max(table.forgottenUntil ?? 0, earlier.forgottenUntil ?? 0)
  return withoutExcessRecords({ ...table, token, forgottenUntil, runs: [...runs] })
}

/**
 * Returns whether a table lacks a finished run that an earlier table had. This is the only sign of a loss for a process
 * that was cut off during the whole recovery. A record that was dropped to make room does not count.
 */
const lacksFinishedRun = (table: LeaseTable, earlier: LeaseTable): boolean => {
  if (table.runs === earlier.runs) return false
  const runs = new Map(table.runs)
  return earlier.runs.some(([name, run]) => {
    const stored = runs.get(name)
    const finishedUntil = stored?.time ?? table.forgottenUntil ?? 0
    return run.time > finishedUntil && isNewer(run, stored)
  })
}

export class TableRecovery {
  /** The latest stored table that needed no repair by this process. A loss is detected by comparing with it. */
  #trusted: LeaseTable | undefined
  /** The recovery whose third step this process is timing. */
  #thirdStep: { readonly id: string; readonly since: number } | undefined

  /** The id of the store. After a loss, it changes only when the new table has the field `recovery`. */
  get storeId(): string | undefined {
    return this.#trusted?.id
  }

  /** Returns whether the store has lost the table, given the table that it has now. */
  isLost(stored: LeaseTable | undefined): boolean {
    const trusted = this.#trusted
    if (trusted === undefined) return false
    if (stored === undefined || stored.id !== trusted.id || stored.token < trusted.token) return true
    // During a recovery, `advance` writes the job records back anyway.
    return stored.recovery === undefined && lacksFinishedRun(stored, trusted)
  }

  /** Records a table that this process has read, unless the process may have to write something back first. */
  observe(stored: LeaseTable): void {
    const isIntact = !this.isLost(stored) && stored.recovery === undefined
    if (isIntact || this.#trusted === undefined) this.#trusted = stored
  }

  /** Records that the store contains a table that is based on the result of `advance`. */
  confirm(table: LeaseTable, now: number): void {
    this.#trusted = table
    // Start the third step only now, because a delayed write can reach the store after a second loss.
    const { recovery } = table
    if (recovery === undefined || recovery.unaware.length > 0) return
    if (this.#thirdStep?.id !== recovery.id) this.#thirdStep = { id: recovery.id, since: now }
  }

  /**
   * Returns the table with a new recovery, which replaces a running one.
   *
   * If a new process has created the table, the first process that notices the loss restores the former id. Otherwise
   * a process that is cut off from the store would seem to use another store, and `storeGuard.ts` would stop the
   * others. During a recovery the id stays as it is, so that all processes agree on one id.
   */
  begin(table: LeaseTable, recovery: Recovery): LeaseTable {
    const formerId = this.storeId ?? table.id
    const id = table.recovery === undefined ? formerId : table.id
    const wait = Math.max(recovery.wait, table.recovery?.wait ?? 0)
    return { ...table, id, recovery: { ...recovery, wait } }
  }

  /**
   * Does this process's part of a running recovery, and returns the table to write.
   *
   * @param longestLife the longest time for which a lease can outlast a renewal, as far as this process knows
   * @param now the time on the monotonic clock, read after the store has answered
   */
  advance(stored: LeaseTable, session: string | undefined, longestLife: number, now: number): LeaseTable {
    if (stored.recovery === undefined) return stored
    const { id } = stored.recovery
    const { recovery: _, ...table } = writeBack(stored, this.#trusted ?? stored)
    const wait = Math.max(stored.recovery.wait, longestLife)
    const unaware = stored.recovery.unaware.filter((key) => key !== session)
    const hasWaited = this.#thirdStep?.id === id && now - this.#thirdStep.since >= wait
    if (unaware.length === 0 && hasWaited) return table
    return { ...table, recovery: { ...stored.recovery, wait, unaware } }
  }
}
