import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { scaled } from "../../support/scale.ts"

const nodes = scaled(100, 1000)

describe(`${nodes} nodes in one process`, () => {
  it("all nodes form one cluster, and when a tenth of them crashes, the others declare exactly those nodes dead", () => {
    Simulation.runSync({ nodes, seed: "a tenth", atMost: "1 hour" }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds", every: "1 second" })
        const crashed = new Set(sim.nodes.filter((_, index) => index % 10 === 5).map((node) => node.name))
        assert.strictEqual(crashed.size, nodes / 10)
        yield* Effect.forEach(crashed, sim.crash, { discard: true })
        // with 1,000 nodes a suspicion lasts up to 12 s, and probes and gossip need additional time
        yield* sim.until(sim.isAgreed, { atMost: "60 seconds", every: "2 seconds" })
        for (const name of sim.running()) {
          const members = yield* sim.knownMembers(name)
          assert.strictEqual(members.length, nodes)
          for (const member of members) assert.strictEqual(member.status === "Dead", crashed.has(member.id))
        }
      }))
  })
})
