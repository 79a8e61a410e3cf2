import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { countConnections, withUsers } from "../../presence/cluster/connections.ts"

it("each of 1,000 nodes has few open connections, the seed included", () =>
  Simulation.runSync({ nodes: 1000, seed: 1 }, (sim) =>
    Effect.gen(function*() {
      for (const time of ["10 seconds", "60 seconds"] as const) {
        yield* sim.advance(time)
        const open = sim.nodes.map(({ address }) => sim.network.countersOf(address).openConnections)
        assert.isAtMost(Math.max(...open), 64)
      }
      assert.isTrue(yield* sim.isAgreed)
    })))

const withPresence = { nodes: 64, seed: 1, layer: withUsers }

it("a join among 64 nodes with presence needs at most 15 connections at any node", () => {
  const { busiest } = Simulation.runSync(withPresence, (sim) => countConnections(sim, sim.join("new")))
  assert.isAtMost(busiest, 15)
})

it("a deploy of 64 nodes with presence opens at most 20 connections per node", () => {
  const { total } = Simulation.runSync({ ...withPresence, gossip: { seeds: ["n0", "n1"] } }, (sim) => {
    const replace = (name: string) => Effect.gen(function*() {
      yield* sim.stop(name)
      yield* sim.start(name)
      yield* sim.advance("1 second")
    })
    return countConnections(sim, Effect.forEach(sim.nodes, ({ name }) => replace(name)))
  })
  assert.isAtMost(total / 64, 20)
})
