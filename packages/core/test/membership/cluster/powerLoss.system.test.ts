import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import * as ReplicaStore from "@effect-gossip/core/ReplicaStore"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Swim from "@effect-gossip/core/Swim"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"

class Routes extends ReplicatedMap.Service<Routes>()("Routes", { key: Schema.String, value: Schema.String }) {}

// A seed without power looks like a seed behind a partition, so the nodes wait 30 s for its data.
const atMost = "35 seconds"

describe("nodes with a durable store", () => {
  for (
    const [protocol, layer] of [
      ["Swim", Swim.layer()],
      ["Heartbeat", Heartbeat.layer()],
      ["ClusterBus", ClusterBus.layer()]
    ] as const
  ) {
    it(`nodes find each other after they all lose power, even if their seed is gone, with ${protocol}`, () => {
      Simulation.runSync({
        nodes: 5,
        parts: layer,
        layer: Routes.layer.pipe(Layer.provide(ReplicaStore.layerKeyValueStore()), Layer.orDie),
        gossip: { seeds: ["n0"] }
      }, (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("20 seconds")
          for (const { name } of sim.nodes) yield* sim.crash(name)
          yield* sim.advance("1 minute")
          for (const { name } of sim.nodes.slice(1)) yield* sim.start(name)
          yield* sim.until(sim.isAgreed, { atMost, every: "100 millis" })
        }))
    })
  }

  it("nodes store the list of members again if the first writes to the disk have failed", () => {
    Simulation.runSync({
      nodes: 3,
      layer: Routes.layer.pipe(Layer.provide(ReplicaStore.layerKeyValueStore()), Layer.orDie),
      gossip: { seeds: ["n0"] },
      faults: [1, 2].map((index) => Fault.disk(`n${index}`, { at: "1 second", for: "5 seconds" }))
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("20 seconds")
        for (const { name } of sim.nodes) yield* sim.crash(name)
        for (const name of ["n1", "n2"]) assert.isAbove((yield* sim.disk(name)).counters().failedWrites, 0)
        yield* sim.start("n1")
        yield* sim.start("n2")
        yield* sim.until(sim.isAgreed, { atMost, every: "100 millis" })
      }))
  })
})
