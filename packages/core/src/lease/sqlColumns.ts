/**
 * Compares the columns of one of our SQL tables with those that this release expects. It reads only the catalog entry
 * of that table, which needs no special right.
 */
import type { SqlClient } from "effect/sql/SqlClient"
import type { Fragment, Statement } from "effect/sql/Statement"

/** The definition of each column, which starts with its type. An example is `{ version: "BIGINT NOT NULL" }`. */
export type Columns = Readonly<Record<string, string>>

/** Returns the list of columns for `CREATE TABLE`. */
export const define = (sql: SqlClient, columns: Columns): Fragment =>
  sql.literal(Object.entries(columns).map(([name, definition]) => `${name} ${definition}`).join(", "))

/**
 * Returns a query with one row for each column: its name, its type, whether it is `NOT NULL`, and whether it has a
 * default. The result is empty if the table does not exist.
 */
export const query = (sql: SqlClient, table: string): Statement<unknown> =>
  sql.onDialectOrElse({
    // `to_regclass` follows the search path, as the statements of the stores do
    pg: () => sql`SELECT CAST(attname AS TEXT), format_type(atttypid, atttypmod),
        attnotnull, atthasdef OR attidentity <> ''
      FROM pg_attribute WHERE attrelid = to_regclass(quote_ident(${table})) AND attnum > 0 AND NOT attisdropped`,
    orElse: () => sql`SELECT name, type, "notnull", dflt_value IS NOT NULL FROM pragma_table_info(${table})`
  })

/**
 * Returns the reason why this release cannot use a table, if there is one. An additional column is accepted if it is
 * nullable or has a default. A missing table is accepted too, because the stores create it.
 *
 * @param found the result of {@link query}
 */
export const findProblem = (
  table: string,
  expected: Columns,
  found: ReadonlyArray<ReadonlyArray<unknown>>
): string | undefined => {
  if (found.length === 0) return undefined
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
  if (differences.length === 0) return undefined
  return `this release of effect-gossip cannot use the table ${table}: ${differences.join(", and ")}. `
    + "If another release has changed the table, run that release, or restore a backup from before the upgrade. "
    + "Otherwise undo the change to the table"
}
