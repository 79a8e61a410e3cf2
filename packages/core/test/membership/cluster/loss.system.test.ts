import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { scaled } from "../../support/scale.ts"
import { statuses } from "./holds.ts"

const nodes = scaled(25, 100)

describe(`a cluster of ${nodes} nodes with 20% loss on every link`, () => {
  it("a node that is declared dead during a pause becomes alive again", () => {
    Simulation.runSync(
      { nodes, seed: "loss", link: { loss: 0.2 }, atMost: "1 hour" },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "1 second" })
          // loss alone causes no suspicion, because a failed probe is repeated over TCP
          yield* sim.inject(Fault.pause("n1", { for: "2 minutes" }))
          yield* sim.advance("119 seconds")
          assert.strictEqual((yield* sim.knownMembers("n0")).find(({ id }) => id === "n1")?.status, "Dead")
          assert.isAbove(sim.network.totals().datagramsDropped.Loss, 0)
          yield* sim.advance("1 second")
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
