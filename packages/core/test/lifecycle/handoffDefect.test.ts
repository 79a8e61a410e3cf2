import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Lifecycle from "../../src/lifecycle/Lifecycle.ts"

for (const delay of [100, 300]) {
  it(`a defect in statusOf after ${delay} ms ends the handoff`, () => {
    const handoff: Lifecycle.Handoff = {
      name: "the counts",
      isEmpty: () => false,
      statusOf: () => Effect.delay(Effect.die(new Error("a bug")), delay),
      transfer: () => Effect.succeed(true)
    }
    Simulation.runSync({ nodes: 2, allowDefects: true }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("5 seconds")
        const startedAt = sim.now()
        yield* sim.on("n1", Lifecycle.Lifecycle.use((lifecycle) => lifecycle.runHandoff(handoff)))
        assert.isBelow(sim.now() - startedAt, 1000)
      }))
  })
}
