/**
 * Compares the columns and the primary key of one of our SQL tables with those that this release expects. It reads only
 * the catalog entries of that table, which needs no special right.
 */
import * as Array from "effect/Array"
import * as Effect from "effect/Effect"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Fragment, Statement } from "effect/sql/Statement"

/** The definition of each column, which starts with its type. An example is `{ version: "BIGINT NOT NULL" }`. */
export type Columns = Readonly<Record<string, string>>

type Rows = ReadonlyArray<ReadonlyArray<unknown>>

/** Returns the list of columns for `CREATE TABLE`. */
export const define = (sql: SqlClient, columns: Columns): Fragment =>
  sql.literal(Object.entries(columns).map(([name, definition]) => `${name} ${definition}`).join(", "))

/**
 * Returns a query with one row for each column: its name, its type, whether it is `NOT NULL`, and whether it has a
 * default. The result is empty if the table does not exist.
 */
const queryColumns = (sql: SqlClient, table: string): Statement<unknown> =>
  sql.onDialectOrElse({
    // `to_regclass` follows the search path, as the statements of the stores do
    pg: () => sql`SELECT CAST(attname AS TEXT), format_type(atttypid, atttypmod),
        attnotnull, atthasdef OR attidentity <> ''
      FROM pg_attribute WHERE attrelid = to_regclass(quote_ident(${table})) AND attnum > 0 AND NOT attisdropped`,
    orElse: () => sql`SELECT name, type, "notnull", dflt_value IS NOT NULL FROM pragma_table_info(${table})`
  })

/**
 * Returns a query with one row for each column of each unique index: the index, and the name of the column. It leaves
 * out the indexes that `ON CONFLICT` cannot use, because they are partial, deferrable or invalid.
 */
const queryUniqueIndexes = (sql: SqlClient, table: string): Statement<unknown> =>
  sql.onDialectOrElse({
    pg: () => sql`SELECT CAST(indexrelid AS TEXT), CAST(attname AS TEXT)
      FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])
      WHERE indrelid = to_regclass(quote_ident(${table}))
        AND indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL`,
    orElse: () => sql`SELECT list.name, info.name
      FROM pragma_index_list(${table}) AS list, pragma_index_info(list.name) AS info
      WHERE list."unique" AND NOT list.partial`
  })

/** Returns whether one of the unique indexes has exactly the columns of `key`, in any order. */
const hasKey = (uniqueIndexes: Rows, key: ReadonlyArray<string>): boolean =>
  Object.values(Array.groupBy(uniqueIndexes, ([index]) => String(index))).some((rows) => {
    const columns = rows.map(([, column]) => column)
    return columns.length === key.length && key.every((column) => columns.includes(column))
  })

/** Describes each column that differs. An additional column is accepted if it is nullable or has a default. */
const compareColumns = (expected: Columns, found: Rows): ReadonlyArray<string> => {
  const differences: Array<string> = []
  const types = new Map(found.map(([name, type]) => [String(name), String(type).toUpperCase()]))
  for (const [name, definition] of Object.entries(expected)) {
    const type = types.get(name)
    const expectedType = definition.split(" ")[0]
    if (type === undefined) differences.push(`the column ${name} is missing`)
    else if (type !== expectedType) {
      differences.push(`the column ${name} has the type ${type} instead of ${expectedType}`)
    }
  }
  for (const [column, , isNotNull, hasDefault] of found) {
    if (!isNotNull) continue
    const name = String(column)
    const definition = expected[name]
    if (definition === undefined) {
      if (!hasDefault) differences.push(`the column ${name} is NOT NULL without a default`)
    } else if (!/NOT NULL|PRIMARY KEY/.test(definition)) {
      // Report the column even if it has a default, because the store writes NULL explicitly.
      differences.push(`the column ${name} does not allow NULL`)
    }
  }
  return differences
}

/**
 * Returns the reason why this release cannot use a table, if there is one. A missing table is accepted, because the
 * stores create it.
 *
 * @param run runs a query, and returns its rows
 */
export const findProblem = Effect.fnUntraced(function*<E>(
  sql: SqlClient,
  { columns, key, table }: { readonly table: string; readonly columns: Columns; readonly key: ReadonlyArray<string> },
  run: (statement: Statement<unknown>) => Effect.Effect<Rows, E>
) {
  const found = yield* run(queryColumns(sql, table))
  if (found.length === 0) return undefined
  const refusal = `this release of effect-gossip cannot use the table ${table}`

  const differences = compareColumns(columns, found)
  if (differences.length > 0) {
    return `${refusal}: ${differences.join(", and ")}. `
      + "If another release has changed the table, run that release, or restore a backup from before the upgrade. "
      + "Otherwise undo the change to the table"
  }

  const uniqueIndexes = yield* run(queryUniqueIndexes(sql, table))
  if (!hasKey(uniqueIndexes, key)) {
    const list = key.join(", ")
    const repair = sql.onDialectOrElse({
      pg: () => `drop any other primary key, and run: ALTER TABLE ${table} ADD PRIMARY KEY (${list})`,
      orElse: () => `and run: CREATE UNIQUE INDEX ${table}_key ON ${table} (${list})`
    })
    return `${refusal}: the primary key (${list}) is missing or deferrable, so two processes could insert the same row. `
      + `Stop the processes that use the table, remove rows with duplicate keys, ${repair}`
  }

  const unlogged = yield* sql.onDialectOrElse({
    pg: () => run(sql`SELECT 1 FROM pg_class WHERE oid = to_regclass(quote_ident(${table})) AND relpersistence = 'u'`),
    orElse: () => Effect.succeed<Rows>([])
  })
  if (unlogged.length === 0) return undefined
  return `${refusal}: the table is unlogged, so PostgreSQL empties it after a crash. Run: ALTER TABLE ${table} SET LOGGED`
})
