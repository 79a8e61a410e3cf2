/**
 * A `SqlClient` that finds the new primary after a failover of PostgreSQL. It uses the pool of the application's client.
 *
 * **When to use**
 *
 * Use it in a storage that must recover within seconds. `GossipCluster` uses it for its locks and messages.
 * `SqlLeaseStore` recovers in the same way.
 */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Reactivity from "effect/reactivity/Reactivity"
import type * as Scope from "effect/Scope"
import * as Semaphore from "effect/Semaphore"
import * as SqlClient from "effect/sql/SqlClient"
import type { Compiler } from "effect/sql/Statement"
import * as PostgresPool from "./postgresPool.ts"

/**
 * The number of connections in the pool that ordinary statements must leave free: one for the session that holds
 * database locks, one for a lease store, and one for the search for the primary.
 */
const spareConnections = 3

/**
 * Creates the client. It returns the given client if that is not a pool of PostgreSQL connections.
 *
 * **Details**
 *
 * - A statement that a read-only server refuses closes its connection. So does an interrupted statement.
 * - If a statement fails in this way, or takes longer than `probeTimeout` milliseconds, the client probes the idle
 *   connections of the pool. It closes those that lead to a read-only or a former server, or do not answer within
 *   `probeTimeout`.
 * - Once another server accepts writes, the statements that wait for the former server fail with a `ConnectionError`.
 *   They may have been committed. For the next 30 s, the client checks the server of each connection before it uses it.
 *
 * **Gotchas**
 *
 * The client does not transform names. Its statements join a transaction of the given client, but the given client must
 * not start a transaction inside one of this client.
 */
export const make: (
  client: SqlClient.SqlClient,
  options: { readonly probeTimeout: number }
) => Effect.Effect<SqlClient.SqlClient, never, Scope.Scope> = Effect.fnUntraced(function*(client, { probeTimeout }) {
  if (client.driver !== "pg") return client
  const isPool = yield* PostgresPool.isPool(client)
  if (!isPool) return client
  const sql = client.withoutTransforms()
  const pool = yield* PostgresPool.make(client, probeTimeout)
  const { max: poolSize } = yield* PostgresPool.statsOf(client)
  const permits = yield* Semaphore.make(Math.max(1, poolSize - spareConnections))
  // `SqlClient.make` needs a compiler of statements. This one passes the work to the application's client.
  const compiler: Compiler = {
    dialect: "pg",
    compile: (statement) => sql`${statement}`.compile(),
    get withoutTransform() {
      return compiler
    }
  }
  const failoverClient = yield* SqlClient.make({
    driver: client.driver,
    compiler,
    acquirer: Effect.andThen(permits.takeScoped(1), pool.connectCurrent),
    isTransaction: (connection) => pool.stateOf(connection) !== "Lost",
    transactionService: client.transactionService,
    spanAttributes: []
  }).pipe(Effect.provideServiceEffect(Reactivity.Reactivity, Reactivity.make))

  const { withTransaction } = failoverClient
  /** Whether the fiber is in a transaction that the application's client has started, and not this client. */
  const isInForeignTransaction = Effect.map(
    Effect.serviceOption(client.transactionService),
    Option.exists(([connection]) => pool.stateOf(connection) === undefined)
  )
  const overrides: Pick<SqlClient.SqlClient, "reserve" | "withTransaction"> = {
    reserve: pool.connectIdentified,
    withTransaction: (effect) =>
      Effect.flatMap(
        isInForeignTransaction,
        (isForeign) => isForeign ? client.withTransaction(effect) : withTransaction(effect)
      )
  }
  return Object.assign(failoverClient, overrides)
})
