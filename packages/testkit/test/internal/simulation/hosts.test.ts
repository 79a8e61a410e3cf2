import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Simulation from "../../../src/Simulation.ts"

describe("host names of a simulation", () => {
  it("nodes can join through a host name", () => {
    const asked = new Set<string>()
    Simulation.runSync({
      nodes: 3,
      hosts: {
        "gossip.local": ({ node, running }) => {
          asked.add(node)
          return running.length === 0 ? ["n0"] : running
        }
      },
      gossip: { seeds: ["gossip.local"] }
    }, (sim) => sim.until(sim.isAgreed, { atMost: "10 seconds" }))
    assert.deepStrictEqual([...asked].sort(), ["n0", "n1", "n2"])
  })

  it("the addresses of a host name can change during the simulation", () => {
    Simulation.runSync({
      nodes: 2,
      start: false,
      hosts: { "gossip.local": [] },
      gossip: { seeds: ["gossip.local"] }
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.start("n0")
        yield* sim.setHost("gossip.local", ["n0"])
        yield* sim.start("n1")
        yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
      }))
  })

  it("a host name that refers to an unknown node is refused", () => {
    const wrong = (hosts: { readonly [name: string]: ReadonlyArray<string> }) =>
      String(Simulation.runSyncExit({ nodes: 1, hosts }, () => Effect.void))
    assert.include(wrong({ "gossip.local": ["n7"] }), "n7")
    assert.include(wrong({ "10.0.0.1": [] }), "expected a host name without a port")
  })
})
