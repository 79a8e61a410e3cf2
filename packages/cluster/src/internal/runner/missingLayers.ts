/**
 * Warns if a runner calls a type of entity, but lacks its layer. The compiler cannot see this mistake, and Effect Cluster
 * lets the calls wait silently for up to two minutes.
 */
import * as EntityId from "effect/cluster/EntityId"
import { Sharding } from "effect/cluster/Sharding"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as FiberSet from "effect/FiberSet"
import * as Layer from "effect/Layer"

/** The layers of an application start in any order, so a call can come before the layer of its entity. */
const grace = "5 seconds"

export const layerSharding = Layer.effect(
  Sharding,
  Effect.gen(function*() {
    const sharding = yield* Sharding
    const { assignedShardGroups } = yield* ShardingConfig
    const fork = yield* FiberSet.makeRuntime()
    const hosted = new Set<string>()
    const checked = new Set<string>()

    const warnIfMissing = Effect.fnUntraced(function*(type: string) {
      yield* Effect.sleep(grace)
      if (hosted.has(type)) return
      yield* Effect.logWarning(
        `this runner has no layer for the entity ${type}, so calls to its shards wait, and then fail. ` +
          "Provide the result of toLayer, or set clientOnly if this process only calls entities"
      )
    })

    return Sharding.of({
      ...sharding,
      registerEntity: (entity, build, options) =>
        Effect.andThen(Effect.sync(() => hosted.add(entity.type)), sharding.registerEntity(entity, build, options)),
      makeClient: (entity) =>
        Effect.map(sharding.makeClient(entity), (clientOf) => (id) => {
          const isNew = !hosted.has(entity.type) && !checked.has(entity.type)
          if (isNew && assignedShardGroups.includes(entity.getShardGroup(EntityId.make(id)))) {
            checked.add(entity.type)
            fork(warnIfMissing(entity.type))
          }
          return clientOf(id)
        })
    })
  })
)
