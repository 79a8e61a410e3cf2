import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { scaled } from "../support/scale.ts"
import { statuses } from "./holds.ts"

const nodes = scaled(25, 100)

describe(`a cluster of ${nodes} nodes with 20% loss on every link`, () => {
  it("a running node that is declared dead within 10 minutes becomes alive again", () => {
    Simulation.runUnsafe(
      { nodes, seed: "loss", link: { loss: 0.2 }, atMost: "1 hour" },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("10 minutes")
          const nobodyIsDead = Effect.map(statuses(sim), (counts) => counts.Dead === 0 && counts.Left === 0)
          // allow some time, because a node that is declared dead must first refute this, and the refutation can also
          // be lost
          yield* sim.until(nobodyIsDead, { atMost: "30 seconds", every: "1 second" })
          const counts = yield* statuses(sim)
          assert.strictEqual(counts.Alive + counts.Suspect, nodes * nodes)
          yield* sim.network.setDefaultLink({ loss: 0 })
          yield* sim.until(sim.isAgreed, { atMost: "30 seconds", every: "1 second" })
        })
    )
  })
})
