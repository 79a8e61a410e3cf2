import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import { countConnections, withUsers } from "./connections.ts"

it("few members connect to a new node that has a short list", () => {
  const options = { nodes: 16, seed: 1, layer: withUsers }
  const { busiest } = Simulation.runUnsafe(options, (sim) => countConnections(sim, sim.join("new")))
  assert.isAtMost(busiest, 15)
})
