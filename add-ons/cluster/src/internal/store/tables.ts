/** Creates the tables of the SQL store, and checks that this release can use the tables that it finds. */
import { type FormatVersion, SqlColumns, StoredRecords } from "@effect-gossip/lease/internal"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import type { SqlClient } from "effect/sql/SqlClient"
import { EntityStoreError } from "./contract.ts"
import type { Dialect, Names } from "./dialect.ts"

/** The columns of the three tables. `Write` in `contract.ts` explains their content. */
const columnsOf = ({ keyType }: Dialect) => ({
  entities: {
    key: `${keyType} PRIMARY KEY`,
    type: "TEXT NOT NULL",
    is_empty: "BOOLEAN NOT NULL",
    version: "BIGINT NOT NULL",
    owner: "TEXT NOT NULL",
    shard: "TEXT",
    wake: "BIGINT",
    expires: "BIGINT",
    value: "TEXT",
    calls: "TEXT"
  },
  events: {
    key: `${keyType} NOT NULL`,
    position: "BIGINT NOT NULL",
    value: "TEXT NOT NULL"
  },
  receipts: {
    key: `${keyType} NOT NULL`,
    id: `${keyType} NOT NULL`,
    expires: "BIGINT NOT NULL",
    value: "TEXT NOT NULL"
  }
})

const primaryKeys = { entities: ["key"], events: ["key", "position"], receipts: ["key", "id"] }

const refuse = (cause: string) => Effect.fail(new EntityStoreError({ operation: "open", cause }))

const checkExisting = Effect.fnUntraced(function*(sql: SqlClient, names: Names, dialect: Dialect) {
  const columns = columnsOf(dialect)
  for (const table of ["entities", "events", "receipts"] as const) {
    const expected = { table: names[table].value, columns: columns[table], key: primaryKeys[table] }
    const problem = yield* SqlColumns.findProblem(sql, expected, dialect.peek)
    if (problem !== undefined) return yield* refuse(problem)
  }
})

const createMissing = (sql: SqlClient, names: Names, dialect: Dialect) => {
  const { entities, events, receipts } = names
  const columns = columnsOf(dialect)
  const failIfMissing = dialect.peek(sql`SELECT 1 FROM ${entities}, ${events}, ${receipts} LIMIT 0`)
  const createAll = dialect.create([
    sql`CREATE TABLE IF NOT EXISTS ${entities} (${SqlColumns.define(sql, columns.entities)})`,
    sql`CREATE TABLE IF NOT EXISTS ${events} (${SqlColumns.define(sql, columns.events)}, PRIMARY KEY (key, position))`,
    sql`CREATE TABLE IF NOT EXISTS ${receipts} (${SqlColumns.define(sql, columns.receipts)}, PRIMARY KEY (key, id))`,
    sql`CREATE INDEX IF NOT EXISTS ${names.byWake} ON ${entities} (wake, key) WHERE wake IS NOT NULL`,
    sql`CREATE INDEX IF NOT EXISTS ${names.byExpiry} ON ${entities} (expires) WHERE expires IS NOT NULL`,
    sql`CREATE INDEX IF NOT EXISTS ${names.receiptsByExpiry} ON ${receipts} (expires)`
  ])
  // If the creation fails, check again whether the tables exist. In PostgreSQL, all but one of several concurrent
  // creations fail.
  const createOrFind = Effect.catch(createAll, (creationError) => Effect.mapError(failIfMissing, () => creationError))
  return Effect.catch(failIfMissing, () => createOrFind)
}

/**
 * Checks the format version of the tables, and fails if this release cannot read the rows. If this release writes a
 * newer version than the tables have, it raises their version. Releases that cannot read the new rows then no
 * longer start.
 *
 * The version is stored as a row in the table of receipts. This row never expires, and its key is empty, so it belongs
 * to no entity. A separate table would need further privileges, and could be missing from a backup. Every release looks
 * for this row, so it must never move.
 */
const ensureFormat = Effect.fnUntraced(
  function*(sql: SqlClient, names: Names, dialect: Dialect, format: FormatVersion) {
    const { entities, receipts } = names
    const [row] = yield* dialect.peek(sql`SELECT value FROM ${receipts} WHERE key = '' AND id = 'format'`)
    const record = row === undefined ? undefined : String(row[0])
    const version = StoredRecords.readVersion(format, record, `the table ${entities.value}`)
    if (Result.isFailure(version)) return yield* refuse(version.failure)
    if (version.success >= format.written) return
    yield* dialect.change(sql`INSERT INTO ${receipts} (key, id, expires, value)
    VALUES ('', 'format', CAST(${Number.MAX_SAFE_INTEGER} AS BIGINT), ${String(format.written)})
    ON CONFLICT (key, id) DO UPDATE SET value = excluded.value
      WHERE CAST(${receipts}.value AS BIGINT) < CAST(excluded.value AS BIGINT)
    RETURNING key`)
  }
)

/**
 * Makes sure that the tables exist, and that this release can use them. If they exist, the database user needs no
 * privilege to create tables.
 */
export const ensure = Effect.fnUntraced(
  function*(sql: SqlClient, names: Names, dialect: Dialect, format: FormatVersion) {
    yield* checkExisting(sql, names, dialect)
    yield* createMissing(sql, names, dialect)
    yield* ensureFormat(sql, names, dialect, format)
  }
)
