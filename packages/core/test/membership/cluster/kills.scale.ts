import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"

// above 128 members, a node that hears of a refusal sends only one ping
it.each([130, 1000])(
  "a killed process is dead at all of %d nodes within 3 s",
  (nodes) =>
    Simulation.runSync({ nodes, seed: 1 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "20 seconds", every: 500 })
        yield* sim.advance("2 seconds")
        yield* sim.kill("n7")
        yield* sim.advance("3 seconds")
        for (const observer of sim.running()) {
          const dead = (yield* sim.knownMembers(observer)).filter(({ status }) => status === "Dead")
          assert.deepStrictEqual(dead.map(({ id }) => id), ["n7"], `at ${observer}`)
        }
      }))
)
