/** Sends and receives wake-ups, which `../README.md` defines. */
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Entity from "effect/cluster/Entity"
import * as EntityId from "effect/cluster/EntityId"
import type { ShardId } from "effect/cluster/ShardId"
import type { Sharding } from "effect/cluster/Sharding"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import { CurrentActivation } from "../../entities/activation.ts"
import { receiverOf, Wake } from "../../messages/protocol.ts"
import { idOf } from "../../names.ts"

/**
 * When a shard moves, its running timers and tasks get this long to finish, and are then interrupted. All entities of the shard
 * are delayed by this wait.
 */
const gracePeriod = "2 seconds"

/**
 * Runs the due work of an entity. If this loads the entity, its handlers get the given context. Before each further
 * part of a backlog, it asks `mayGoOn`.
 */
type RunWork = (
  key: string,
  shard: ShardId,
  context: Context.Context<never>,
  mayGoOn: () => boolean
) => Effect.Effect<void, PersistenceError>

/**
 * Returns a function that wakes an entity, if this runner has its shard.
 *
 * A wake-up is sent as a call, so that it runs only under the shard's lock, and a move of the shard waits for running
 * work. The call does not go to the entity itself, but to a **receiver**: an entity of a separate type, of which each
 * shard has one. So a wake-up takes no room in a mailbox of the application, and Effect does not keep the woken entity
 * in memory for `maxIdleTime`.
 */
export const makeWake = Effect.fnUntraced(function*(
  sharding: Sharding["Service"],
  durable: Entity.Entity<string, Rpc.AnyWithProps>,
  runWork: RunWork
) {
  const group = RpcGroup.make(Wake).annotateMerge(durable.protocol.annotations)
  const entity = Entity.fromRpcGroup(receiverOf(durable.type), group)
  const handlers = Effect.gen(function*() {
    // The woken entities inherit this context. Remove two services, so that they cannot keep the receiver alive.
    const context = Context.omit(Entity.KeepAliveLatch, Entity.KeepAliveHandler)(yield* Effect.context<never>())
    const { shardId } = yield* Entity.CurrentAddress
    // This run of the receiver. It is absent without `GossipCluster`, and retires when its shard leaves this runner.
    const activation = yield* CurrentActivation
    // Tell the runner that an interrupted wake-up can safely be repeated.
    if (activation !== undefined) activation.isDurable = true
    const endOfGrace = Effect.andThen(activation?.awaitRetirement ?? Effect.never, Effect.sleep(gracePeriod))
    const mayGoOn = (): boolean => sharding.hasShardId(shardId) && activation?.isRetired() !== true
    return {
      [Wake._tag]: ({ payload }: Entity.Request<typeof Wake>) =>
        Effect.raceFirst(runWork(payload.key, shardId, context, mayGoOn), endOfGrace)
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
      // The receiver needs an id that belongs to this shard, and any such id will do. So it gets the id of the first
      // entity that is woken in the shard.
      const receiver = receivers.getOrInsertComputed(shard, () => clientOf(id))
      return receiver[Wake._tag]({ key })
    })
})
