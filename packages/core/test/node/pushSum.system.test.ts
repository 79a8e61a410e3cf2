import { Simulation } from "@effect-gossip/testkit"
import { describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { assertAverage, average } from "./pushSum.ts"

describe("a protocol of the application", () => {
  it("computes an average on 32 nodes", () =>
    Simulation.runSync(
      { nodes: 32, seed: 1, layer: average },
      (sim) => Effect.andThen(sim.advance("12 seconds"), assertAverage(sim))
    ))
})
