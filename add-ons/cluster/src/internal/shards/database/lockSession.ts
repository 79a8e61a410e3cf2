/**
 * A **lock session** is the PostgreSQL session that holds the advisory locks of a runner.
 *
 * The session fails at its first error, when the database has not answered for `lockTimeout`, or when Effect's storage
 * gives up the connection. A failed session runs no further statement, but keeps its locks until its scope closes.
 * Otherwise another runner could take a shard while its entities still run here. `lockSessions.ts` closes the scope.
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
 * A statement that frees the locks, and resets the idle timeout. `$1` is the server of the lock session, and `$2` its
 * pid. If a connection pooler sends the statement to another session, the statement does nothing and returns no row.
 */
const reset = `SELECT pg_advisory_unlock_all()::text,
    (SELECT set_config(name, reset_val, false) FROM pg_settings WHERE name = 'idle_session_timeout')
  WHERE ${SharedSessions.server} = $1 AND pg_backend_pid() = $2::int`

/**
 * A statement that ends the lock session from another session. It is needed if a connection pooler has moved
 * this runner's connection to another session. The runner can then no longer free its locks, and the pooler's other
 * clients could keep the lock session open forever. The parameters are those of `reset`.
 */
const terminate = `SELECT pg_terminate_backend($2::int) WHERE ${SharedSessions.server} = $1
    AND EXISTS (SELECT FROM pg_locks WHERE pid = $2::int AND locktype = 'advisory')`

/** The shards whose entities may run under the locks of a session. */
export class ShardsInUse {
  readonly #shards = new Set<string>()
  readonly #empty = Latch.makeUnsafe(true)
  readonly awaitEmpty = this.#empty.await

  get isEmpty(): boolean {
    return this.#shards.size === 0
  }

  add(shard: string): void {
    this.#shards.add(shard)
    this.#empty.closeUnsafe()
  }

  delete(shard: string): void {
    this.#shards.delete(shard)
    if (this.isEmpty) this.#empty.openUnsafe()
  }

  clear(): void {
    this.#shards.clear()
    this.#empty.openUnsafe()
  }
}

/** Wraps a connection of the pool. Closing the scope frees the locks. */
export const make = Effect.fnUntraced(function*(pooled: Connection, times: AdvisoryTimes, now: () => number) {
  const scope = yield* Effect.scope
  const failure = Deferred.makeUnsafe<never, SqlError>()
  /** Makes waiting and later statements fail with this reason. The returned effect itself succeeds. */
  const markFailed = (reason: string) => Effect.asVoid(Deferred.fail(failure, sessionError(reason)))
  /** The time at which the last answered statement was sent. */
  let aliveAt = now()
  /** Whether a statement was interrupted, which closes the connection. */
  let isInterrupted = false

  /** Fails the session at its deadline. An answer to another statement can move the deadline during the wait. */
  const failOnTimeout = (sentAt: number): Effect.Effect<never, SqlError> =>
    Effect.suspend(() => {
      const sessionDeadline = aliveAt + times.lockTimeout
      // Give each statement at least `checkInterval`. Otherwise, a statement that is sent after a long pause of this
      // process would time out before the database could answer.
      const statementDeadline = sentAt + times.checkInterval
      const left = Math.max(sessionDeadline, statementDeadline) - now()
      if (left > 0) return Effect.delay(failOnTimeout(sentAt), left)
      const reason = `the database has not answered for ${times.lockTimeout} ms`
      return Effect.andThen(markFailed(reason), Deferred.await(failure))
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

  const execute = (statement: string) => run(pooled.executeValuesUnprepared(statement, []))
  const readIdentity = Effect.map(execute(SharedSessions.selectIdentity), SharedSessions.readIdentity)
  const identity = yield* readIdentity
  const parameters = [identity.server, identity.pid]

  // Free the locks when the scope closes. No statement is needed if an earlier one was interrupted, because the SQL
  // client has then closed the connection, which frees the locks. The same happens if the `reset` statement times out.
  yield* Effect.addFinalizer(() =>
    isInterrupted ? Effect.void : pooled.executeValuesUnprepared(reset, parameters).pipe(
      Effect.tap((rows) => rows.length > 0 ? Effect.void : pooled.executeValuesUnprepared(terminate, parameters)),
      Effect.timeout(times.checkInterval),
      Effect.interruptible,
      Effect.ignore
    )
  )

  const shards = new ShardsInUse()
  const markFailedAsShared = markFailed(
    "a connection pooler has given the database session that holds the shard locks to another connection"
  )

  return {
    /** Runs a statement of the wrapped connection, unless the session has failed. */
    run,
    execute,
    identity,
    markFailed,
    markFailedAsShared,
    /** Waits until the session fails, and then fails with the same error. */
    failure: Deferred.await(failure),
    hasFailed: () => Deferred.isDoneUnsafe(failure),
    /** Fails if the connection no longer leads to this session. */
    verify: Effect.flatMap(
      readIdentity,
      (found) =>
        SharedSessions.isSameSession(found, identity)
          ? Effect.void
          : Effect.andThen(markFailedAsShared, Deferred.await(failure))
    ),
    shards,
    /** Waits until `shards` is empty, but no longer than PostgreSQL would keep the idle session open. */
    awaitUnused: Effect.suspend(() => Effect.timeoutOption(shards.awaitEmpty, aliveAt + times.sessionTimeout - now()))
  }
})

export type LockSession = Effect.Success<ReturnType<typeof make>>
