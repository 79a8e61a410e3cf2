import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

it("a write that fails with StoreFailed still takes effect, and is stored later", () => {
  const layer = Layer.provide(Prices.layer, ReplicaStore.layerKeyValueStore())
  const price = Prices.use((prices) => prices.get("tea"))
  Simulation.runSync({ nodes: 2, seed: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.inject(Fault.disk("n0", { for: "10 seconds" }))
      yield* sim.advance("1 second")
      const error = yield* sim.on("n0", Effect.flip(Prices.use((prices) => prices.set("tea", 3))))
      assert.strictEqual(error.reason._tag, "StoreFailed")
      yield* sim.advance("1 second")
      assert.deepStrictEqual(yield* sim.on("n1", price), Option.some(3))
      yield* sim.crash("n1")
      yield* sim.advance("15 seconds")
      yield* sim.crash("n0")
      yield* sim.start("n0")
      assert.deepStrictEqual(yield* sim.on("n0", price), Option.some(3))
    }))
})
