/**
 * Effect's `RunnerStorage` on gossip: the members of the cluster are the runners, so a dead runner is removed within
 * seconds.
 *
 * **When to use**
 *
 * `GossipCluster.layer` already includes this storage. Use this module for runners that talk over sockets or HTTP:
 * `NodeClusterSocket.layer` with `storage: "byo"`, and `NodeClusterHttp.layer`.
 *
 * @since 0.1.0
 */
import type * as Gossip from "@effect-gossip/core/Gossip"
import type { GossipError } from "@effect-gossip/core/GossipError"
import type { Lease } from "@effect-gossip/core/Lease"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as SqlRunnerStorage from "effect/cluster/SqlRunnerStorage"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type { SqlClient } from "effect/sql/SqlClient"
import { endDeadSessions } from "./internal/deadSessions.ts"
import * as LeaseStorage from "./internal/leases/leaseStorage.ts"
import { RunnerInfo } from "./internal/runnerInfo.ts"
import * as Runners from "./internal/runnerStorage.ts"
import * as SqlLocks from "./internal/sqlLocks.ts"

const over = ({ isMixed }: { readonly isMixed: boolean }) =>
  Layer.effect(
    RunnerStorage,
    Effect.gen(function*() {
      const storage = yield* RunnerStorage
      const stored = isMixed ? yield* Effect.cachedWithTTL(storage.getRunners, storedTimeToLive) : undefined
      return yield* Runners.make(yield* SqlLocks.make(storage), stored)
    })
  ).pipe(Layer.provide([RunnerInfo.layer, Runners.Unhealthy.layer]))

/** Time between two queries for runners that do not use gossip yet. */
const storedTimeToLive = "3 seconds"

/**
 * Takes the runners from the membership, and the locks and machine ids from the `RunnerStorage` in the context.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerOver: Layer.Layer<RunnerStorage, GossipError, RunnerStorage | ShardingConfig | Gossip.Services> =
  over({
    isMixed: false
  })

/**
 * Timeout for SQL statements on locks. It is generous, because a timeout ends the database session and releases its
 * locks.
 */
const statementTimeout = "10 seconds"

const sql = (options: { readonly isMixed: boolean }) =>
  over(options).pipe(
    Layer.provide(
      Layer.orDie(SqlRunnerStorage.layer).pipe(
        Layer.provide(Layer.effect(
          ShardingConfig,
          Effect.map(ShardingConfig, (config) => ({ ...config, shardLockRefreshInterval: statementTimeout }))
        ))
      )
    ),
    Layer.merge(Layer.effectDiscard(endDeadSessions).pipe(Layer.provide(RunnerInfo.layer)))
  )

/**
 * Takes the runners from the membership, and keeps locks and machine ids in SQL, in the tables of Effect's
 * `SqlRunnerStorage`.
 *
 * **Details**
 *
 * PostgreSQL ends the sessions of runners that the cluster has declared dead, if each node sets the `applicationName`
 * of its `PgClient` to `GossipCluster.applicationName(name)`. Otherwise the shards of a frozen host move only after
 * `shardLockExpiration`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerSql: Layer.Layer<RunnerStorage, GossipError, SqlClient | ShardingConfig | Gossip.Services> = sql({
  isMixed: false
})

/**
 * Like {@link layerSql}, but for a cluster in which some runners still use Effect's own `SqlRunnerStorage`.
 *
 * **When to use**
 *
 * Use this layer to migrate a running cluster to gossip, one runner at a time. Once all runners use gossip, switch to
 * {@link layerSql}.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerSqlMixed: Layer.Layer<RunnerStorage, GossipError, SqlClient | ShardingConfig | Gossip.Services> = sql(
  {
    isMixed: true
  }
)

/**
 * Keeps locks and machine ids as leases. A process is a runner while it holds the lease on its machine id.
 *
 * **Details**
 *
 * Set `shardLockExpiration` in the `ShardingConfig` to the `duration` of the leases.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerLeases: Layer.Layer<RunnerStorage, GossipError, Lease | ShardingConfig | Gossip.Services> =
  LeaseStorage.layer
