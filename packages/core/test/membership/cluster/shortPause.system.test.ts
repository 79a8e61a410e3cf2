import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Swim from "../../../src/membership/Swim.ts"

for (const deadRetention of ["1 hour", "1 second"] as const) {
  it(`a pause of 2.5 s is below the suspicion timeout, and kills nobody, with deadRetention ${deadRetention}`, () => {
    let runsWithDeath = 0
    for (let seed = 0; seed < 10; seed++) {
      Simulation.runSync({ nodes: 3, seed, parts: Swim.layer({ deadRetention }) }, (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("20 seconds")
          yield* sim.inject(Fault.pause("n2", { for: "2500 millis" }))
          yield* sim.advance("20 seconds")
          const events = [...yield* sim.events("n0"), ...yield* sim.events("n1")]
          if (events.some(({ _tag }) => _tag === "Died")) runsWithDeath++
        }))
    }
    assert.strictEqual(runsWithDeath, 0)
  })
}
