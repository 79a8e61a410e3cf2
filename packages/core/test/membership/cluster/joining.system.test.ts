import * as Simulation from "@effect-gossip/testkit/Simulation"
import { describe, it } from "@effect/vitest"
import { scaled } from "../../support/scale.ts"

const seeds = scaled(3, 100)

describe("64 nodes that join through one seed at once", () => {
  it(`all nodes know each other within 3 s in ${seeds} of ${seeds} runs`, () => {
    for (let seed = 0; seed < seeds; seed++) {
      Simulation.runSync(
        { nodes: 64, seed },
        (sim) => sim.until(sim.isAgreed, { atMost: "3 seconds", every: "50 millis" })
      )
    }
  })
})
