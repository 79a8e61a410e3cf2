/**
 * Manages the PostgreSQL session that holds this runner's advisory locks, and replaces it when it fails.
 *
 * For example, a statement fails while the runner hosts shard 17. The next operation opens a new session. But the
 * failed session stays open until the entities of shard 17 have stopped. Closing it earlier would free the lock, and
 * another runner could start the same entities while they still run here.
 *
 * Each session gets a new `SqlRunnerStorage` of Effect, so that the error recovery of that storage is never used. That
 * recovery would free the locks at the first error or timeout. After one failed attempt to connect, it would also wait
 * for a third of `shardLockExpiration`.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import { Membership } from "@effect-gossip/core/Membership"
import { Readiness } from "@effect-gossip/core/Readiness"
import { Status } from "@effect-gossip/core/Status"
import * as Clock from "effect/Clock"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as SqlRunnerStorage from "effect/cluster/SqlRunnerStorage"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import type { SqlError } from "effect/sql/SqlError"
import * as LockSession from "./lockSession.ts"
import * as SharedSessions from "./sharedSessions.ts"
import type { AdvisoryTimes } from "./times.ts"

export interface Session extends LockSession.LockSession {
  readonly storage: RunnerStorage["Service"]
}

/** Minimum time between two attempts to open a session, in milliseconds. */
const reopenPause = 100

const sharedError = LockSession.sessionError(`${SharedSessions.problem}. ${SharedSessions.remedy}`)

/**
 * Lends the connection to Effect's storage until the scope closes. The storage closes that scope when one of its
 * operations times out or is interrupted, and a finalizer of the storage then tries to free all locks. The entities
 * still run at that moment, so the session fails instead of sending the statement.
 *
 * Each statement checks the scope, because a finalizer that is added here would run after the one of the storage.
 */
const lendToEffect = (pooled: Connection, { markFailed, run }: LockSession.LockSession) =>
  Effect.map(Effect.scope, (loan): Connection => {
    const runOnLoan = <A>(statement: Effect.Effect<A, SqlError>) =>
      Effect.gen(function*() {
        const hasStorageGivenUp = loan.state._tag === "Closed"
        if (hasStorageGivenUp) yield* markFailed("an operation on the locks has timed out or was interrupted")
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

/** Returns a client whose method `reserve` is replaced. */
const withReserve = (sql: SqlClient, reserve: SqlClient["reserve"]): SqlClient =>
  new Proxy(sql, {
    get: (target, key, client) => {
      if (key === "reserve") return reserve
      if (key === "withoutTransforms") return () => client
      return Reflect.get(target, key)
    }
  })

export const make = Effect.fnUntraced(function*(sql: SqlClient, times: AdvisoryTimes) {
  const clock = yield* Clock.Clock
  const now = () => monotonicMillis(clock)
  const scope = yield* Effect.scope
  const config = yield* ShardingConfig
  const { id: node } = yield* (yield* Membership).self
  const open = new Set<Session>()
  /** Whether the last test has found a connection pooler that shares sessions, which makes advisory locks unsafe. */
  let isShared = false

  const message = `This node hosts no entities, because ${SharedSessions.problem}.`
  yield* (yield* Status).addProblems(
    { kind: "SharedSessions", severity: "Error" },
    () => isShared ? [{ nodes: [node], message, remedy: `${SharedSessions.remedy}.` }] : []
  )

  // This condition of readiness is met from the start, so it needs no initial reason.
  const readiness = yield* Readiness
  const condition = yield* Effect.tap(readiness.add("shard locks", ""), ({ met }) => met)

  /**
   * Fails if a connection pooler shares sessions between its clients. The runner has tested this at its start, but the
   * pooler or its mode can change later.
   */
  const refuseIfShared = Effect.fnUntraced(function*(pooled: Connection) {
    const wasShared = isShared
    isShared = yield* SharedSessions.areShared(sql, pooled)
    condition.setUnsafe(isShared ? SharedSessions.problem : undefined)
    if (isShared && !wasShared) yield* Effect.logError(`${message} ${SharedSessions.remedy}.`)
    if (isShared) return yield* sharedError
  })

  const makeSession = Effect.fnUntraced(function*(pooled: Connection) {
    const locks = yield* LockSession.make(pooled, times, now)
    const services = yield* Layer.build(Layer.fresh(SqlRunnerStorage.layerStorage({}))).pipe(
      Effect.provideService(SqlClient, withReserve(sql, lendToEffect(pooled, locks))),
      Effect.provideService(ShardingConfig, config)
    )
    const session: Session = { ...locks, storage: Context.get(services, RunnerStorage) }
    open.add(session)
    yield* Effect.addFinalizer(() =>
      Effect.andThen(
        Effect.sync(() => open.delete(session)),
        session.markFailed("the database session that holds the shard locks has ended")
      )
    )
    return session
  })

  /** Opens a session. A background fiber closes it when it has failed and its entities have stopped. */
  const openSession = <E>(connect: Effect.Effect<Connection, E, Scope.Scope>) =>
    Effect.uninterruptibleMask(Effect.fnUntraced(function*(restore) {
      const sessionScope = yield* Scope.fork(scope)
      const close = Scope.close(sessionScope, Exit.void)
      const create = Scope.provide(Effect.flatMap(connect, makeSession), sessionScope)
      const session = yield* Effect.onError(restore(create), () => close)
      const closeAfterFailure = Effect.all([Effect.ignore(session.failure), session.awaitUnused, close])
      yield* Effect.forkIn(closeAfterFailure, scope)
      return session
    }))

  let latest = yield* openSession(sql.reserve)
  let triedAt: number | undefined
  const opening = yield* Semaphore.make(1)

  const replaceIfFailed = Effect.gen(function*() {
    if (!latest.hasFailed()) return latest
    const restOfPause = triedAt === undefined ? 0 : triedAt + reopenPause - now()
    yield* Effect.sleep(restOfPause)
    triedAt = now()
    latest = yield* openSession(Effect.timeout(Effect.tap(sql.reserve, refuseIfShared), times.sessionTimeout))
    return latest
  })

  return {
    now,
    /** Returns the latest session, or opens a new one if the latest has failed. */
    usable: Effect.suspend(() => latest.hasFailed() ? opening.withPermit(replaceIfFailed) : Effect.succeed(latest)),
    latest: () => latest,
    /** The latest session, and the failed ones that still have their locks. */
    open: open as ReadonlySet<Session>,
    /** Fails while a pooler shares the sessions. */
    assertUnshared: Effect.suspend(() => isShared ? Effect.fail(sharedError) : Effect.void)
  }
})
