/**
 * The operations of the entity store as SQL statements. `contract.ts` says what each operation must do, and defines the
 * fields. `dialect.ts` has the parts that differ between PostgreSQL and SQLite.
 *
 * There are three tables. `entities` has one row for each entity, `events` has their histories, and `receipts` has the
 * replies to calls with an idempotency key. A store batch (see `../durable/README.md`) is passed as one JSON parameter,
 * whatever its size.
 */
import * as Effect from "effect/Effect"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Fragment } from "effect/sql/Statement"
import type { Claim, DueQuery, ListQuery, Operations, Write } from "./contract.ts"
import type { Columns, Dialect, Names, Result } from "./dialect.ts"

const orNull = <A>(value: unknown, convert: (value: unknown) => A) => value === null ? null : convert(value)

const mapRows = <A>(result: Result, convert: (row: ReadonlyArray<unknown>) => A) =>
  Effect.map(result, (rows) => rows.map(convert))

export const make = (sql: SqlClient, { entities, events, receipts }: Names, dialect: Dialect) => {
  const { change, now, read, skipLocked } = dialect
  // Cast each number, because a driver may send it as a float, and the database would then not use an index on
  // integers.
  const integer = (value: number) => sql`CAST(${value} AS BIGINT)`

  /**
   * The condition "at most `time`". Its lower bound excludes no row. It only makes PostgreSQL choose the index even
   * before the table has statistics.
   */
  const upTo = (time: Fragment) => sql`BETWEEN ${integer(Number.MIN_SAFE_INTEGER)} AND ${time}`

  /**
   * Returns a function that turns objects with these fields into a table. For example, `{ key: "Room/a", id: "x" }` is
   * sent as `[["Room/a","x"]]`, and the subquery names the two values `key` and `id` again.
   */
  const batchOf = <C extends Columns>(columns: C) => {
    const names = Object.keys(columns)
    const list = names.map((name, index) => `CAST(item.value ->> ${index} AS ${columns[name]}) AS "${name}"`).join()
    return (rows: ReadonlyArray<{ readonly [Name in keyof C]: string | number | boolean | null }>): Fragment => {
      const json = JSON.stringify(rows.map((row) => names.map((name) => row[name])))
      // The `LIMIT` removes no row. It only tells the query planner the size of the batch.
      return sql`(SELECT ${sql.literal(list)} FROM ${dialect.elements(json)} AS item LIMIT ${integer(rows.length)})`
    }
  }

  const claimBatch = batchOf({ key: "TEXT", type: "TEXT", keepFor: "BIGINT" })
  const writeBatch = batchOf({
    key: "TEXT",
    owner: "TEXT",
    version: "BIGINT",
    value: "TEXT",
    calls: "TEXT",
    isEmpty: "BOOLEAN",
    expires: "BIGINT",
    shard: "TEXT",
    wake: "BIGINT"
  })
  const eventBatch = batchOf({ key: "TEXT", position: "BIGINT", value: "TEXT" })
  const trimBatch = batchOf({ key: "TEXT", trimmed: "BIGINT", trim: "BIGINT" })
  const receiptBatch = batchOf({ key: "TEXT", id: "TEXT", value: "TEXT", expires: "BIGINT" })
  const queryBatch = batchOf({ key: "TEXT", id: "TEXT" })

  /** Gives each row the new owner, and creates the missing rows. An empty row then stays for at least `keepFor`. */
  const claim = (claims: ReadonlyArray<Claim>, owner: string) =>
    mapRows(
      // SQLite needs a `WHERE` before `ON CONFLICT`
      change(sql`INSERT INTO ${entities} (key, type, is_empty, version, owner, expires)
        SELECT key, type, TRUE, 0, ${owner}, ${now} + "keepFor" FROM ${claimBatch(claims)} AS batch WHERE TRUE
        ON CONFLICT (key) DO UPDATE SET owner = excluded.owner, expires = CASE
          WHEN ${entities}.is_empty AND ${entities}.expires < excluded.expires THEN excluded.expires
          ELSE ${entities}.expires
        END
        RETURNING key, version, value, calls, ${now}`),
      ([key, version, value, calls, now]) => ({
        key: String(key),
        version: Number(version),
        value: orNull(value, String),
        calls: orNull(calls, String),
        now: Number(now)
      })
    )

  /**
   * Returns a function that builds the statements for the events and receipts of a batch, or `undefined` if none are
   * needed. That function takes a subquery that selects the keys of the accepted writes, so a refused write changes no
   * events or receipts.
   */
  const followUpsOf = (writes: ReadonlyArray<Write>) => {
    const added = writes.flatMap(({ events, key }) => events.map((event) => ({ key, ...event })))
    const trims = writes.filter(({ trim, trimmed }) => trim > trimmed)
    const replies = writes.flatMap(({ key, receipts }) => receipts.map((receipt) => ({ key, ...receipt })))
    if (added.length + trims.length + replies.length === 0) return undefined
    return (applied: Fragment) => {
      const ofApplied = (batch: Fragment) => sql`SELECT * FROM ${batch} AS batch WHERE key IN (${applied})`
      const statements = []
      if (added.length > 0) {
        statements.push(sql`INSERT INTO ${events} (key, position, value) ${ofApplied(eventBatch(added))}
          ON CONFLICT (key, position) DO UPDATE SET value = excluded.value`)
      }
      if (trims.length > 0) statements.push(dialect.deleteEvents(sql`(${ofApplied(trimBatch(trims))})`))
      if (replies.length > 0) {
        statements.push(sql`INSERT INTO ${receipts} (key, id, value, expires) ${ofApplied(receiptBatch(replies))}
          ON CONFLICT (key, id) DO UPDATE SET value = excluded.value, expires = excluded.expires`)
      }
      return statements
    }
  }

  const updateAll = (
    writes: ReadonlyArray<Write>
  ) => sql`UPDATE ${entities} SET version = batch.version, value = batch.value, calls = batch.calls,
        is_empty = batch."isEmpty", expires = batch.expires, shard = batch.shard, wake = batch.wake
      FROM ${dialect.lockInOrder(writeBatch(writes))} AS batch
      WHERE ${entities}.key = batch.key AND ${entities}.owner = batch.owner AND ${entities}.version <= batch.version
      RETURNING ${entities}.key`

  /**
   * A simpler statement for a batch of one write. PostgreSQL plans each statement anew, and for one row, planning the
   * statement of `updateAll` would cost more than the update.
   */
  const updateOne = (
    { calls, expires, isEmpty, key, owner, shard, value, version, wake }: Write
  ) => sql`UPDATE ${entities} SET version = ${integer(version)}, value = ${value}, calls = ${calls},
        is_empty = ${isEmpty ? sql`TRUE` : sql`FALSE`}, expires = ${integer(expires)}, shard = ${shard},
        wake = ${wake === null ? sql`NULL` : integer(wake)}
      WHERE key = ${key} AND owner = ${owner} AND version <= ${integer(version)}
      RETURNING key`

  const write = (writes: ReadonlyArray<Write>) => {
    const update = writes.length === 1 ? updateOne(writes[0]!) : updateAll(writes)
    return mapRows(change(update, followUpsOf(writes)), ([key]) => String(key))
  }

  const findReceipts = (queries: ReadonlyArray<{ readonly key: string; readonly id: string }>) =>
    mapRows(
      read(sql`SELECT found.key, found.id, found.value FROM ${queryBatch(queries)} AS batch
        CROSS JOIN ${receipts} AS found
        WHERE found.key = batch.key AND found.id = batch.id AND found.expires > ${now}`),
      ([key, id, value]) => ({ key: String(key), id: String(id), value: String(value) })
    )

  /**
   * Reads events until their total size reaches `maxLength`. Adding up the sizes is cheap, because both databases know
   * the size of a value without reading it.
   */
  const findEvents = (
    { after, key, limit, maxLength = Number.MAX_SAFE_INTEGER }: Parameters<Operations["events"]>[0]
  ) => {
    const later = sql`FROM ${events} WHERE key = ${key} AND position > ${integer(after)}`
    const sizes = sql`SELECT position, octet_length(value) AS size ${later} ORDER BY position LIMIT ${integer(limit)}`
    const starts = sql`SELECT position, SUM(size) OVER (ORDER BY position) - size AS start FROM (${sizes}) AS sizes`
    const last = sql`SELECT MAX(position) FROM (${starts}) AS starts WHERE start < ${integer(maxLength)}`
    return mapRows(
      read(sql`SELECT position, value ${later} AND position <= (${last}) ORDER BY position`),
      ([position, value]) => ({ position: Number(position), value: String(value) })
    )
  }

  const due = ({ after, except = [], limit, shards, types, until }: DueQuery) => {
    // Later pages do not use `upTo`. With its additional lower bound, SQLite would start each page at the first row.
    const times = after === undefined
      ? sql`wake ${upTo(integer(until))}`
      : sql`(wake, key) > (${integer(after.wake)}, ${after.key}) AND wake <= ${integer(until)}`
    const conditions = [times, sql`type IN ${sql.in(types)}`]
    if (shards !== undefined) conditions.push(sql`shard IN ${sql.in(shards)}`)
    if (except.length > 0) conditions.push(sql`shard NOT IN ${sql.in(except)}`)
    return mapRows(
      read(sql`SELECT key, wake FROM ${entities} WHERE ${sql.and(conditions)}
        ORDER BY wake, key LIMIT ${integer(limit)}`),
      ([key, wake]) => ({ key: String(key), wake: Number(wake) })
    )
  }

  /**
   * Selects the rows of a type by a range of the primary key. For example, the keys of `Room` lie between `Room/` and
   * `Room0`, because the character `0` follows the slash in ASCII.
   */
  const list = ({ after, limit, type }: ListQuery) => {
    const firstKey = `${type}/`
    const endKey = `${type}0`
    const lowerBound = after === undefined ? sql`key >= ${firstKey}` : sql`key > ${after}`
    return mapRows(
      read(sql`SELECT key, value FROM ${entities}
        WHERE ${lowerBound} AND key < ${endKey}
          AND NOT is_empty
        ORDER BY key LIMIT ${integer(limit)}`),
      ([key, value]) => ({ key: String(key), value: String(value) })
    )
  }

  const deleteHistories = (keys: Fragment) =>
    dialect.deleteEvents(
      sql`(SELECT key, 0 AS trimmed, ${integer(Number.MAX_SAFE_INTEGER)} AS trim FROM (${keys}) AS keys)`
    )

  /** Removes expired data in three steps: empty rows with their events, the `calls` of other rows, and receipts. */
  const collect = Effect.fnUntraced(function*(limit: number) {
    const expired = (count: number) =>
      sql`WHERE expires ${upTo(now)} ORDER BY expires LIMIT ${integer(count)} ${skipLocked}`
    const oldest = (count: number) => sql`(SELECT key, is_empty FROM ${entities} ${expired(count)}) AS oldest`
    const deleted = yield* change(
      sql`DELETE FROM ${entities} WHERE key IN (SELECT key FROM ${oldest(limit)} WHERE is_empty) RETURNING key`,
      (keys) => [deleteHistories(keys)]
    )
    const cleaned = yield* change(sql`UPDATE ${entities} SET calls = NULL, expires = NULL
      WHERE key IN (SELECT key FROM ${oldest(limit - deleted.length)} WHERE NOT is_empty) RETURNING key`)
    const deletedReceipts = yield* change(sql`DELETE FROM ${receipts}
      WHERE (key, id) IN (SELECT key, id FROM ${receipts} ${expired(limit)}) RETURNING key`)
    return Math.max(deleted.length + cleaned.length, deletedReceipts.length)
  })

  const inspect = (key: string) =>
    mapRows(
      dialect.peek(sql`SELECT version, octet_length(value), wake, is_empty FROM ${entities} WHERE key = ${key}`),
      ([version, size, wake, isEmpty]) => ({
        version: Number(version),
        size: Number(size),
        wake: orNull(wake, Number),
        isEmpty: Boolean(isEmpty)
      })
    ).pipe(Effect.map((rows) => rows[0]))

  return { claim, write, receipts: findReceipts, events: findEvents, due, list, collect, inspect }
}
