/** Creates the tables of the SQL store. */
import * as Effect from "effect/Effect"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Dialect, Names } from "./dialect.ts"

/** Existing tables need no right to create tables. */
export const ensure = (sql: SqlClient, names: Names, { create, keyType, peek }: Dialect) => {
  const { entities, events, receipts } = names
  const check = peek(sql`SELECT 1 FROM ${entities}, ${events}, ${receipts} LIMIT 0`)
  const createAll = create([
    sql`CREATE TABLE IF NOT EXISTS ${entities} (
      key ${keyType} PRIMARY KEY,
      type TEXT NOT NULL,
      is_empty BOOLEAN NOT NULL,
      version BIGINT NOT NULL,
      owner TEXT NOT NULL,
      shard TEXT,
      wake BIGINT,
      expires BIGINT,
      value TEXT,
      calls TEXT
    )`,
    sql`CREATE TABLE IF NOT EXISTS ${events} (
      key ${keyType} NOT NULL,
      position BIGINT NOT NULL,
      value TEXT NOT NULL,
      PRIMARY KEY (key, position)
    )`,
    sql`CREATE TABLE IF NOT EXISTS ${receipts} (
      key ${keyType} NOT NULL,
      id ${keyType} NOT NULL,
      expires BIGINT NOT NULL,
      value TEXT NOT NULL,
      PRIMARY KEY (key, id)
    )`,
    sql`CREATE INDEX IF NOT EXISTS ${names.byWake} ON ${entities} (wake, key) WHERE wake IS NOT NULL`,
    sql`CREATE INDEX IF NOT EXISTS ${names.byExpiry} ON ${entities} (expires) WHERE expires IS NOT NULL`,
    sql`CREATE INDEX IF NOT EXISTS ${names.receiptsByExpiry} ON ${receipts} (expires)`
  ])
  // in PostgreSQL, all but one of several concurrent creations fail
  return Effect.catch(check, () => Effect.catch(createAll, (error) => Effect.mapError(check, () => error)))
}
