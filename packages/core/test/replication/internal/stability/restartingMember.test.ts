import { ReplicatedMap } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"

class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", { key: Schema.String, value: Schema.Boolean }) {}

/** A slow layer, such as a pool of connections, starts before the map. */
const App = Layer.provide(Flags.layer, Layer.effectDiscard(Effect.sleep("2 seconds")))

it.simulation(
  "`awaitStable` waits for a restarting member that is about to open the map",
  { nodes: 2, layer: App },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("10 seconds")
      yield* sim.stop("n1")
      yield* Effect.forkChild(sim.start("n1"))
      yield* sim.advance("500 millis")
      const flags = yield* sim.on("n0", Flags)
      yield* flags.awaitStable(yield* flags.set("sale", true), { timeout: "10 seconds" })
      yield* sim.kill("n0")
      yield* sim.advance("90 seconds")
      assert.deepStrictEqual(yield* sim.on("n1", Flags.use((flags) => flags.get("sale"))), Option.some(true))
    })
)
