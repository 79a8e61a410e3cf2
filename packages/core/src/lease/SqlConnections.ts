/** Runs single SQL statements outside the application's transactions, and without spans. */
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as RcRef from "effect/RcRef"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import type { SqlError } from "effect/sql/SqlError"
import { pause } from "../../../internal/pause.ts"
import * as PostgresPool from "./postgresPool.ts"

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

/** How long a connection to PostgreSQL has to answer, in milliseconds. A store may take 1.5 s with the default leases. */
const patience = 2000

/** After this wait for the kept connection, a statement also asks the pool for one, in milliseconds. */
const maxQueueTime = 50

/** Keeps one connection until it fails or hangs, so that leases do not expire while the application uses the whole pool. */
export const postgres = Effect.fnUntraced(function*(sql: SqlClient): Effect.fn.Return<Execute, never, Scope.Scope> {
  const connect = (yield* PostgresPool.isPool(sql)) ? (yield* PostgresPool.make(sql, patience)).connect : sql.reserve
  const kept = yield* RcRef.make({ acquire: connect, idleTimeToLive: Duration.infinity })
  const turn = yield* Semaphore.make(1)
  const own = Effect.map(Effect.andThen(turn.takeScoped(1), RcRef.get(kept)), (connection) => ({
    connection,
    drop: RcRef.invalidate(kept)
  }))
  const pooled = Effect.map(connect, (connection) => ({ connection, drop: Effect.void }))
  // a connection runs one statement at a time, so a queue would multiply the latency of a slow server
  const either = Effect.raceFirst(own, pooled.pipe(Effect.delay(maxQueueTime), Effect.catch(() => Effect.never)))
  // a small pool has no connection to spare, because Effect Cluster can keep one too
  const reserve = (yield* PostgresPool.statsOf(sql)).max > 2 ? either : pooled
  return Effect.fnUntraced(function*(statement, parameters) {
    const { connection, drop } = yield* reserve
    return yield* Effect.onError(connection.executeValuesUnprepared(statement, parameters), () => drop)
  }, Effect.scoped)
})
