/**
 * Effect's `KeyValueStore` for a cluster. Other nodes see a write a few milliseconds later. There is no
 * compare-and-set: if two nodes `modify` a key at the same time, one change is lost. `clear` removes only the keys that
 * this node knows. Every node keeps all values in memory: at most 256 KiB for a value, 1 KiB for a key, and 256 MiB in
 * total.
 *
 * **Details**
 *
 * The values survive as long as one node runs. Provide a `ReplicaStore` to keep them on disk. At a new node, reads
 * wait until it has the values of the cluster.
 *
 * @stability unstable
 * @since 0.1.0
 */
import type { LocalNode } from "@effect-gossip/core/node/LocalNode"
import * as ReplicatedMap from "@effect-gossip/core/replication/ReplicatedMap"
import type { OpenError, Replication } from "@effect-gossip/core/replication/Replication"
import * as Effect from "effect/Effect"
import * as Base64 from "effect/encoding/Base64"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as KeyValueStore from "effect/persistence/KeyValueStore"
import * as Schema from "effect/Schema"

class Values extends ReplicatedMap.Service<Values>()("@effect-gossip/services/KeyValueStore", {
  key: Schema.String,
  value: Schema.Union([Schema.String, Schema.Uint8Array])
}) {}

const mapToStoreError = (method: string, key?: string) =>
  Effect.mapError((cause: Error) =>
    new KeyValueStore.KeyValueStoreError({ method, ...key !== undefined && { key }, message: cause.message, cause })
  )

const make = Effect.gen(function*() {
  const values = yield* Values
  const encoder = new TextEncoder()
  const read = <A>(method: string, convert: (value: string | Uint8Array) => A) => (key: string) =>
    values.get(key).pipe(
      Effect.map((value) => Option.getOrUndefined(Option.map(value, convert))),
      mapToStoreError(method, key)
    )
  const remove = (key: string) => values.delete(key).pipe(Effect.asVoid, mapToStoreError("remove", key))
  const keys = Effect.map(values.entries, (entries) => entries.filter(ReplicatedMap.isReadable).map(([key]) => key))
    .pipe(mapToStoreError("keys"))

  return KeyValueStore.make({
    get: read("get", (value) => typeof value === "string" ? value : Base64.encode(value)),
    getUint8Array: read("getUint8Array", (value) => typeof value === "string" ? encoder.encode(value) : value),
    set: (key, value) => values.set(key, value).pipe(Effect.asVoid, mapToStoreError("set", key)),
    remove,
    clear: Effect.flatMap(keys, (keys) => Effect.forEach(keys, remove, { discard: true })),
    size: values.size.pipe(mapToStoreError("size")),
    keys
  })
})

/**
 * Use this layer in place of `KeyValueStore.layerMemory`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<KeyValueStore.KeyValueStore, OpenError, LocalNode | Replication> = Layer.provide(
  Layer.effect(KeyValueStore.KeyValueStore, make),
  Values.layer
)
