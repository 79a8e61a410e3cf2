/** Runs single SQL statements outside the application's transactions, and without spans. */
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as RcRef from "effect/RcRef"
import type * as Scope from "effect/Scope"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import type { SqlError } from "effect/sql/SqlError"
import { pause } from "./pause.ts"

/** Returns each row as a list of values. */
export type Execute = Connection["executeValuesUnprepared"]

/** Time that a statement waits for another writer of a SQLite file, in milliseconds. */
const busyTimeout = 5000

/** The time between two attempts grows to this many milliseconds. */
const maxBusyDelay = 20

/** SQLite's own wait for a lock blocks the event loop. So each statement turns it off, and waits in its fiber. */
export const sqlite = (sql: SqlClient): Execute => {
  const attempt: Execute = Effect.fnUntraced(function*(statement, parameters) {
    const connection = yield* sql.reserve
    const pragma = (text: string) => connection.executeValuesUnprepared(`PRAGMA ${text}`, [])
    const before = Number((yield* pragma("busy_timeout"))[0]?.[0] ?? 0)
    yield* Effect.acquireRelease(pragma("busy_timeout = 0"), () => Effect.ignore(pragma(`busy_timeout = ${before}`)))
    return yield* connection.executeValuesUnprepared(statement, parameters)
  }, Effect.scoped)

  const whileBusy = <A>(effect: Effect.Effect<A, SqlError>, waited: number): Effect.Effect<A, SqlError> =>
    Effect.catch(effect, (error) => {
      if (error.reason._tag !== "LockTimeoutError" || waited >= busyTimeout) return Effect.fail(error)
      const delay = Math.min(maxBusyDelay, waited + 1)
      return Effect.andThen(pause(delay), whileBusy(effect, waited + delay))
    })
  return (statement, parameters) => whileBusy(attempt(statement, parameters), 0)
}

/** Returns the maximum number of connections. A driver without `poolStats`, such as PGlite, counts as one. */
const poolSize = (sql: SqlClient & { readonly poolStats?: Effect.Effect<{ readonly max: number }> }) =>
  sql.poolStats === undefined ? Effect.succeed(1) : Effect.map(sql.poolStats, ({ max }) => max)

/** Keeps one connection until it fails or hangs, so that leases do not expire while the application uses the whole pool. */
export const postgres = Effect.fnUntraced(function*(sql: SqlClient): Effect.fn.Return<Execute, never, Scope.Scope> {
  const kept = yield* RcRef.make({ acquire: sql.reserve, idleTimeToLive: Duration.infinity })
  // a small pool has no connection to spare, because Effect Cluster can keep one too
  const reserve = (yield* poolSize(sql)) > 2 ? RcRef.get(kept) : sql.reserve
  return Effect.fnUntraced(function*(statement, parameters) {
    const connection = yield* reserve
    // the own fiber lets the next statement get a new connection while the driver still cancels this one
    const fiber = yield* Effect.forkScoped(connection.executeValuesUnprepared(statement, parameters))
    return yield* Effect.onError(Fiber.join(fiber), () => RcRef.invalidate(kept))
  }, Effect.scoped)
})
