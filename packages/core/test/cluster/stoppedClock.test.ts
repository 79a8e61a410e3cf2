import { Address, Gossip, MemoryTransport, Presence, Readiness, ReplicaStore } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"
import { KeyValueStore } from "effect/persistence"
import { Carts, fill, keyOf, protocols, schemas, size } from "./deploys.ts"

class Online extends Presence.Service<Online>()("test/Online", schemas) {}

const ready = Readiness.Readiness.use((readiness) => readiness.await)
const environment = Layer.merge(MemoryTransport.layerNetwork, Logger.layer([]))

describe.each(Object.entries(protocols))("without an advance of TestClock, nodes with %s", (_, protocol) => {
  const start = (host: number, keys?: Gossip.Options["keys"]) =>
    Layer.merge(Carts.layer, Online.layer).pipe(
      Layer.provideMerge(Gossip.layer({ name: `n${host}`, seeds: ["10.0.0.1:1"], keys })),
      Layer.provide([protocol, MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${host}:1`) })]),
      Layer.fresh,
      Layer.build,
      Effect.map((context) => Effect.provideContext(context))
    )

  it.effect("sync with a cluster key", () =>
    Effect.gen(function*() {
      const onSeed = yield* start(1, keyOf(1))
      yield* onSeed(fill(3))
      const onNew = yield* start(2, keyOf(1))
      assert.strictEqual(yield* onNew(Effect.andThen(ready, size)), 3)
    }).pipe(Effect.scoped, Effect.provide(environment)))

  it.effect("become ready if their seed starts last", () =>
    Effect.gen(function*() {
      const onFirst = yield* start(2)
      yield* Effect.repeat(Effect.yieldNow, { times: 100 })
      yield* start(1)
      yield* onFirst(ready)
    }).pipe(Effect.scoped, Effect.provide(environment)))
})

it.effect("a node restores a large store without an advance of TestClock", () => {
  const node = Carts.layer.pipe(
    Layer.provide(Gossip.layer({ name: "a" })),
    Layer.provide([protocols.Swim, ReplicaStore.layerKeyValueStore()]),
    Layer.provide(MemoryTransport.layer({ address: Address.fromStringUnsafe("10.0.0.1:1") }))
  )
  return Effect.gen(function*() {
    yield* Effect.provide(fill(1100), node)
    assert.strictEqual(yield* Effect.provide(size, node), 1100)
  }).pipe(Effect.provide([environment, KeyValueStore.layerMemory]))
})
