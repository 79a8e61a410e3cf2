import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { countConnections, Users, withUsers } from "./connections.ts"

it("few members connect to a new node that has a short list", () => {
  const options = { nodes: 16, seed: 1, layer: withUsers }
  const { busiest } = Simulation.runSync(options, (sim) => countConnections(sim, sim.join("new")))
  assert.isAtMost(busiest, 15)
})

it("all members get a new list that exceeds a datagram", () =>
  Simulation.runSync({ nodes: 9, layer: Users.layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.join("new")
      yield* sim.on("new", Users.use((users) => users.setAll([["a", "x".repeat(900)], ["b", "x".repeat(900)]])))
      yield* sim.advance("2 seconds")
      for (const name of sim.running()) assert.lengthOf(yield* sim.on(name, Users.use((users) => users.entries)), 2)
    })))
