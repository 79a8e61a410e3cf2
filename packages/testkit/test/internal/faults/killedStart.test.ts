import { Fault, Operation, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"

const slowStartAndStop = Layer.effectDiscard(Effect.gen(function*() {
  yield* Effect.addFinalizer(() => Effect.sleep("5 minutes"))
  yield* Effect.sleep("5 seconds")
}))

it("a deploy does not wait for the finalizers of a process that was killed in its start", () => {
  Simulation.runSync({ nodes: 1, layer: slowStartAndStop }, (sim) => Effect.gen(function*() {
    // The deploy kills the old process after 30 s, and then starts the new one.
    yield* sim.inject(Fault.kill("n0", { at: "32 seconds" }))
    yield* sim.perform(Operation.rollingDeploy({ names: "same" }))
    assert.strictEqual(sim.lifeOf("n0"), 3)
    assert.isBelow(sim.now(), 60_000)
  }))
})
