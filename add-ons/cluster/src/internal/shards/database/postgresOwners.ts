/**
 * Records the owner of each advisory shard lock as a row in Effect's table `cluster_locks`, so that no shard runs twice
 * after a failover or a restart of PostgreSQL.
 *
 * Such an event frees all advisory locks. Suppose that runner A hosts shard 17, and that its connection only hangs. A
 * does not notice the loss, and runs its entities for up to `lockTimeout`. Meanwhile, runner B gets the free lock of
 * shard 17 from the new server, but must not use it yet.
 *
 * Unlike the lock, A's row survives, and it names the server that has granted the lock. So B sees that this is a
 * **former server**: the primary before the failover or restart. B takes the shard only after A has deleted its rows,
 * or after A's `sessionTimeout` has passed, by which time A has stopped its entities. B measures this wait on its own
 * clock, so the clocks of the servers do not matter.
 *
 * A row looks like this. Its `shard_id` has the key of the lock. Its `address` has the start time of the server, the
 * owner's `sessionTimeout`, and the id of the owner.
 *
 * ```text
 * shard_id           address
 * advisory:1000017   1767225600.123456 9000 1767225600.123456/4242
 * ```
 */
import type { LockSession } from "./lockSession.ts"
import { namespace } from "./postgresUnlocks.ts"
import * as SharedSessions from "./sharedSessions.ts"

/**
 * The prefix of `shard_id` in these rows. Runners with `shardLockDisableAdvisory` keep their locks in the same table,
 * and must not mistake these rows for locks.
 */
const prefix = "advisory:"

const isOwnerRow = `cluster_locks.shard_id LIKE '${prefix}%'`

/** The column `address` contains the server, the owner's `sessionTimeout` and the owner, with spaces between them. */
const addressPart = (position: number) => `split_part(cluster_locks.address, ' ', ${position})`
const fields = { server: addressPart(1), timeout: `${addressPart(2)}::bigint`, owner: addressPart(3) }

/** The view `pg_locks` shows the first key of a lock as an unsigned number, in the column `classid`. */
const unsignedNamespace = namespace >>> 0

/** Selects the locks in `pg_locks` that have two keys of 32 bits, as those of Effect do, and not one key of 64 bits. */
const isTwoKeyLock = "objsubid = 2"

/**
 * Returns an SQL condition for the rows from a former server that meet `condition`. It uses `CASE`, so that PostgreSQL
 * does not evaluate `condition` for Effect's own rows. Their `address` contains no timeout.
 */
const fromFormerServer = (condition: string) =>
  `CASE WHEN ${isOwnerRow} AND ${fields.server} <> ${SharedSessions.server} THEN ${condition} ELSE false END`

/** Returns a statement that deletes the matching rows. It skips locked rows, so that it cannot cause a deadlock. */
const deleteWhere = (condition: string) => `DELETE FROM cluster_locks WHERE shard_id IN (
    SELECT shard_id FROM cluster_locks WHERE ${condition} FOR UPDATE SKIP LOCKED
  )`

/**
 * Returns the statements for the rows of this process.
 *
 * @param id identifies this process, and contains no space
 * @param now returns a monotonic time in milliseconds
 */
export const make = (id: string, sessionTimeout: number, now: () => number) => {
  let primary: { readonly server: string; readonly since: number } | undefined

  /** Returns an SQL expression for the milliseconds since this process has learned that the server is the primary. */
  const waitedTime = () => {
    if (primary === undefined) return "0"
    const waited = Math.max(0, Math.floor(now() - primary.since))
    return `CASE WHEN ${SharedSessions.server} = '${primary.server}' THEN ${waited} ELSE 0 END`
  }
  const formerOwnerHasStopped = () => fromFormerServer(`${fields.timeout} <= ${waitedTime()}`)
  const formerOwnerMayRun = () => fromFormerServer(`${fields.timeout} > ${waitedTime()}`)

  return {
    /**
     * Records that a server has accepted a write, and so is the primary. From then on, no former server confirms a
     * lock, so the wait for the owners of locks from former servers starts at this moment.
     */
    notePrimary: (server: string) => {
      if (server !== primary?.server) primary = { server, since: now() }
    },
    /**
     * Returns a statement that records this process as the owner of the locks that a session holds. The statement
     * returns the keys of the locks that this process may use. It omits a lock whose owner from a former server may
     * still run entities.
     */
    record: (
      session: LockSession,
      keys: ReadonlyArray<number>
    ) => `INSERT INTO cluster_locks (shard_id, address, acquired_at)
        SELECT '${prefix}' || objid, '${session.identity.server} ${sessionTimeout} ${id}', now() FROM pg_locks
        WHERE locktype = 'advisory' AND granted AND pid = ${session.identity.pid}
          AND classid = ${unsignedNamespace} AND ${isTwoKeyLock} AND objid IN (${keys.join()})
      ON CONFLICT (shard_id) DO UPDATE SET address = excluded.address, acquired_at = excluded.acquired_at
        WHERE ${fields.owner} = '${id}' OR NOT ${formerOwnerMayRun()}
      RETURNING substr(shard_id, ${prefix.length + 1})`,
    deleteOwn: deleteWhere(`${isOwnerRow} AND ${fields.owner} = '${id}'`),
    deleteExpired: () => deleteWhere(formerOwnerHasStopped()),
    /** Returns an SQL condition that is true if no owner from a former server can still be running entities. */
    noFormerOwner: () => `NOT EXISTS (SELECT FROM cluster_locks WHERE ${formerOwnerMayRun()})`
  }
}
