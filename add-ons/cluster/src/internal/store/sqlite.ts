/**
 * The entity store on SQLite. A file has one writer at a time, so rows need no locks.
 *
 * `dialect.ts` describes the members of the `Dialect` that this file returns.
 */
import { SqlConnections } from "@effect-gossip/lease/internal"
import * as Effect from "effect/Effect"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import type { Statement } from "effect/sql/Statement"
import type { Dialect, Names, Result } from "./dialect.ts"

const run = (connection: Connection, statement: Statement<unknown>) => connection.executeValues(...statement.compile())

const runAll = (connection: Connection, statements: ReadonlyArray<Statement<unknown>>) =>
  Effect.forEach(statements, (statement) => run(connection, statement), { discard: true })

/**
 * Runs statements in a transaction. With `BEGIN IMMEDIATE`, SQLite reports a busy file before any statement has run, so
 * a retry runs no statement twice.
 */
const inTransaction = (connection: Connection, statements: Result) =>
  connection.executeValues("BEGIN IMMEDIATE", []).pipe(
    Effect.andThen(statements.pipe(
      Effect.tap(() => connection.executeValues("COMMIT", [])),
      Effect.onError(() => Effect.ignore(connection.executeValues("ROLLBACK", [])))
    )),
    Effect.uninterruptible
  )

export const make = (sql: SqlClient, { events }: Names): Dialect => {
  // Both functions lend a connection, and try again while the file is busy. With `fsync`, each commit reaches the disk.
  const reading = SqlConnections.sqlite(sql)
  const writing = SqlConnections.sqlite(sql, { fsync: true })
  const read: Dialect["read"] = (query) => reading((connection) => run(connection, query))
  /** Returns a subquery that selects the first column of these rows as `key`. */
  const keysOf = (rows: Effect.Success<Result>) =>
    sql`SELECT value AS key FROM json_each(${JSON.stringify(rows.map(([key]) => key))})`

  return {
    keyType: "TEXT",
    now: sql`CAST(unixepoch('subsec') * 1000 AS BIGINT)`,
    elements: (json) => sql`json_each(${json})`,
    lockInOrder: (batch) => batch,
    skipLocked: sql``,
    // `CROSS JOIN` forces SQLite to use `bounds` as the outer loop of the join.
    deleteEvents: (bounds) => sql`DELETE FROM ${events} WHERE rowid IN (
        SELECT old.rowid FROM ${bounds} AS bound
        CROSS JOIN ${events} AS old ON old.key = bound.key AND old.position > bound.trimmed AND old.position <= bound.trim
      )`,

    create: (statements) =>
      writing((connection) => inTransaction(connection, Effect.as(runAll(connection, statements), []))),
    read,
    peek: read,
    change: (statement, followUps) =>
      writing((connection) => {
        const first = run(connection, statement)
        if (followUps === undefined) return first
        return inTransaction(connection, Effect.tap(first, (rows) => runAll(connection, followUps(keysOf(rows)))))
      })
  }
}
