/**
 * Effect's `RunnerStorage` for gossip nodes. The database or the lease that grants the locks decides who is a runner.
 *
 * **When to use**
 *
 * `GossipCluster.layer` already includes this storage. Use this module for runners that talk over sockets or HTTP:
 * `NodeClusterSocket.layer` with `storage: "byo"`, and `NodeClusterHttp.layer`.
 *
 * @stability unstable
 * @since 0.1.0
 */

import type * as Gossip from "@effect-gossip/core/Gossip"
import type { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import type { EndpointTaken, MemberRpcError } from "@effect-gossip/core/MemberRpc"
import type { OpenError } from "@effect-gossip/core/Replication"
import type { Lease } from "@effect-gossip/lease/Lease"
import type { RunnerStorage } from "effect/cluster/RunnerStorage"
import type { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Layer from "effect/Layer"
import type { SqlClient } from "effect/sql/SqlClient"
import * as SqlDatabase from "./internal/shards/database/sqlDatabase.ts"
import * as SqlRunners from "./internal/shards/database/sqlRunners.ts"
import * as LeaseStorage from "./internal/shards/leases/leaseStorage.ts"

/**
 * Keeps runners, locks and machine ids in the tables of Effect's `SqlRunnerStorage`.
 *
 * **Details**
 *
 * With PostgreSQL's advisory locks, a runner is removed within a second after its lock session has ended. With other
 * locks, it is removed after `shardLockExpiration`. A starting runner does not register while it knows none of the
 * registered runners as a member.
 *
 * The layer fails with `InvalidOption` if a client of PostgreSQL has only one connection. With advisory locks, it also
 * fails behind a pooler in transaction mode.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerSql: Layer.Layer<
  RunnerStorage,
  GossipError<InvalidOption>,
  SqlClient | ShardingConfig | Gossip.Services
> = Layer
  .provide(SqlRunners.layer({ isMixed: false }), SqlDatabase.layer())

/**
 * Like {@link layerSql}, but for a cluster in which some runners still use Effect's own `SqlRunnerStorage`. A starting
 * runner therefore registers even if it knows none of them.
 *
 * **When to use**
 *
 * Use this layer to migrate a running cluster to gossip, one runner at a time. Once all runners use gossip, switch to
 * {@link layerSql}.
 *
 * **Gotchas**
 *
 * Keep Effect's `shardLockRefreshInterval` (10 s), because Effect also uses it as a timeout for its message storage. The
 * shards of a frozen runner then move after 20 s.
 *
 * **Example** (A runner that keeps its own socket)
 *
 * ```ts import.meta.vitest check
 * import { GossipRunnerStorage } from "@effect-gossip/cluster"
 * import { Gossip } from "@effect-gossip/core"
 * import { NodeGossip } from "@effect-gossip/node"
 * import * as NodeClusterSocket from "@effect/platform-node/NodeClusterSocket"
 * import { Layer } from "effect"
 * import { type Sharding, ShardingConfig, SqlMessageStorage } from "effect/cluster"
 * import { Digest } from "effect/crypto"
 *
 * // add your own settings here, because both layers must get the same ones
 * const shardingConfig = { refreshAssignmentsInterval: "100 millis" } as const
 *
 * declare const Entities: Layer.Layer<never, never, Sharding.Sharding>
 *
 * const Main = Entities.pipe(
 *   // before: NodeClusterSocket.layer()
 *   Layer.provideMerge(NodeClusterSocket.layer({ storage: "byo", shardingConfig })),
 *   Layer.provideMerge(SqlMessageStorage.layer.pipe(Layer.provide(Digest.layerWebCrypto))),
 *   Layer.provide(GossipRunnerStorage.layerSqlMixed),
 *   Layer.provide(ShardingConfig.layerFromEnv(shardingConfig)),
 *   Gossip.provideNode(NodeGossip.layer({ cluster: "shop" }))
 * )
 * ```
 *
 * @category layers
 * @since 0.1.0
 */
export const layerSqlMixed: Layer.Layer<
  RunnerStorage,
  GossipError<InvalidOption>,
  SqlClient | ShardingConfig | Gossip.Services
> = Layer.provide(SqlRunners.layer({ isMixed: true }), SqlDatabase.layer())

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
export const layerLeases: Layer.Layer<
  RunnerStorage,
  OpenError | MemberRpcError<EndpointTaken>,
  Lease | ShardingConfig | Gossip.Services
> = LeaseStorage.layer
