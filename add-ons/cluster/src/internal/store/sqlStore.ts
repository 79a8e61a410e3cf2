/** Opens the entity store in the database of a `SqlClient`. */
import type { FormatVersion } from "@effect-gossip/lease/internal"
import * as Effect from "effect/Effect"
import * as Predicate from "effect/Predicate"
import type { SqlClient } from "effect/sql/SqlClient"
import type { SqlError } from "effect/sql/SqlError"
import { EntityStoreError, type Operations } from "./contract.ts"
import { namesOf } from "./dialect.ts"
import { entityVersion } from "./entityVersion.ts"
import { make as makeOperations } from "./operations.ts"
import * as Postgres from "./postgres.ts"
import * as Sqlite from "./sqlite.ts"
import * as Tables from "./tables.ts"

/** Matches PostgreSQL's error codes for invalid data (22), exceeded limits (54), and errors from triggers (P0). */
const dataErrors = /^(22|54|P0)/

/** Whether the database has refused the data itself, so that another attempt with the same data would fail too. */
const isRejected = ({ reason: { _tag, cause } }: SqlError): boolean => {
  const violatesConstraint = _tag === "ConstraintError" || _tag === "UniqueViolation"
  const isDataError = Predicate.hasProperty(cause, "code") && dataErrors.test(String(cause.code))
  return violatesConstraint || isDataError
}

const toStoreError = (operation: EntityStoreError["operation"], error: SqlError) =>
  new EntityStoreError({ operation, cause: error.reason.cause ?? error, isRejected: isRejected(error) })

const attempt = <A>(operation: EntityStoreError["operation"], effect: Effect.Effect<A, SqlError>) =>
  Effect.mapError(effect, (error) => toStoreError(operation, error))

export const make = Effect.fnUntraced(
  function*(client: SqlClient, cluster: string, format: FormatVersion = entityVersion) {
    const sql = client.withoutTransforms()
    const names = namesOf(sql, cluster)
    const remedy = `use PostgreSQL or SQLite instead of ${client.driver}`
    const dialect = yield* sql.onDialectOrElse({
      pg: () => Postgres.make(sql, names),
      sqlite: () => Effect.succeed(Sqlite.make(sql, names)),
      orElse: () => Effect.fail(new EntityStoreError({ operation: "open", cause: remedy }))
    })
    yield* Effect.mapError(
      Tables.ensure(sql, names, dialect, format),
      (error) => error._tag === "SqlError" ? toStoreError("open", error) : error
    )
    const operations = makeOperations(sql, names, dialect)

    const store: Operations = {
      claim: (claims, owner) => attempt("claim", operations.claim(claims, owner)),
      write: (writes) => attempt("write", operations.write(writes)),
      receipts: (queries) => attempt("receipts", operations.receipts(queries)),
      events: (query) => attempt("events", operations.events(query)),
      due: (query) => attempt("due", operations.due(query)),
      list: (query) => attempt("list", operations.list(query)),
      collect: (limit) => attempt("collect", operations.collect(limit)),
      inspect: (key) => attempt("inspect", operations.inspect(key))
    }
    return store
  }
)
