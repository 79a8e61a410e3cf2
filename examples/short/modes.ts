/** One rumor spreads among simulated nodes by anti-entropy alone, in each mode. Change the seed, and run it again. */
import { AntiEntropy, Broadcast } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { Effect } from "effect"

const nodes = 32
const seed = 1

console.log(`One rumor, ${nodes} nodes. In each round of 1 s, each node compares its rumors with one random peer`)
console.log("● has the rumor   · lacks it")

for (const mode of ["push", "pull", "pushPull"] as const) {
  console.log(`\n${mode}`)
  // With `settling: 0`, the first round already includes the new rumor.
  const gossip = { broadcast: { antiEntropy: { mode, interval: "1 second", settling: 0 } } } as const

  Simulation.runSync({ nodes, seed, gossip, parts: AntiEntropy.layerOnly }, (sim) =>
    Effect.gen(function*() {
      // Use `Broadcast`, because a `Topic` also asks its publisher for missing messages, which hides the differences.
      const reached = new Set<string>()
      for (const name of sim.running()) {
        const subscription = { onRumor: () => reached.add(name) }
        yield* sim.on(name, Broadcast.Broadcast.use((broadcast) => broadcast.subscribe("news", subscription)))
      }
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds", every: "500 millis" })
      yield* sim.on("n0", Broadcast.Broadcast.use((broadcast) => broadcast.publish("news", new Uint8Array(1))))

      for (let round = 1; reached.size < nodes; round++) {
        yield* sim.advance("1 second")
        const bar = "●".repeat(reached.size).padEnd(nodes, "·")
        console.log(`  round ${String(round).padStart(2)}  ${bar}  ${reached.size}`)
      }
    }))
}

console.log("\nPush slows down when most peers have the rumor already. Pull is slow while few peers have it.")
