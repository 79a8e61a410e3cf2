import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect } from "effect"
import { Average } from "./Average.ts"

/** Gives each node the number in its name. For example, the node n10 has the number 10. */
const layer = ({ name }: Simulation.SimulatedNode) => Average.layer(() => Number(name.slice(1)))

const readMean = Average.use(({ mean }) => mean)

const assertMean = Effect.fnUntraced(function*(sim: Simulation.Simulation<Average>, expected: number) {
  for (const name of sim.running()) {
    const mean = yield* sim.on(name, readMean)
    assert.isDefined(mean)
    assert.closeTo(mean, expected, 0.001)
  }
})

it.simulation(
  "all nodes compute the mean",
  { nodes: ["n1", "n2", "n3", "n4", "n10"], layer },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("25 seconds")
      yield* assertMean(sim, 4)
    })
)

it.simulation(
  "the mean follows a node that joins and leaves",
  { nodes: ["n1", "n2"], layer },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("25 seconds")
      yield* assertMean(sim, 1.5)

      yield* sim.join("n9")
      yield* sim.advance("25 seconds")
      yield* assertMean(sim, 4)

      yield* sim.stop("n9")
      yield* sim.advance("25 seconds")
      yield* assertMean(sim, 1.5)
    })
)

it.simulation("a single node gets its own number", { nodes: ["n1"], layer }, (sim) =>
  Effect.gen(function*() {
    assert.isUndefined(yield* sim.on("n1", readMean))
    yield* sim.advance("11 seconds")
    yield* assertMean(sim, 1)
  }))
