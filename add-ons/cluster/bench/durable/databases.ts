/** The databases of `pnpm add-ons bench durable`. Both flush each commit to the disk. */
import * as PgClient from "@effect/sql-pg/PgClient"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { Effect, FileSystem, Layer, Redacted } from "effect"
import { SqlClient } from "effect/sql"
import * as Postgres from "../../../tests/servers/postgres.ts"

export const kinds = ["postgres", "sqlite"] as const
export type Kind = typeof kinds[number]

/** Returns a function that creates an empty database, and returns its URL or its path. */
export const open = Effect.fnUntraced(function*(kind: Kind) {
  const server = kind === "postgres" ? yield* Postgres.startWithFsync : undefined
  const folder = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  return (name: string) => Effect.orDie(server?.create(name) ?? Effect.succeed(`${folder}/${name}.db`))
})

export type Create = Effect.Success<ReturnType<typeof open>>

export const layer = (database: string): Layer.Layer<SqlClient.SqlClient> =>
  database.startsWith("postgres:")
    ? Layer.orDie(PgClient.layer({ url: Redacted.make(database) }))
    : Layer.orDie(SqliteClient.layer({ filename: database }))

/** Asks the database whether it flushes each commit. */
export const hasFsync = SqlClient.SqlClient.use((sql) =>
  sql.onDialectOrElse({
    pg: () => sql`SELECT 1 WHERE current_setting('fsync') = 'on' AND current_setting('synchronous_commit') = 'on'`,
    orElse: () => sql`SELECT 1 FROM pragma_synchronous WHERE synchronous >= 2`
  })
).pipe(Effect.map((rows) => rows.length > 0))
