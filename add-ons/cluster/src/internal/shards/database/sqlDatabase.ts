/**
 * Checks the application's `SqlClient` before the first lock or migration, and chooses the kind of locks. It also
 * provides the message storage that uses this client.
 *
 * On a PostgreSQL server, shard locks are advisory locks, which end with their database session. In other databases, or
 * with `shardLockDisableAdvisory`, they are rows that expire.
 */
import { InvalidOption } from "@effect-gossip/core/Gossip"
import { PostgresFailover } from "@effect-gossip/lease/internal"
import * as MessageStorage from "effect/cluster/MessageStorage"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Snowflake from "effect/cluster/Snowflake"
import * as SqlMessageStorage from "effect/cluster/SqlMessageStorage"
import * as Context from "effect/Context"
import * as Digest from "effect/crypto/Digest"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import { SqlClient } from "effect/sql/SqlClient"
import { isSqlError } from "effect/sql/SqlError"
import { fail } from "../../invalidOption.ts"
import { lockTimes } from "../../locks.ts"
import * as SharedSessions from "./sharedSessions.ts"
import * as Times from "./times.ts"

export class SqlDatabase extends Context.Service<SqlDatabase, {
  /** The client for locks and messages. */
  readonly sql: SqlClient
  /** Present if the locks are advisory locks of PostgreSQL. */
  readonly advisory?: Times.AdvisoryTimes
}>()("@effect-gossip/cluster/internal/shards/database/sqlDatabase") {}

/** How long a runner keeps using its advisory locks without an answer of the database, in milliseconds. */
const defaultLockTimeout = 7000
const minLockTimeout = 1000

const lockTimeoutOf = (input: Duration.Input | undefined, config: ShardingConfig["Service"]) => {
  if (input === undefined) return Effect.succeed(defaultLockTimeout)
  const millis = Option.match(Duration.fromInput(input), { onNone: () => NaN, onSome: Duration.toMillis })
  // Allow at most a third of `shardLockExpiration`, because Effect ends the lock session if a statement takes longer
  // than that.
  const max = Math.floor(lockTimes(config).expiration / 3)
  if (millis >= minLockTimeout && millis <= max) return Effect.succeed(millis)
  const problem = `got ${millis} ms, expected from ${minLockTimeout} ms to a third of shardLockExpiration (${max} ms)`
  return fail(new InvalidOption({ option: "lockTimeout", problem }))
}

const refuse = (problem: string) => fail(new InvalidOption({ option: "storage", problem }))

const make = Effect.fnUntraced(function*(lockTimeout: Duration.Input | undefined) {
  // Check for the client at run time, because Node runs TypeScript without a type check.
  const providedClient = yield* Effect.serviceOption(SqlClient)
  if (Option.isNone(providedClient)) {
    return yield* refuse(
      "sql needs a SqlClient, which GOSSIP_DATABASE_URL does not provide. Provide a layer such as PgClient.layer, "
        + "or set storage to leases"
    )
  }
  const client: SqlClient & { readonly poolStats?: Effect.Effect<{ readonly max: number }> } = yield* SqlClient
  const config = yield* ShardingConfig
  const advisory = Times.advisoryLocks(config, yield* lockTimeoutOf(lockTimeout, config))
  const isPostgresServer = client.onDialectOrElse({ pg: () => client.driver !== "pglite", orElse: () => false })
  if (!isPostgresServer) return { sql: client }
  const pool = client.poolStats === undefined ? undefined : yield* client.poolStats
  if (pool !== undefined && pool.max < 2) {
    return yield* refuse(
      "the SqlClient has only one connection, and the shard locks keep it. Use a pool with maxConnections of 2 or more"
    )
  }
  const sql = yield* PostgresFailover.make(client, { probeTimeout: advisory.checkInterval })
  if (config.shardLockDisableAdvisory) return { sql }
  // Advisory locks are unsafe behind a connection pooler that shares sessions between its clients.
  const testSessions = Effect.flatMap(sql.reserve, (first) => SharedSessions.areShared(sql, first))
  // An unreachable database is a defect here, as it is in Effect's own storages.
  const areSessionsShared = yield* Effect.orDie(Effect.scoped(testSessions))
  if (areSessionsShared) {
    return yield* refuse(`${SharedSessions.problem}. ${SharedSessions.remedy}`)
  }
  return { sql, advisory }
})

export const layer = (lockTimeout?: Duration.Input) => Layer.effect(SqlDatabase, make(lockTimeout))

const makeMessages = Effect.gen(function*() {
  const application = yield* SqlClient
  const encoded = yield* Effect.provideService(SqlMessageStorage.makeEncoded(), SqlClient, (yield* SqlDatabase).sql)
  return yield* MessageStorage.makeEncoded({
    ...encoded,
    // Use the application's client, because handlers run in this transaction, and can start nested ones with that
    // client.
    withTransaction: (effect) => Effect.catchIf(application.withTransaction(effect), isSqlError, Effect.die)
  })
})

/** Effect's `SqlMessageStorage`, on the client of `SqlDatabase`, a client that survives a failover of PostgreSQL. */
export const layerMessages = Layer.effect(MessageStorage.MessageStorage, makeMessages).pipe(
  Layer.provide([Snowflake.layerGenerator, Digest.layerWebCrypto])
)
