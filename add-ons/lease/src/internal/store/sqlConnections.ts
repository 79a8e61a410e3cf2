/**
 * Lends a connection of the application's `SqlClient` to a store. Statements on it run outside the application's
 * transactions, and without spans.
 *
 * **When to use**
 *
 * Use it in a store that must keep working while the application is busy, as `SqlLeaseStore` does.
 */
import * as Clock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as RcRef from "effect/RcRef"
import * as References from "effect/References"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import type { SqlError } from "effect/sql/SqlError"
import * as PostgresPool from "./postgresPool.ts"

/** Runs statements on one connection. They must leave no transaction open. */
export type WithConnection = <A>(
  use: (connection: Connection) => Effect.Effect<A, SqlError>
) => Effect.Effect<A, SqlError>

/** The codes with which PostgreSQL says that it is overloaded, is starting or stopping, or is not the primary yet. */
const unavailable = /^(53...|57...|25006)$/

/** Tells a database that is unreachable or busy from a wrong setting, such as a password or a certificate. */
export const isOutage = ({ reason }: SqlError): boolean => {
  const { code = "", message = "" } = (reason.cause ?? {}) as { readonly code?: string; readonly message?: string }
  const isTlsProblem = /certificate|not support TLS/i.test(message)
  return unavailable.test(code) || (reason.isRetryable && !isTlsProblem)
}

/** Time that a statement waits for another writer of a SQLite file, in milliseconds. */
const busyTimeout = 5000

/** The longest pause between two attempts on a locked SQLite file, in milliseconds. */
const maxBusyDelay = 20

/**
 * Sleeps on the clock of the machine, as SQLite's own wait for a lock would. The other process releases its lock in real
 * time, whichever `Clock` this program uses.
 */
const sleepInRealTime = (millis: number) =>
  Effect.provideService(Effect.sleep(millis), Clock.Clock, Clock.Clock.defaultValue())

/** Changes a setting of a SQLite connection until the scope closes. */
const withPragma = Effect.fnUntraced(function*(connection: Connection, name: string, value: number) {
  const pragma = (text: string) => connection.executeValuesUnprepared(`PRAGMA ${text}`, [])
  const [row] = yield* pragma(name)
  const before = Number(row?.[0] ?? 0)
  if (before === value) return
  yield* Effect.acquireRelease(pragma(`${name} = ${value}`), () => Effect.ignore(pragma(`${name} = ${before}`)))
})

/** The value `FULL` of the setting `synchronous`. */
const syncEachCommit = 2

/**
 * Lends the client's SQLite connection. If another process writes, `use` fails at once, and runs again after a pause,
 * for up to 5 s. SQLite's own wait would block the event loop.
 *
 * With `fsync`, each commit reaches the disk, whatever the application's setting `synchronous` is. Default: false.
 */
export const sqlite = (sql: SqlClient, options?: { readonly fsync?: boolean }): WithConnection => {
  const attempt: WithConnection = Effect.fnUntraced(function*(use) {
    const connection = yield* sql.reserve
    yield* withPragma(connection, "busy_timeout", 0)
    if (options?.fsync === true) yield* withPragma(connection, "synchronous", syncEachCommit)
    // Do not yield to other fibers during `use`. Other processes would have to wait for the file's lock meanwhile.
    return yield* Effect.provideService(use(connection), References.PreventSchedulerYield, true)
  }, Effect.scoped)

  const retryWhileBusy = <A>(effect: Effect.Effect<A, SqlError>, waited: number): Effect.Effect<A, SqlError> =>
    Effect.catch(effect, (error) => {
      if (error.reason._tag !== "LockTimeoutError" || waited >= busyTimeout) return Effect.fail(error)
      const delay = Math.min(maxBusyDelay, waited + 1)
      return Effect.andThen(sleepInRealTime(delay), retryWhileBusy(effect, waited + delay))
    })
  return (use) => retryWhileBusy(attempt(use), 0)
}

/**
 * The timeout after which a connection to PostgreSQL counts as unresponsive, in milliseconds. It is longer than the
 * 1.5 s that a call of the store may take with the default lease duration.
 */
const probeTimeout = 2000

/** A statement that has waited this many milliseconds for the dedicated connection also asks the pool for one. */
const maxQueueTime = 50

/**
 * Retries a statement after a serialization failure. If the database uses a stricter isolation level than the default,
 * it rolls back a statement that conflicts with a concurrent one.
 */
const onConflict = { times: 10, while: (error: SqlError) => error.reason._tag === "SerializationError" }

/**
 * Lends PostgreSQL connections. After a failover, it closes the pool's idle connections to the former server. After a
 * serialization failure, `use` runs again at once, up to 10 times.
 *
 * - `dedicated` keeps one connection until it fails or hangs, so it also works while the application uses the whole
 *   pool. If the pool has no more than `spare` connections, it keeps none.
 * - `pooled` takes a connection from the pool for each use.
 */
export const postgres = Effect.fnUntraced(function*(
  sql: SqlClient,
  { spare }: { readonly spare: number }
): Effect.fn.Return<{ readonly dedicated: WithConnection; readonly pooled: WithConnection }, never, Scope.Scope> {
  const isPool = yield* PostgresPool.isPool(sql)
  const connect = isPool ? (yield* PostgresPool.make(sql, probeTimeout)).connect : sql.reserve
  const dedicated = yield* RcRef.make({ acquire: connect, idleTimeToLive: Duration.infinity })
  const mutex = yield* Semaphore.make(1)
  // `drop` runs after an error, so that the next statement gets a new connection.
  const takeDedicated = Effect.map(Effect.andThen(mutex.takeScoped(1), RcRef.get(dedicated)), (connection) => ({
    connection,
    drop: RcRef.invalidate(dedicated)
  }))
  const takePooled = Effect.map(connect, (connection) => ({ connection, drop: Effect.void }))
  // If the dedicated connection stays busy for `maxQueueTime`, also ask the pool, and use the connection that is free
  // first. A connection runs one statement at a time, so on a slow server each queued statement would wait for all
  // those before it.
  const takeEither = Effect.raceFirst(
    takeDedicated,
    takePooled.pipe(Effect.delay(maxQueueTime), Effect.catch(() => Effect.never))
  )
  const lend = (reserve: typeof takePooled): WithConnection => (use) =>
    Effect.scoped(Effect.flatMap(
      reserve,
      ({ connection, drop }) => use(connection).pipe(Effect.retry(onConflict), Effect.onError(() => drop))
    ))
  const canKeepOne = (yield* PostgresPool.statsOf(sql)).max > spare
  return { dedicated: lend(canKeepOne ? takeEither : takePooled), pooled: lend(takePooled) }
})
