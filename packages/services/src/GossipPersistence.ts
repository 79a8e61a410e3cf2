/**
 * Effect's `Persistence` for a cluster: persisted caches and requests share their results between nodes. Other nodes
 * see a result a few milliseconds later, so two nodes can compute the same result. Of two concurrent writes, the later
 * one wins. `clear` removes only the keys that this node knows. Every node keeps all values in memory: at most 256 KiB
 * for a value, 1 KiB for a key, and 256 MiB in total. A value can expire up to 10 ms late.
 *
 * **Details**
 *
 * The values survive as long as one node runs. Provide a `ReplicaStore` to keep them on disk.
 *
 * @since 0.1.0
 */
import type * as Gossip from "@effect-gossip/core/Gossip"
import type { GossipError } from "@effect-gossip/core/GossipError"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Persistence from "effect/persistence/Persistence"
import * as Schema from "effect/Schema"
import { timeToLiveOf } from "./internal/timeToLive.ts"

class Values extends ReplicatedMap.Service<Values>()("@effect-gossip/services/Persistence", {
  key: Schema.Struct({ storeId: Schema.String, key: Schema.String }),
  value: Schema.fromJsonString(Schema.ObjectKeyword)
}) {}

const refail = Effect.mapError((cause: GossipError) =>
  new Persistence.PersistenceError({ message: cause.message, cause })
)

const makeStore = (values: Values["Service"], storeId: string): Persistence.BackingPersistenceStore => {
  const get = (key: string) => refail(Effect.map(values.get({ storeId, key }), Option.getOrUndefined))
  const remove = (key: string) => refail(Effect.asVoid(values.delete({ storeId, key })))
  const set = (key: string, value: object, ttl: Duration.Duration | undefined) =>
    ttl !== undefined && Duration.toMillis(ttl) <= 0
      ? remove(key)
      : refail(Effect.asVoid(values.set({ storeId, key }, value, { timeToLive: ttl && timeToLiveOf(ttl) })))
  return {
    get,
    getMany: (keys) => Effect.forEach(keys, get),
    set,
    setMany: (entries) => Effect.forEach(entries, (entry) => set(...entry), { discard: true }),
    remove,
    clear: Effect.gen(function*() {
      for (const [id] of (yield* refail(values.entries)).filter(ReplicatedMap.isReadable)) {
        if (id.storeId === storeId) yield* remove(id.key)
      }
    })
  }
}

/**
 * Use this layer in place of `Persistence.layerMemory` or `Persistence.layerRedis`, or of their backing layers.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<
  Persistence.Persistence | Persistence.BackingPersistence,
  GossipError,
  Gossip.Services
> = Persistence.layer.pipe(
  Layer.provideMerge(Layer.effect(
    Persistence.BackingPersistence,
    Effect.map(Values, (values) => ({ make: (storeId) => Effect.succeed(makeStore(values, storeId)) }))
  )),
  Layer.provide(Values.layer)
)
