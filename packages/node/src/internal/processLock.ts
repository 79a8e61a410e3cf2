/** A lock that the operating system frees when its process ends. Node offers such locks only through SQLite. */
import * as Effect from "effect/Effect"
import type { DatabaseSync } from "node:sqlite"

const take = (database: DatabaseSync): DatabaseSync | undefined => {
  try {
    database.exec("PRAGMA busy_timeout = 0; PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE")
    return database
  } catch (error) {
    database.close()
    if (String(error).includes("database is locked")) return undefined
    throw error
  }
}

/** Returns whether the lock was free. In that case, the caller holds it until the scope closes. */
export const tryLock = Effect.fnUntraced(function*(path: string) {
  const Sqlite = yield* Effect.promise(() => import("node:sqlite"))
  const database = yield* Effect.acquireRelease(
    Effect.try(() => take(new Sqlite.DatabaseSync(path))),
    (database) => Effect.sync(() => database?.close())
  )
  return database !== undefined
})
