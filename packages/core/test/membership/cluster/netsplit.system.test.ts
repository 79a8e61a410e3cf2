import { isLive } from "@effect-gossip/core/Membership"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { scaled } from "../../support/scale.ts"

const nodes = scaled(8, 20)
const last = `n${nodes - 1}`

describe("a partition of two hours between two halves of a cluster", () => {
  for (const [name, seeds] of [["one seed", ["n0"]], ["a seed in each half", ["n0", last]]] as const) {
    it(`heals without an operator, with ${name}`, () => {
      Simulation.runSync(
        { nodes, seed: name, gossip: { seeds }, atMost: "3 hours" },
        (sim) =>
          Effect.gen(function*() {
            yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
            const cut = yield* sim.partition(sim.nodes.slice(nodes / 2).map((node) => node.name))
            yield* sim.advance("2 hours")
            for (const observer of ["n0", last]) {
              assert.strictEqual((yield* sim.knownMembers(observer)).filter(isLive).length, nodes / 2)
            }
            yield* cut.heal
            yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: "100 millis" })
          })
      )
    })
  }
})
