/** A node names a cause only if it has evidence for it. `diagnosis.system.test.ts` checks that it names real faults. */
import { Topic } from "@effect-gossip/core"
import { Fault } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Carts, keyOf, run } from "../support/deploys.ts"

class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}

/** Publishes large messages during a fault, and returns the warnings of all nodes. The nodes have a key and a map. */
const warningsDuring = (fault: Fault.Fault, seconds: number, seed = 1): ReadonlyArray<string> => {
  const warnings: Array<string> = []
  run(
    { nodes: 5, seed, layer: Layer.merge(News.layer, Carts.layer), gossip: { keys: keyOf(1) } },
    Effect.fnUntraced(function*(sim, lines) {
      yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "500 millis" })
      yield* sim.inject(fault)
      for (let step = 0; step < 2 * seconds; step++) {
        yield* sim.on(`n${step % 4}`, News.use((news) => news.publish("x".repeat(800))))
        yield* sim.advance("500 millis")
      }
      warnings.push(...lines)
    })
  )
  return warnings
}

const causesIn = (warnings: ReadonlyArray<string>) =>
  ["MTU", "firewall", "attacker", "clock", "replay"].filter((cause) => warnings.some((line) => line.includes(cause)))

it.each([1, 2, 3])("an outage of 3 s is not a small MTU, with seed %i", (seed) => {
  assert.deepStrictEqual(causesIn(warningsDuring(Fault.partition(["n4"], { for: "3 seconds" }), 8, seed)), [])
})

it("a real size limit is a small MTU", () => {
  assert.deepStrictEqual(causesIn(warningsDuring(Fault.link(["n4"], { mtu: 600 }), 10)), ["MTU"])
})

it("heavy loss is neither a firewall, a small MTU nor an attacker", () => {
  assert.deepStrictEqual(causesIn(warningsDuring(Fault.link(["n3", "n4"], { loss: 0.4 }), 60)), [])
})

it("a process that was frozen for 45 s blames neither the clocks nor a replay", () => {
  assert.deepStrictEqual(causesIn(warningsDuring(Fault.pause("n4", { at: "5 seconds", for: "45 seconds" }), 55)), [])
})

it.each(["40 seconds", "-40 seconds"] as const)("the encryption reports a clock that jumps by %s", (by) => {
  const warnings = warningsDuring(Fault.clockJump("n4", by, { at: "45 seconds" }), 50)
  assert.include(warnings.join(), "Check both clocks")
  assert.deepStrictEqual(causesIn(warnings), ["clock"])
})
