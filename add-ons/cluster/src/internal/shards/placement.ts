/**
 * Tells durable entities about the runner that hosts them, and sends wake-ups to that runner. A wake-up is an internal
 * call that makes an entity run its due timers.
 */
import { Membership } from "@effect-gossip/core/Membership"
import { Status } from "@effect-gossip/core/Status"
import { NodeDatabase } from "@effect-gossip/lease/internal"
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Entity from "effect/cluster/Entity"
import * as EntityId from "effect/cluster/EntityId"
import { make as makeShardId, type ShardId } from "effect/cluster/ShardId"
import type { Sharding } from "effect/cluster/Sharding"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import { CurrentActivation } from "../entities/activation.ts"
import { receiverOf, Wake } from "../messages/protocol.ts"
import { idOf } from "../names.ts"

/** Lists all shards of the given groups. */
export const shardsOf = (groups: ReadonlyArray<string>, shardsPerGroup: number): ReadonlyArray<ShardId> =>
  groups.flatMap((group) => Array.from({ length: shardsPerGroup }, (_, index) => makeShardId(group, index + 1)))

export interface Node {
  readonly id: string
  readonly status: Status["Service"]
  readonly databases: NodeDatabase
  /** The shards that this runner can host. */
  readonly shards: ReadonlyArray<ShardId>
  readonly maxResidentEntities: number | "unbounded"
  readonly allShards: ReadonlyArray<ShardId>
  readonly shardsPerGroup: number
}

/**
 * Returns the name of a shard in the store, such as `default:17/300`. The name includes the number of shards in a
 * group, because a deploy can change that number.
 */
export const storedShard = (node: Node | undefined, shard: ShardId): string => `${shard}/${node?.shardsPerGroup ?? 1}`

/**
 * Returns the stored names of the shards that this runner does not host. The poll for due timers excludes these shards,
 * instead of selecting the hosted ones. So it also finds rows that were written with another number of shards.
 */
export const otherShards = (node: Node | undefined, hosted: ReadonlySet<string>): ReadonlyArray<string> =>
  node?.allShards.filter((shard) => !hosted.has(String(shard))).map((shard) => storedShard(node, shard)) ?? []

/** The runner of this process. It is `undefined` under Effect's test runners. */
export const CurrentNode = Context.Reference<Node | undefined>("@effect-gossip/cluster/CurrentNode", {
  defaultValue: () => undefined
})

export const layerNode = Layer.effect(
  CurrentNode,
  Effect.gen(function*() {
    const { id } = yield* (yield* Membership).self
    const { assignedShardGroups, availableShardGroups, maxResidentEntities, shardsPerGroup } = yield* ShardingConfig
    return {
      id,
      maxResidentEntities,
      status: yield* Status,
      databases: yield* NodeDatabase,
      shards: shardsOf(assignedShardGroups, shardsPerGroup),
      allShards: shardsOf(availableShardGroups, shardsPerGroup),
      shardsPerGroup
    }
  })
)

/** Whether this is the `Sharding` of `Entity.makeTestClient` or `EntityTest`, neither of which has shards. */
export const isTestClient = (sharding: Sharding["Service"]): boolean => !Object.hasOwn(sharding, "hasShardId")

/**
 * When a shard moves, its running timers get this long to finish, and are then interrupted. All entities of the shard
 * are delayed by this wait.
 */
const timerGracePeriod = "2 seconds"

/** Runs the due timers of an entity. If this loads the entity, its handlers get the given context. */
type RunTimers = (key: string, shard: ShardId, context: Context.Context<never>) => Effect.Effect<void, PersistenceError>

/**
 * Returns a function that wakes an entity, if this runner has its shard.
 *
 * A wake-up is sent as a call, so that it runs only under the shard's lock, and a move of the shard waits for running
 * timers. The call does not go to the entity itself, but to a **receiver**: an entity of a separate type, of which each
 * shard has one. So a wake-up takes no room in a mailbox of the application, and Effect does not keep the woken entity
 * in memory for `maxIdleTime`.
 */
export const makeWake = Effect.fnUntraced(function*(
  sharding: Sharding["Service"],
  durable: Entity.Entity<string, Rpc.AnyWithProps>,
  runTimers: RunTimers
) {
  const group = RpcGroup.make(Wake).annotateMerge(durable.protocol.annotations)
  const entity = Entity.fromRpcGroup(receiverOf(durable.type), group)
  const handlers = Effect.gen(function*() {
    const context = Context.omit(Entity.KeepAliveLatch, Entity.KeepAliveHandler)(yield* Effect.context<never>())
    const { shardId } = yield* Entity.CurrentAddress
    const current = yield* CurrentActivation
    if (current !== undefined) current.isDurable = true
    const endOfGrace = Effect.andThen(current?.awaitRetirement ?? Effect.never, Effect.sleep(timerGracePeriod))
    return {
      [Wake._tag]: ({ payload }: Entity.Request<typeof Wake>) =>
        Effect.raceFirst(runTimers(payload.key, shardId, context), endOfGrace)
    }
  })
  // The cast is needed because the handler can also fail with `PersistenceError`. The receiver needs no limits, because
  // `wakeups.ts` limits the number of calls.
  yield* sharding.registerEntity(entity as unknown as Entity.Entity<string, never>, handlers, {
    concurrency: "unbounded",
    mailboxCapacity: "unbounded",
    disableFatalDefects: true
  })

  const clientOf = yield* sharding.makeClient(entity)
  const receivers = new Map<ShardId, ReturnType<typeof clientOf>>()
  return (key: string) =>
    Effect.suspend(() => {
      const id = EntityId.make(idOf(key))
      const shard = sharding.getShardId(id, entity.getShardGroup(id))
      if (!sharding.hasShardId(shard)) return Effect.void
      const receiver = receivers.get(shard) ?? clientOf(id)
      receivers.set(shard, receiver)
      return receiver[Wake._tag]({ key })
    })
})
