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
 */
import type { LockSession } from "./lockSession.ts"
import { namespace } from "./postgresUnlocks.ts"
import * as SharedSessions from "./sharedSessions.ts"

/**
 * The prefix of `shard_id` in these rows. Runners with `shardLockDisableAdvisory` keep their locks in the same table,
 * and must not mistake these rows for locks.
 */
const prefix = "advisory:"

const isRecord = `cluster_locks.shard_id LIKE '${prefix}%'`

/** The column `address` contains the server, the owner's `sessionTimeout` and the owner, with spaces between them. */
const [server, timeout, owner] = [1, 2, 3].map((field) => `split_part(cluster_locks.address, ' ', ${field})`)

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
  let primary = { server: "", since: Infinity }

  /**
   * Returns an SQL condition for rows from a former server. If `hasExpired` is true, the condition selects the rows
   * whose owner must have stopped its entities by now. Otherwise, it selects the rows whose owner may still run
   * entities.
   */
  const fromFormerServer = (hasExpired: boolean) => {
    const known = Math.max(0, Math.floor(now() - primary.since))
    const waited = `CASE WHEN ${SharedSessions.server} = '${primary.server}' THEN ${known} ELSE 0 END`
    return `CASE WHEN ${isRecord} AND ${server} <> ${SharedSessions.server}
      THEN (${timeout}::bigint <= ${waited}) = ${hasExpired} ELSE false END`
  }

  return {
    /**
     * Records that a server has accepted a write, and so is the primary. From then on, no former server confirms a
     * lock, so the wait for the owners of locks from former servers starts at this moment.
     */
    notePrimary: (server: string) => {
      if (server !== primary.server) primary = { server, since: now() }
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
          AND classid = ${namespace >>> 0} AND objsubid = 2 AND objid IN (${keys.join()})
      ON CONFLICT (shard_id) DO UPDATE SET address = excluded.address, acquired_at = excluded.acquired_at
        WHERE ${owner} = '${id}' OR NOT ${fromFormerServer(false)}
      RETURNING substr(shard_id, ${prefix.length + 1})`,
    deleteOwn: deleteWhere(`${isRecord} AND ${owner} = '${id}'`),
    deleteExpired: () => deleteWhere(fromFormerServer(true)),
    /** Returns an SQL condition that is true if no owner from a former server can still be running entities. */
    noFormerOwner: () => `NOT EXISTS (SELECT FROM cluster_locks WHERE ${fromFormerServer(false)})`
  }
}
