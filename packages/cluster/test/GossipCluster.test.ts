import * as Topic from "@effect-gossip/core/broadcast/Topic"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import * as Entity from "effect/cluster/Entity"
import * as EntityAddress from "effect/cluster/EntityAddress"
import * as EntityId from "effect/cluster/EntityId"
import * as EntityType from "effect/cluster/EntityType"
import * as ShardId from "effect/cluster/ShardId"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Rpc from "effect/rpc/Rpc"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as ClusterTest from "../src/ClusterTest.ts"
import * as EntityRegistry from "../src/EntityRegistry.ts"
import * as GossipCluster from "../src/GossipCluster.ts"

const rooms = Array.from({ length: 12 }, (_, index) => `room-${index}`)

class Rooms extends EntityRegistry.Service<Rooms>()("test/Rooms", { value: Schema.Struct({ visits: Schema.Int }) }) {}

class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

const Room = Entity.make("Room", [
  Rpc.make("Visit", { success: Schema.Void }),
  Rpc.make("Read", { success: Schema.Array(Schema.String) })
])

const RoomLive = Room.toLayer(Effect.gen(function*() {
  let visits = 0
  const read: Array<string> = []
  const { entityId } = yield* Entity.CurrentAddress
  const entry = yield* (yield* Rooms).register({ visits })
  // only these rooms read the news
  if (entityId === "room-1" || entityId === "room-2") {
    const news = yield* (yield* News).channel("today").subscribe({ onGap: Effect.die })
    yield* Effect.forkScoped(Stream.runForEach(news, ({ payload }) => Effect.sync(() => read.push(payload))))
  }
  return {
    Visit: () => Effect.suspend(() => entry.set({ visits: ++visits })),
    Read: () => Effect.sync(() => read.slice())
  }
}))

const layer = ClusterTest.layer(Layer.provideMerge(RoomLive, [Rooms.layer, News.layer]))

const visit = (room: string) => Effect.flatMap(Room.client, (client) => client(room).Visit())
const read = (room: string) => Effect.flatMap(Room.client, (client) => client(room).Read())

it.simulation(
  "the status contains each shard once, and no dead runner [slow]",
  { nodes: 3, layer },
  (sim) =>
    Effect.gen(function*() {
      const status = sim.on("n0", GossipCluster.status)
      const isSpread = (count: number) =>
        Effect.map(
          status,
          (runners) => runners.length === count && runners.flatMap(({ shards }) => shards).length === 300
        )
      yield* sim.until(isSpread(3), { atMost: "15 seconds" })
      assert.strictEqual(new Set((yield* status).flatMap(({ shards }) => shards)).size, 300)
      yield* sim.crash("n2")
      yield* sim.until(isSpread(2), { atMost: "15 seconds" })
      assert.deepStrictEqual((yield* status).map(({ name }) => name), ["n0", "n1"])
    })
)

it.simulation(
  "a registry lists all live entities with their values",
  { nodes: 3, layer },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "15 seconds" })
      for (const name of ["n0", "n1"]) {
        for (const room of rooms) yield* sim.on(name, visit(room))
      }
      yield* sim.advance("1 second")
      const entities = yield* sim.on("n2", Rooms.use((rooms) => rooms.entries))
      assert.deepStrictEqual(entities.map(({ id }) => id).toSorted(), rooms.toSorted())
      assert.isTrue(entities.every(({ value }) => value.visits === 2))
      const lost = entities.filter(({ runner }) => runner === "n1").length
      assert.isAbove(lost, 0)
      yield* sim.crash("n1")
      yield* sim.until(
        Effect.map(sim.on("n2", Rooms.use((rooms) => rooms.entries)), ({ length }) => length === rooms.length - lost),
        { atMost: "10 seconds" }
      )
    })
)

it.simulation("a registry lists 10,000 entities on 10 runners within a second [slow]", {
  nodes: 10,
  layer: Rooms.layer
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
    const addressOf = (name: string, index: number) =>
      EntityAddress.make({
        shardId: ShardId.make("default", 1),
        entityType: EntityType.make("Room"),
        entityId: EntityId.make(`${name}-${index}`)
      })
    for (const name of sim.running()) {
      const registerAll = Effect.gen(function*() {
        const { register } = yield* Rooms
        for (let index = 0; index < 1000; index++) {
          yield* Effect.provideService(register({ visits: index }), Entity.CurrentAddress, addressOf(name, index))
        }
      })
      yield* sim.on(name, registerAll)
    }
    yield* sim.advance("1 second")
    for (const name of sim.running()) {
      assert.strictEqual((yield* sim.on(name, Rooms.use((rooms) => rooms.entries))).length, 10_000)
    }
  }))

it.simulation(
  "a topic delivers a message to the subscribed entities only",
  { nodes: 3, layer },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(ClusterTest.isServed(sim), { atMost: "15 seconds" })
      for (const room of ["room-1", "room-2", "room-3"]) yield* sim.on("n0", visit(room))
      yield* sim.advance("1 second")
      const publish = (channel: string) => sim.on("n1", News.use((news) => news.channel(channel).publish("hello")))
      yield* publish("tomorrow")
      yield* publish("today")
      yield* sim.advance("100 millis")
      for (const room of ["room-1", "room-2"]) assert.deepStrictEqual(yield* sim.on("n2", read(room)), ["hello"])
      assert.deepStrictEqual(yield* sim.on("n2", read("room-3")), [])
    })
)

it.simulation(
  "an entity with an invalid id does not hide other entities from a registry",
  { nodes: 3, layer },
  Effect.fnUntraced(function*(sim) {
    yield* sim.until(ClusterTest.isServed(sim), { atMost: "15 seconds" })
    yield* sim.on("n0", Effect.forEach(["x".repeat(1100), ...rooms], visit, { concurrency: "unbounded" }))
    yield* sim.advance("1 second")
    assert.lengthOf(yield* sim.on("n2", Rooms.use(({ entries }) => entries)), rooms.length)
  })
)
