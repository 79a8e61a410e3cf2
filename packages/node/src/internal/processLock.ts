/** A lock that the operating system frees when its process ends. Node offers such locks only through SQLite. */
import * as Effect from "effect/Effect"

export interface Lock {
  readonly close: () => void
}

/**
 * Takes the lock at `path`. If the lock is held, blocks the whole process for at most `wait` milliseconds, and returns
 * `undefined` if it is still held then.
 */
export type TryLock = (path: string, wait?: number) => Lock | undefined

export const load = Effect.map(Effect.promise(() => import("node:sqlite")), (Sqlite): TryLock => (path, wait = 0) => {
  const database = new Sqlite.DatabaseSync(path)
  try {
    database.exec(`PRAGMA busy_timeout = ${wait}; PRAGMA journal_mode = MEMORY; BEGIN IMMEDIATE`)
    return database
  } catch (error) {
    database.close()
    if (String(error).includes("database is locked")) return undefined
    throw error
  }
})
