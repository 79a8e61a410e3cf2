/**
 * Detects a connection pooler that shares PostgreSQL's sessions between its clients, as PgBouncer does in transaction
 * mode.
 *
 * An advisory lock belongs to a session. Behind such a pooler, two runners can therefore hold the same lock.
 */
import * as Effect from "effect/Effect"
import * as Schedule from "effect/Schedule"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"

/**
 * An SQL expression that identifies the server that runs a statement, by its start time. A restart changes the value.
 */
export const server = "extract(epoch FROM pg_postmaster_start_time())::text"

/** An SQL expression that identifies the session of a statement: the server, a space, and the pid. */
export const backend = `${server} || ' ' || pg_backend_pid()`

export const problem =
  "the connections to PostgreSQL share their sessions, as in the transaction pooling of PgBouncer. " +
  "Two runners could hold the same advisory lock, and run the same entity"

export const remedy = "Connect to PostgreSQL directly, use session pooling, " +
  "or set shardLockDisableAdvisory in the shardingConfig of all runners"

/**
 * Number of rounds of the test. An idle pooler is detected in the first round, because it either gives both connections
 * the same session, or rotates through its sessions. A busy pooler picks sessions by chance, and the probability that
 * it passes all rounds is less than one in a million.
 */
const rounds = 6

const warnOfWait = Effect.logWarning(
  "this runner waits for two connections to PostgreSQL, to test whether they share a session. " +
    "Check the database, and the size of the application's pool and of its pooler"
).pipe(Effect.repeat(Schedule.spaced("1 minute")), Effect.delay("5 seconds"))

/**
 * Returns whether sessions are shared. It asks `first` and a second connection of the pool repeatedly for their
 * sessions. Each must always report the same session, and not that of the other. The test takes no lock, and changes no
 * setting.
 */
export const areShared = Effect.fnUntraced(function*(sql: SqlClient, first: Connection) {
  yield* Effect.forkScoped(warnOfWait)
  const second = yield* sql.reserve
  const owners = new Map<unknown, Connection>()
  for (let round = 0; round < rounds; round++) {
    for (const connection of [first, first, second, second]) {
      // Do not prepare the statement, because a prepared statement would stay in the session.
      const found = (yield* connection.executeValuesUnprepared(`SELECT ${backend}`, []))[0]![0]
      if (!owners.has(found) && ![...owners.values()].includes(connection)) owners.set(found, connection)
      if (owners.get(found) !== connection) return true
    }
  }
  return false
}, Effect.scoped)
