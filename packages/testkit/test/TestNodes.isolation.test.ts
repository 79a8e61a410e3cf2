import { Address, Gossip, MemoryTransport, ReplicaStore, ReplicatedMap, Swim } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Context, Effect, Layer, Option, Schema } from "effect"
import { KeyValueStore } from "effect/persistence"
import * as TestNodes from "../src/TestNodes.ts"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

const node = (cluster: string, address: string) =>
  Prices.layer.pipe(
    Layer.provideMerge(Gossip.layer({ name: cluster, cluster })),
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe(address) })])
  )

describe("a node that starts while the test has the services of another node", () => {
  const Shop = node("shop", "10.0.0.1:7946")

  /** Writes to the map of the shop, and then starts a node of another cluster. */
  const expectOwnMap = Effect.gen(function*() {
    yield* TestNodes.run(Prices.use((prices) => prices.set("tea", 3)))
    const [blog] = yield* TestNodes.start([node("blog", "10.0.0.2:7946")])
    assert.deepStrictEqual(yield* TestNodes.run(Context.get(blog, Prices).get("tea")), Option.none())
  })

  it.effect("builds its own map", () =>
    Effect.gen(function*() {
      const [shop] = yield* TestNodes.start([Shop])
      yield* Effect.provide(expectOwnMap, shop)
    }).pipe(Effect.provide(MemoryTransport.layerNetwork)))

  it.effect("builds its own map if `Effect.provide` has built the other node", () =>
    Effect.provide(expectOwnMap, Layer.provideMerge(Shop, MemoryTransport.layerNetwork)))

  it.effect("does not read the store of the other node", () =>
    Effect.gen(function*() {
      const Store = Layer.provide(ReplicaStore.layerKeyValueStore(), KeyValueStore.layerMemory)
      const [shop] = yield* TestNodes.start([Layer.provideMerge(Shop, Store)])
      yield* Effect.provide(expectOwnMap, shop)
    }).pipe(Effect.provide(MemoryTransport.layerNetwork)))
})
