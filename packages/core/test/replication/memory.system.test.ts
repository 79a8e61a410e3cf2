import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"

setFlagsFromString("--expose-gc")
const collectGarbage = runInNewContext("gc") as () => void

const heap = () => {
  collectGarbage()
  return process.memoryUsage().heapUsed
}

class Entries extends ReplicatedMap.Service<Entries>()("Entries", { key: Schema.String, value: Schema.String }) {}

const options = { nodes: ["a", "b"], start: false, seed: 1, hostAccess: "allow" } as const

describe("the memory of a map", () => {
  it("is about the same at a joiner as at the writer", () => {
    const keys = 15_000
    Simulation.runUnsafe({ ...options, layer: Entries.layer }, (sim) =>
      Effect.gen(function*() {
        // both figures include the fixed costs of a node
        const empty = heap()
        yield* sim.start("a")
        yield* sim.advance("10 seconds")
        const entries = () => Array.from({ length: keys }, (_, i) => [`key${1e6 + i}`, "x".repeat(100)] as const)
        yield* sim.on("a", Entries.use((map) => map.setAll(entries())))
        yield* sim.advance("20 seconds")
        const written = heap()
        yield* sim.start("b")
        yield* sim.advance("20 seconds")
        assert.strictEqual(yield* sim.on("b", Entries.use((map) => map.size)), keys)
        assert.isBelow((heap() - written) / (written - empty), 1.1)
      }))
  }, 60_000)

  it("does not include the list of entries that the store has loaded", () => {
    let isAllocated = false
    const ballast = 8 * 1024 * 1024
    const load = Effect.sync(() => {
      const entries = Object.assign([], { ballast: Array.from({ length: ballast / 8 }, () => 0.5) })
      isAllocated = true
      return { entries, meta: undefined, losses: [], isConsistent: true }
    })
    const store = Layer.succeed(ReplicaStore.ReplicaStore, {
      isDurable: true,
      open: (name) =>
        name === Entries.key ? Effect.succeed({ load, commit: () => Effect.void }) : ReplicaStore.memory.open(name)
    })
    Simulation.runUnsafe({ ...options, layer: Layer.provide(Entries.layer, store) }, (sim) =>
      Effect.gen(function*() {
        const before = heap()
        yield* sim.start("a")
        yield* sim.advance("1 second")
        assert.isTrue(isAllocated)
        assert.isBelow(heap() - before, ballast / 2)
      }))
  })
})
