/** Tells durable entities about the runner that hosts them, and about the names of its shards. */
import { Membership } from "@effect-gossip/core/Membership"
import { Status } from "@effect-gossip/core/Status"
import { NodeDatabase } from "@effect-gossip/lease/internal"
import { make as makeShardId, type ShardId } from "effect/cluster/ShardId"
import type { Sharding } from "effect/cluster/Sharding"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"

/** Lists all shards of the given groups. */
export const shardsOf = (groups: ReadonlyArray<string>, shardsPerGroup: number): ReadonlyArray<ShardId> =>
  groups.flatMap((group) => Array.from({ length: shardsPerGroup }, (_, index) => makeShardId(group, index + 1)))

export interface LocalRunner {
  readonly id: string
  readonly status: Status["Service"]
  readonly databases: NodeDatabase
  /** The shards that this runner can host. */
  readonly hostableShards: ReadonlyArray<ShardId>
  readonly maxResidentEntities: number | "unbounded"
  readonly allShards: ReadonlyArray<ShardId>
  readonly shardsPerGroup: number
}

/**
 * Returns the name of a shard in the store, such as `default:17/300`. The name includes the number of shards in a
 * group, because a deploy can change that number.
 */
export const storedShard = (runner: LocalRunner | undefined, shard: ShardId): string =>
  `${shard}/${runner?.shardsPerGroup ?? 1}`

/**
 * Returns the stored names of the shards that this runner does not host. The poll for due timers excludes these shards,
 * instead of selecting the hosted ones. So it also finds rows that were written with another number of shards.
 */
export const otherShards = (runner: LocalRunner | undefined, hosted: ReadonlySet<string>): ReadonlyArray<string> =>
  runner?.allShards.filter((shard) => !hosted.has(String(shard))).map((shard) => storedShard(runner, shard)) ?? []

/** The runner of this process. It is `undefined` under Effect's test runners. */
export const CurrentRunner = Context.Reference<LocalRunner | undefined>("@effect-gossip/cluster/CurrentRunner", {
  defaultValue: () => undefined
})

export const layer = Layer.effect(
  CurrentRunner,
  Effect.gen(function*() {
    const { id } = yield* (yield* Membership).self
    const { assignedShardGroups, availableShardGroups, maxResidentEntities, shardsPerGroup } = yield* ShardingConfig
    return {
      id,
      maxResidentEntities,
      status: yield* Status,
      databases: yield* NodeDatabase,
      hostableShards: shardsOf(assignedShardGroups, shardsPerGroup),
      allShards: shardsOf(availableShardGroups, shardsPerGroup),
      shardsPerGroup
    }
  })
)

/** Whether this is the `Sharding` of `Entity.makeTestClient` or `EntityTest`, neither of which has shards. */
export const isTestClient = (sharding: Sharding["Service"]): boolean => !Object.hasOwn(sharding, "hasShardId")

/** Whether this process shuts down. It then gets no reply to a new call. */
export const isStopping = (sharding: Sharding["Service"]): Effect.Effect<boolean> =>
  isTestClient(sharding) ? Effect.succeed(false) : sharding.isShutdown
