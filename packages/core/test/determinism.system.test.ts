import { isLive } from "@effect-gossip/core/Membership"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { scaled } from "./support/scale.ts"

const nodes = scaled(20, 50)
const separated = nodes / 5

const run = (seed: number) =>
  Simulation.runSync({
    nodes,
    seed,
    link: { latency: { _tag: "Uniform", min: "1 millis", max: "20 millis" }, loss: 0.02, duplication: 0.01 },
    atMost: "1 hour"
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("30 seconds")
      assert.isTrue(yield* sim.isAgreed)
      const partition = yield* sim.partition(sim.nodes.slice(nodes - separated).map((node) => node.name))
      yield* sim.advance("30 seconds")
      assert.strictEqual((yield* sim.knownMembers("n0")).filter(isLive).length, nodes - separated)
      yield* partition.heal
      yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: "1 second" })
      return sim.network.traceHash()
    }))

describe("simulated partitions", () => {
  it("the same seed gives the same trace, and a different seed gives a different trace", () => {
    const first = run(1)
    assert.strictEqual(run(1), first)
    assert.notStrictEqual(run(2), first)
  })
})
