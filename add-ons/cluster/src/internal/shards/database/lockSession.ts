/**
 * A session of PostgreSQL that holds advisory locks.
 *
 * The session fails at its first error, when the database has not answered for `lockTimeout`, or when Effect's storage
 * gives up the connection. A failed session runs no further statement, but keeps its locks until its scope closes.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import type { Connection } from "effect/sql/SqlConnection"
import { ConnectionError, SqlError } from "effect/sql/SqlError"
import * as SharedSessions from "./sharedSessions.ts"
import type { AdvisoryTimes } from "./times.ts"

export const sessionError = (message: string) =>
  new SqlError({ reason: new ConnectionError({ cause: new Error(message), message }) })

/**
 * Returns a statement that frees the locks, and resets the idle timeout. `backend` identifies the lock session. If a
 * connection pooler sends the statement to another session, the statement does nothing and returns no row.
 */
const reset = (backend: string) => `SELECT pg_advisory_unlock_all()::text,
    (SELECT set_config(name, reset_val, false) FROM pg_settings WHERE name = 'idle_session_timeout')
  WHERE ${SharedSessions.backend} = '${backend}'`

/**
 * Returns a statement that ends the lock session from another session. It is needed if a connection pooler has moved
 * this runner's connection to another session. The runner can then no longer free its locks, and the pooler's other
 * clients could keep the lock session open forever.
 */
const terminate = (
  server: string,
  pid: string
) => `SELECT pg_terminate_backend(${pid}) WHERE ${SharedSessions.server} = '${server}'
    AND EXISTS (SELECT FROM pg_locks WHERE pid = ${pid} AND locktype = 'advisory')`

/** Wraps a connection of the pool. Closing the scope frees the locks. */
export const make = Effect.fnUntraced(function*(pooled: Connection, times: AdvisoryTimes, now: () => number) {
  const scope = yield* Effect.scope
  const failure = Deferred.makeUnsafe<never, SqlError>()
  const fail = (reason: string) => Effect.asVoid(Deferred.fail(failure, sessionError(reason)))
  /** The time at which the last answered statement was sent. */
  let aliveAt = now()
  let isInterrupted = false

  const failOnTimeout = (sentAt: number): Effect.Effect<never, SqlError> =>
    Effect.suspend(() => {
      const left = Math.max(aliveAt + times.lockTimeout, sentAt + times.checkInterval) - now()
      return left > 0
        ? Effect.delay(failOnTimeout(sentAt), left)
        : Effect.andThen(fail(`the database has not answered for ${times.lockTimeout} ms`), Deferred.await(failure))
    })

  // Run the statement in a separate fiber, because interrupting it would close the connection and free the locks.
  const run = Effect.fnUntraced(function*<A>(statement: Effect.Effect<A, SqlError>) {
    if (Deferred.isDoneUnsafe(failure)) return yield* Deferred.await(failure)
    const sentAt = now()
    const fiber = yield* statement.pipe(
      Effect.onInterrupt(() => Effect.sync(() => {
        isInterrupted = true
      })),
      Effect.forkIn(scope, { startImmediately: true })
    )
    const answer = yield* Effect.raceAllFirst([Fiber.join(fiber), Deferred.await(failure), failOnTimeout(sentAt)])
    aliveAt = Math.max(aliveAt, sentAt)
    return answer
  }, Effect.tapError((error) => Deferred.fail(failure, error)))

  /**
   * Lends the connection to Effect's storage until the scope closes. The storage closes that scope when one of its
   * operations times out or is interrupted, and a finalizer of the storage then tries to free all locks. The entities
   * still run at that moment, so the session fails instead of sending the statement.
   *
   * Each statement checks the scope, because a finalizer that is added here would run after the one of the storage.
   */
  const reserve = Effect.map(Effect.scope, (loan): Connection => {
    const runOnLoan = <A>(statement: Effect.Effect<A, SqlError>) =>
      Effect.gen(function*() {
        if (loan.state._tag === "Closed") yield* fail("an operation on the locks has timed out or was interrupted")
        return yield* run(statement)
      })
    return {
      execute: (...args) => runOnLoan(pooled.execute(...args)),
      executeRaw: (...args) => runOnLoan(pooled.executeRaw(...args)),
      executeValues: (...args) => runOnLoan(pooled.executeValues(...args)),
      executeValuesUnprepared: (...args) => runOnLoan(pooled.executeValuesUnprepared(...args)),
      executeUnprepared: (...args) => runOnLoan(pooled.executeUnprepared(...args)),
      executeStream: (...args) => pooled.executeStream(...args)
    }
  })
  const execute = (statement: string) => run(pooled.executeValuesUnprepared(statement, []))
  const readBackend = Effect.map(execute(`SELECT ${SharedSessions.backend}`), (rows) => String(rows[0]![0]))
  const backend = yield* readBackend
  const [server = "", pid = ""] = backend.split(" ")

  // Free the locks when the scope closes. No statement is needed if an earlier one was interrupted, because the SQL
  // client has then closed the connection, which frees the locks. The same happens if the `reset` statement times out.
  yield* Effect.addFinalizer(() =>
    isInterrupted ? Effect.void : pooled.executeValuesUnprepared(reset(backend), []).pipe(
      Effect.tap((rows) => rows.length > 0 ? Effect.void : pooled.executeValuesUnprepared(terminate(server, pid), [])),
      Effect.timeout(times.checkInterval),
      Effect.interruptible,
      Effect.ignore
    )
  )

  const shards = new Set<string>()
  const isUnused = Latch.makeUnsafe(true)
  const failAsShared = fail(
    "a connection pooler has given the database session that holds the shard locks to another connection"
  )

  return {
    reserve,
    execute,
    backend,
    server,
    pid,
    fail,
    failAsShared,
    /** Waits until the session fails, and then fails with the same error. */
    failure: Deferred.await(failure),
    hasFailed: () => Deferred.isDoneUnsafe(failure),
    /** Fails if the connection no longer leads to this session. */
    verify: Effect.flatMap(
      readBackend,
      (found) => found === backend ? Effect.void : Effect.andThen(failAsShared, Deferred.await(failure))
    ),
    /** The shards whose entities may run under the locks of this session. */
    shards: shards as ReadonlySet<string>,
    use: (shard: string) => {
      shards.add(shard)
      isUnused.closeUnsafe()
    },
    forget: (shard: string) => {
      if (shards.delete(shard) && shards.size === 0) isUnused.openUnsafe()
    },
    /** Waits until `shards` is empty, but no longer than PostgreSQL would keep the idle session open. */
    awaitUnused: Effect.suspend(() => Effect.timeoutOption(isUnused.await, aliveAt + times.sessionTimeout - now()))
  }
})

export type LockSession = Effect.Success<ReturnType<typeof make>>
