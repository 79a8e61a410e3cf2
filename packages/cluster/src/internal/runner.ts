/** Effect Cluster on the services of a gossip node. `GossipCluster` and `ClusterTest` choose its storage. */
import type * as Gossip from "@effect-gossip/core/Gossip"
import * as Lease from "@effect-gossip/core/Lease"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import { Membership } from "@effect-gossip/core/Membership"
import type { MessageStorage } from "effect/cluster/MessageStorage"
import * as RunnerAddress from "effect/cluster/RunnerAddress"
import * as RunnerHealth from "effect/cluster/RunnerHealth"
import * as Runners from "effect/cluster/Runners"
import * as RunnerServer from "effect/cluster/RunnerServer"
import type { RunnerStorage } from "effect/cluster/RunnerStorage"
import * as ShardingConfig from "effect/cluster/ShardingConfig"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as RpcSerialization from "effect/rpc/RpcSerialization"
import * as ClusterStatus from "../ClusterStatus.ts"
import type { Options, WithoutDatabase } from "../GossipCluster.ts"
import * as GossipRunnerStorage from "../GossipRunnerStorage.ts"

/**
 * Overrides for Effect Cluster's default settings. With gossip, listing the runners needs no database query, so it can
 * be done more often.
 */
export const shardingDefaults = {
  refreshAssignmentsInterval: "100 millis",
  shardLockRefreshInterval: "1 second"
} as const satisfies Partial<ShardingConfig.ShardingConfig["Service"]>

const defaultLeaseDuration = "3 seconds"

const endpoint = "effect-cluster"

// the address of a runner is the name of its node
const addressOf = (member: string) => RunnerAddress.make(member, 0)

const clientProtocol = Layer.effect(
  Runners.RpcClientProtocol,
  Effect.gen(function*() {
    const serialization = yield* RpcSerialization.RpcSerialization
    const context = yield* Effect.context<Gossip.Services | RpcSerialization.RpcSerialization>()
    return {
      codecFor: serialization.codecFor,
      make: ({ host }) => Effect.provideContext(MemberRpc.makeClientProtocol(host, { endpoint }), context)
    }
  })
)

/** The Effect Cluster options for this node's runner. */
export const config = (options: Options) =>
  Layer.effect(
    ShardingConfig.ShardingConfig,
    Effect.gen(function*() {
      const { id } = yield* (yield* Membership).self
      const read = yield* Layer.build(ShardingConfig.layerFromEnv({
        ...shardingDefaults,
        ...options.storage === "none" && {
          shardLockExpiration: options.leaseDuration ?? defaultLeaseDuration,
          // a refresh only reads the clock of this node
          shardLockRefreshInterval: Duration.toMillis(options.leaseDuration ?? defaultLeaseDuration) / 10
        },
        ...options.shardingConfig
      }))
      return {
        ...Context.get(read, ShardingConfig.ShardingConfig),
        runnerAddress: Option.some(addressOf(id)),
        runnerListenAddress: Option.none()
      }
    })
  )

/** A runner whose locks come from this `RunnerStorage`. */
export const runner = <E, R>({ clientOnly = false }: Options, storage: Layer.Layer<RunnerStorage, E, R>) => {
  // this layer also provides a `RunnerStorage`, which observes the calls to the underlying storage
  const observed = Layer.provide(ClusterStatus.layer, storage)
  const sharding = clientOnly
    ? RunnerServer.layerClientOnly
    : RunnerServer.layerWithClients.pipe(
      Layer.provide(MemberRpc.layerServerProtocol({ endpoint })),
      // the list of runners contains only live members, so no further check is necessary
      Layer.provide(RunnerHealth.layerNoop)
    )
  return Layer.merge(
    sharding.pipe(
      Layer.provide(clientProtocol),
      Layer.provide(RpcSerialization.layerSchemaBinary())
    ),
    Layer.effect(ClusterStatus.ClusterStatus, ClusterStatus.ClusterStatus)
  ).pipe(Layer.provide(observed))
}

/** A runner whose shard locks are leases. */
export const layerLeases = <E, R>(options: WithoutDatabase, messages: Layer.Layer<MessageStorage, E, R>) =>
  runner(options, GossipRunnerStorage.layerLeases).pipe(
    Layer.provideMerge(messages),
    Layer.provideMerge(Lease.layer({
      voters: options.voters,
      duration: options.leaseDuration ?? defaultLeaseDuration
    })),
    Layer.provide(config(options))
  )
