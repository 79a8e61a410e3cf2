/**
 * Tests that use no helper of the testkit start and stop their nodes, although nothing advances the `TestClock`.
 * They depend on the two exceptions in `timeLimits.ts` of `core`.
 */
import { Address, Gossip, Membership, MemoryTransport, Presence, ReplicatedMap, Swim, Topic } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import { SimulatedNetwork } from "@effect-gossip/testkit"
import { it } from "@effect/vitest"
import { Context, Effect, Layer, Logger, Redacted, Schema, type Scope } from "effect"
import { TestClock } from "effect/testing"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}
class Players extends Presence.Service<Players>()("Players", { key: Schema.String, value: Schema.Int }) {}
class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

const App = Layer.mergeAll(Prices.layer, Players.layer, News.layer)
const World = Layer.mergeAll(MemoryTransport.layerNetwork, SimulatedNetwork.layer())
const keys = Redacted.make(btoa("k".repeat(32)))
const addressOf = (host: number) => Address.fromStringUnsafe(`10.0.0.${host}:7946`)

const node = (host: number, options?: Partial<Gossip.Options>) =>
  App.pipe(
    Layer.provideMerge(Gossip.layer({ name: `n${host}`, seeds: [addressOf(1)], ...options })),
    Layer.provide(Swim.layer())
  )
const inMemory = (host: number, options?: Partial<Gossip.Options>) =>
  Layer.provide(node(host, options), MemoryTransport.layer({ address: addressOf(host) }))
const simulated = (host: number) =>
  Layer.provide(node(host), SimulatedNetwork.layerTransport({ address: addressOf(host) }))
const onSockets = (name: string) => Gossip.provideNode(App, NodeGossip.layer({ cluster: `${name}-${process.pid}` }))

const publish = News.use((news) => news.publish("sale"))
const useAll = Effect.gen(function*() {
  yield* Prices.use((prices) => Effect.andThen(prices.set("tea", 3), prices.get("tea")))
  yield* Players.use((players) => Effect.andThen(players.track("ada", 1), players.entries))
  yield* publish
}).pipe(Effect.scoped)

/** Builds the nodes in this order, and then uses each of them. */
const buildAndUse = <E, R>(layers: Array<Layer.Layer<Prices | Players | News, E, R>>, between = Effect.void) =>
  Effect.gen(function*() {
    const nodes = yield* Effect.forEach(layers, (layer) => Layer.build(layer))
    yield* between
    for (const services of nodes) yield* Effect.provideContext(useAll, services)
  })

const useOne = <E, R>(layer: Layer.Layer<Prices | Players | News, E, R>) => buildAndUse([layer])
const wait = TestClock.adjust("3 seconds")

const situations: Record<string, Effect.Effect<unknown, Error, Layer.Success<typeof World> | Scope.Scope>> = {
  "one node in memory": useOne(inMemory(1)),
  "one node on the simulated network": useOne(simulated(1)),
  "one node with a cluster key": useOne(inMemory(1, { keys })),
  "one node on real sockets": useOne(onSockets("one")),
  "one node that publishes while its seed is absent": Effect.flatMap(
    Layer.build(inMemory(2)),
    (services) => Effect.provideContext(publish, services)
  ),
  "two nodes in memory": buildAndUse([inMemory(1), inMemory(2)]),
  "five nodes in memory": buildAndUse([1, 2, 3, 4, 5].map((host) => inMemory(host))),
  "three nodes that are all seeds": buildAndUse(
    [1, 2, 3].map((host) => inMemory(host, { seeds: [1, 2, 3].map(addressOf) }))
  ),
  "three nodes with a cluster key": buildAndUse([1, 2, 3].map((host) => inMemory(host, { keys }))),
  "two nodes whose seed is built last": buildAndUse([inMemory(2), inMemory(1)]),
  "three nodes that are built at the same time": Effect.forEach([1, 2, 3], (host) => useOne(inMemory(host)), {
    concurrency: "unbounded"
  }),
  "three nodes in memory, after 3 s": buildAndUse([1, 2, 3].map((host) => inMemory(host)), wait),
  "three nodes on the simulated network, after 3 s": buildAndUse([1, 2, 3].map(simulated), wait),
  "two nodes on real sockets": Effect.gen(function*() {
    yield* useOne(onSockets("two"))
    const second = yield* Layer.build(onSockets("two"))
    yield* Context.get(second, Membership.Membership).awaitMembers(2)
    yield* Effect.provideContext(useAll, second)
  }),
  "three nodes on real sockets": buildAndUse([1, 2, 3].map(() => onSockets("three")))
}

for (const [situation, body] of Object.entries(situations)) {
  it.effect(`a test ends with ${situation}`, () => Effect.provide(body, [World, Logger.layer([])]), 30_000)
}

it.layer(Layer.provide(inMemory(1), MemoryTransport.layerNetwork))("one node in it.layer", (it) => {
  it.effect("serves a test", () => useAll)
})
