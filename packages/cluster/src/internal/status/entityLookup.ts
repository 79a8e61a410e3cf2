/** Tells `effect-gossip where` the shard of an entity. Only the code of an entity type knows the group of an id. */
import { Status } from "@effect-gossip/core/node/Status"
import * as EntityId from "effect/cluster/EntityId"
import { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"

interface EntityType {
  readonly type: string
  getShardGroup(id: EntityId.EntityId): string
}

/** Records the types that this process hosts or calls. */
export const layer = Layer.effect(
  Sharding,
  Effect.gen(function*() {
    const sharding = yield* Sharding
    const known = new Map<string, EntityType>()
    const record = (entity: EntityType) => Effect.sync(() => known.set(entity.type, entity))

    const locate = (key: string) => {
      const types = [...known.keys()]
      // both a type and an id can contain a slash
      const [type] = types.filter((type) => key.startsWith(`${type}/`)).sort((a, b) => b.length - a.length)
      if (type === undefined) return { types }
      const entityId = EntityId.make(key.slice(type.length + 1))
      const { group, id } = sharding.getShardId(entityId, known.get(type)!.getShardGroup(entityId))
      return { type, group, shard: id }
    }
    // the function of the application may throw for an id that it does not expect
    yield* (yield* Status).addLookup(
      "entity",
      (key) => Effect.orElseSucceed(Effect.try(() => locate(key)), () => undefined)
    )

    return Sharding.of({
      ...sharding,
      registerEntity: (entity, build, options) =>
        Effect.andThen(record(entity), sharding.registerEntity(entity, build, options)),
      makeClient: (entity) => Effect.andThen(record(entity), sharding.makeClient(entity))
    })
  })
)
