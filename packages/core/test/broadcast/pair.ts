/** Runs two whole nodes on which only the strategy spreads rumors, for the tests of its options. */
import { Broadcast } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { Effect } from "effect"

/** Starts the nodes `n0` and `n1` with these strategies and without anti-entropy, and runs a program after the join. */
export const runPair = <A, E>(
  strategies: readonly [Simulation.Parts, Simulation.Parts],
  program: (sim: Simulation.Simulation) => Effect.Effect<A, E>
) =>
  Simulation.runSync(
    { nodes: 2, parts: (_, index) => strategies[index]!, gossip: { broadcast: { antiEntropy: { mode: "off" } } } },
    (sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "5 seconds" }), program(sim))
  )

/** Publishes a small rumor. */
export const post = Broadcast.Broadcast.use((broadcast) => broadcast.publish("news", Uint8Array.of(1)))
