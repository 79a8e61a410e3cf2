/**
 * Effect's `SqlRunnerStorage` for PostgreSQL, in which a runner is listed only while its lock session exists.
 *
 * Each runner holds an advisory lock on its machine id, in the session that has its shard locks. PostgreSQL frees these
 * locks when the process dies, or when the session is idle for too long. The next reader then deletes the runner's row.
 * No runner ends the session of another, and the application's connections are not changed.
 */
import { PersistenceError } from "effect/cluster/ClusterError"
import type { MachineId } from "effect/cluster/MachineId"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import * as ShardId from "effect/cluster/ShardId"
import * as SqlRunnerStorage from "effect/cluster/SqlRunnerStorage"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import * as PostgresUnlocks from "./postgresUnlocks.ts"

/** The first key of the runners' advisory locks: "gosp" in ASCII. All versions must use the same value. */
const namespace = 0x676f7370

/** Added to the JSON of a runner that has taken its lock. Rows of plain Effect runners lack it, and expire as usual. */
const marker = `'{"hasSessionLock": true}'::jsonb`

// the lock is shared, because a frozen predecessor with the same address may still hold it
const takeLock = (
  machineId: MachineId,
  sessionTimeout: number
) => `SELECT pg_advisory_lock_shared(${namespace}, ${machineId})::text,
    (SELECT set_config(name, '${sessionTimeout}', false) FROM pg_settings WHERE name = 'idle_session_timeout')`

const markRow = (machineId: MachineId) =>
  `UPDATE cluster_runners SET runner = (runner::jsonb || ${marker})::text WHERE machine_id = ${machineId}`

const deleteEnded = `DELETE FROM cluster_runners
  WHERE CASE WHEN runner::jsonb @> ${marker} THEN pg_try_advisory_xact_lock(${namespace}, machine_id) END`

/** No runner holds this shard, because shard numbers start at 1. */
const noShard = ShardId.make("default", 0)

interface Session {
  readonly connection: Connection
  /** Closes when Effect returns the connection to the pool. Effect then releases the locks and resets the timeout. */
  readonly scope: Scope.Scope
  /** The machine id whose lock this session holds. */
  claimed?: MachineId | undefined
}

/** Runs a statement, unless the connection is back in the pool. */
const execute = (session: Session | undefined, statement: string) =>
  Effect.suspend(() =>
    session === undefined || session.scope.state._tag === "Closed"
      ? Effect.succeed([])
      : session.connection.executeValuesUnprepared(statement, [])
  )

/** Returns a client that reports each connection that is reserved through it. */
const observeSessions = (sql: SqlClient, onSession: (session: Session) => void): SqlClient => {
  const reserve = Effect.tap(
    sql.reserve,
    (connection) => Effect.map(Effect.scope, (scope) => onSession({ connection, scope }))
  )
  return new Proxy(sql, {
    get: (target, key, client) =>
      key === "reserve" ? reserve : key === "withoutTransforms" ? () => client : Reflect.get(target, key)
  })
}

/** @param sessionTimeout the idle time after which PostgreSQL ends this runner's lock session, in milliseconds */
export const make = Effect.fnUntraced(function*(sessionTimeout: number) {
  const sql = (yield* SqlClient).withoutTransforms()
  let current: Session | undefined
  let registered: MachineId | undefined
  const storage = yield* Effect.provideService(
    SqlRunnerStorage.make({}),
    SqlClient,
    observeSessions(sql, (session) => current = session)
  )

  /** Takes this runner's lock, unless the current session has it. */
  const claim = Effect.gen(function*() {
    const [session, machineId] = [current, registered]
    if (session === undefined || machineId === undefined || session.claimed === machineId) return
    yield* execute(session, takeLock(machineId, sessionTimeout))
    yield* execute(session, markRow(machineId))
    session.claimed = machineId
  }).pipe(PersistenceError.refail)

  const forgetClaim = Effect.sync(() => {
    if (current !== undefined) current.claimed = undefined
  })

  const unlock = yield* PostgresUnlocks.make((statement) => Effect.timeout(execute(current, statement), sessionTimeout))

  const refresh: typeof storage.refresh = (address, shards) =>
    // without a shard, Effect would use the pool: the lock session would be idle, and would not be replaced if it ends
    Effect.tap(storage.refresh(address, [noShard, ...shards]), claim)

  return RunnerStorage.of({
    ...storage,
    refresh,
    getRunners: sql.unsafe(deleteEnded).pipe(
      // the list is still of use to a client that may not write
      Effect.ignore,
      Effect.withTracerEnabled(false),
      Effect.andThen(storage.getRunners)
    ),
    register: Effect.fnUntraced(function*(runner, isHealthy) {
      const machineId = registered = yield* storage.register(runner, isHealthy)
      yield* forgetClaim
      // if the session has ended, the next refresh takes the lock
      yield* Effect.ignore(claim)
      return machineId
    }),
    release: (address, shard) =>
      Effect.flatMap(unlock(shard), (isReleased) => isReleased ? Effect.void : storage.release(address, shard)),
    // Effect releases all locks of the session, this runner's own lock included
    releaseAll: (address) => storage.releaseAll(address).pipe(Effect.andThen(forgetClaim), Effect.andThen(claim))
  })
})
