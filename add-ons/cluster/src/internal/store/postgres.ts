/**
 * The entity store on PostgreSQL. Each commit is a single, unnamed statement. So it works through every connection
 * pooler, and no transaction stays open that would keep row locks while a runner is frozen.
 *
 * The store must return only data that survives a failover to a synchronous standby. A query alone does not guarantee
 * that, for two reasons:
 *
 * - If the wait of a commit for the standby is cancelled, the commit becomes visible before the standby has it.
 * - After a failover, the former primary can still answer, with old data.
 *
 * The remedy for both is a write, because a commit that writes something waits until the standby has all earlier
 * commits. So each operation whose result is used includes a write. Claims and repeated writes change their rows again,
 * and queries contain a **barrier**: a dummy write that only causes this wait.
 *
 * `dialect.ts` describes the members of the `Dialect` that this file returns.
 */
import { SqlConnections } from "@effect-gossip/lease/internal"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Statement } from "effect/sql/Statement"
import type { Dialect, Names } from "./dialect.ts"

/**
 * The store keeps a connection for itself only if this many remain in the pool for the shard locks, the lease store and
 * the application.
 */
const spare = 4

/** If a statement takes more milliseconds than this, an administrator may have cancelled its wait for the standby. */
const slowStatement = 50

export const make = Effect.fnUntraced(function*(sql: SqlClient, { entities, events, receipts }: Names) {
  // `dedicated` lends the connection that the store keeps for itself, and `pooled` lends any connection of the pool.
  const { dedicated, pooled } = yield* SqlConnections.postgres(sql, { spare })

  /**
   * The barrier. If the server has a synchronous standby, it writes a dummy row to the table `receipts`. A read-only
   * server refuses the statement in any case.
   *
   * The row has an empty key, so it belongs to no entity, and it has already expired. Its id is the process id of the
   * connection, so that the barriers of two connections do not lock the same row.
   */
  const barrier = sql`INSERT INTO ${receipts} (key, id, value, expires)
    SELECT '', pg_backend_pid(), '', 0 WHERE current_setting('synchronous_standby_names') <> ''
    ON CONFLICT (key, id) DO UPDATE SET expires = 0`

  /**
   * Runs a statement, and then a barrier if the statement was slow. This is needed because PostgreSQL reports success
   * even if an administrator has cancelled the wait for the standby.
   */
  const commit = (statement: Statement<unknown>) =>
    dedicated(Effect.fnUntraced(function*(connection) {
      const [duration, rows] = yield* Effect.timed(connection.executeValuesUnprepared(...statement.compile()))
      if (Duration.toMillis(duration) > slowStatement) yield* connection.executeValuesUnprepared(...barrier.compile())
      return rows
    }))

  const peek: Dialect["peek"] = (query) =>
    pooled((connection) => connection.executeValuesUnprepared(...query.compile()))

  const dialect: Dialect = {
    keyType: `TEXT COLLATE "C"`,
    now: sql`CAST(extract(epoch FROM statement_timestamp()) * 1000 AS BIGINT)`,
    elements: (json) => sql`jsonb_array_elements(CAST(CAST(${json} AS TEXT) AS JSONB))`,
    // `LATERAL` and `OFFSET 0` force a query plan with one index lookup for each key.
    lockInOrder: (batch) => sql`(SELECT batch.* FROM ${batch} AS batch,
        LATERAL (SELECT FROM ${entities} WHERE key = batch.key FOR NO KEY UPDATE) AS locked OFFSET 0)`,
    skipLocked: sql`FOR UPDATE SKIP LOCKED`,
    // `ctid` is the physical address of a row. The subquery collects these addresses with one lookup for each key.
    deleteEvents: (bounds) => sql`DELETE FROM ${events} WHERE ctid = ANY (ARRAY(
        SELECT old.ctid FROM ${bounds} AS bound,
        LATERAL (
          SELECT ctid FROM ${events} WHERE key = bound.key AND position > bound.trimmed AND position <= bound.trim OFFSET 0
        ) AS old
      ))`,

    create: (statements) => peek(sql`DO $$ BEGIN ${sql.join("; ", false)(statements)}; END $$`),
    read: (query) => commit(sql`WITH barrier AS (${barrier}) ${query}`),
    peek,
    change: (statement, followUps) => {
      if (followUps === undefined) return commit(statement)
      // Join all statements into one: `WITH changed AS (...), step0 AS (...) SELECT * FROM changed`.
      const steps = followUps(sql`SELECT key FROM changed`).map((step, index) =>
        sql`${sql(`step${index}`)} AS (${step})`
      )
      return commit(sql`WITH ${sql.csv([sql`changed AS (${statement})`, ...steps])} SELECT * FROM changed`)
    }
  }
  return dialect
})
