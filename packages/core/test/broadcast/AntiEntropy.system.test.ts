import * as Simulation from "@effect-gossip/testkit/Simulation"
import { it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as AntiEntropy from "../../src/broadcast/AntiEntropy.ts"
import * as PeerSelection from "../../src/broadcast/PeerSelection.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"

const entry = { key: Schema.String, value: Schema.Int }

it("with a broken ring, a write arrives in each map, also if the maps do not fit into one summary", () => {
  // With 62 maps, the rotation of the summaries repeats after 31 rounds: 30 for the successor, and one for a random member.
  const maps = Array.from({ length: 62 }, (_, index) => {
    class Prices extends ReplicatedMap.Service<Prices>()(`test/Prices${index}`, entry) {}
    return Prices
  })
  const allMaps = Layer.mergeAll(maps[0]!.layer, ...maps.slice(1).map((map) => map.layer))
  Simulation.runSync({
    nodes: ["a", "b", "c", "d"],
    parts: Layer.merge(PeerSelection.layerRing, AntiEntropy.layerOnly),
    gossip: { replication: { antiEntropy: { interval: "10 millis" } } },
    layer: ({ name }) => name === "a" || name === "c" ? allMaps : Layer.empty as unknown as typeof allMaps
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("2 seconds")
      for (const name of ["a", "c"]) {
        yield* sim.on(name, Effect.forEach(maps, (Prices) => Prices.use((map) => map.set(name, 1))))
      }
      const sizes = Effect.forEach(maps, (Prices) => Prices.use((map) => map.size))
      const hasAllWrites = Effect.map(sizes, (all) => all.every((size) => size === 2))
      yield* sim.until(sim.peek("c", hasAllWrites), { atMost: "40 seconds", every: "500 millis" })
    }))
})
