import { Address, Gossip, MemoryTransport, ReplicatedMap, Swim, Topic } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import * as TestNodes from "@effect-gossip/testkit/TestNodes"
import { assert, describe, it } from "@effect/vitest"
import { Context, DateTime, Effect, Fiber, Layer, Option, Schema, Stream } from "effect"
import { TestClock } from "effect/testing"
import { logTo } from "../../../packages/core/test/support/logs.ts"

class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", { key: Schema.String, value: Schema.Int }) {}
class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

const addressOf = (host: number) => Address.fromStringUnsafe(`10.0.0.${host}:7946`)

const Features = Layer.mergeAll(Prices.layer, News.layer, Lease.layer())

/** Returns the layer of a node whose application runs `atStart` while it is built. */
const node = <E, R>(host: number, seeds: ReadonlyArray<number>, atStart: Effect.Effect<unknown, E, R>) =>
  Layer.effectDiscard(atStart).pipe(
    Layer.provideMerge(Features),
    Layer.provideMerge(Gossip.layer({ name: `n${host}`, seeds: seeds.map(addressOf) })),
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: addressOf(host) })])
  )

const onNetwork = Effect.provide([MemoryTransport.layerNetwork, LeaseStore.layerMemory])
const read = Prices.use((prices) => prices.get("tea"))
const takeLease = Lease.withLease("migration", Effect.void)

describe("TestNodes.start", () => {
  describe("with a layer that takes a lease", () => {
    for (const [situation, seeds] of [["both are seeds", [1, 2]], ["the seed is the second", [2]]] as const) {
      it.effect(`starts two nodes that reach each other if ${situation}`, () =>
        Effect.gen(function*() {
          const [a, b] = yield* TestNodes.start([node(1, seeds, takeLease), node(2, seeds, takeLease)])
          const heard = yield* Effect.forkChild(
            Stream.runHead(Stream.filter(Context.get(b, News).messages, Topic.isMessage))
          )
          yield* TestClock.adjust("1 second")
          yield* Context.get(a, News).publish("sale")
          yield* Context.get(a, Prices).set("tea", 250)
          yield* TestClock.adjust("1 second")
          assert.strictEqual(Option.getOrThrow(yield* Fiber.join(heard)).payload, "sale")
          assert.deepStrictEqual(yield* Effect.provideContext(read, b), Option.some(250))
        }).pipe(onNetwork))
    }
  })
})

it.effect("a test that sets the date before it starts its nodes gets no warning about the lease store", () => {
  const warnings: Array<string> = []
  return Effect.gen(function*() {
    yield* TestClock.setTime(DateTime.toEpochMillis(DateTime.makeUnsafe("2030-01-01T23:59:50Z")))
    const [shop] = yield* TestNodes.start([node(1, [], Effect.void)])
    yield* Effect.provide(TestNodes.run(Lease.withLease("report", Effect.void)), shop)
    assert.deepStrictEqual(warnings, [])
  }).pipe(
    Effect.provide([MemoryTransport.layerNetwork, LeaseStore.layerMemory]),
    Effect.provide(logTo(warnings, "Warn"))
  )
})
