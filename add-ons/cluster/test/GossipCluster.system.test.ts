import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import * as Entity from "effect/cluster/Entity"
import * as EntityAddress from "effect/cluster/EntityAddress"
import * as EntityId from "effect/cluster/EntityId"
import * as EntityType from "effect/cluster/EntityType"
import * as ShardId from "effect/cluster/ShardId"
import * as Effect from "effect/Effect"
import * as GossipCluster from "../src/GossipCluster.ts"
import { layer, Rooms } from "./rooms.ts"

it.simulation(
  "the status contains each shard once, and no dead runner",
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

it.simulation("a registry lists 10,000 entities on 10 runners within a second", {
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
