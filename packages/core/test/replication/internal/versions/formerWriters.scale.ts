import { ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"

class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", { key: Schema.String, value: Schema.Int }) {}

const bytesSent = ({ network }: Simulation.Simulation) =>
  network.totals().datagramBytesSent + network.totals().connectionBytesSent

it("an idle cluster is quiet after 4,200 writers", { timeout: 600_000 }, () => {
  const layer = (_: unknown, index: number): Layer.Layer<never, unknown, Simulation.Services> =>
    index === 3 ? Layer.empty : Flags.layer
  Simulation.runSync({ nodes: 4, seed: 1, layer }, (sim) =>
    Effect.gen(function*() {
      const measure = Effect.gen(function*() {
        yield* sim.advance("70 seconds")
        const start = bytesSent(sim)
        yield* sim.advance("30 seconds")
        return bytesSent(sim) - start
      })
      const before = yield* measure
      // each opening of the map is a new writer
      for (let i = 0; i < 4200; i++) {
        yield* sim.on("n3", Effect.provide(Flags.use((flags) => flags.set("key", i)), Layer.fresh(Flags.layer)))
        yield* sim.advance("1 millis")
      }
      assert.isAtMost(yield* measure, 1.5 * before)
    }))
})
