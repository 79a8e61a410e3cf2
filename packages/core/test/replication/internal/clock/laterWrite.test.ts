/** Checks the rule of the hybrid logical clock: a node moves its clock past each write that it receives. */
import { ReplicatedMap } from "@effect-gossip/core"
import { Fault } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Option, Schema } from "effect"

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

it.simulation(
  "a write replaces the value that its node has received, although the node's clock is 10 s behind",
  { nodes: 3, layer: Prices.layer },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      // A node corrects its time only if the error exceeds 30 s, so the new process of n1 keeps this wrong time.
      yield* sim.inject(Fault.clockJump("n1", "-10 seconds"))
      yield* sim.crash("n1")
      yield* sim.start("n1")
      yield* sim.advance("10 seconds")

      yield* sim.on("n0", Prices.use((prices) => prices.set("tea", 1)))
      yield* sim.advance("1 second")
      yield* sim.on("n1", Prices.use((prices) => prices.set("tea", 2)))
      yield* sim.advance("10 seconds")
      for (const name of sim.running()) {
        assert.deepStrictEqual(yield* sim.on(name, Prices.use((prices) => prices.get("tea"))), Option.some(2))
      }
    })
)
