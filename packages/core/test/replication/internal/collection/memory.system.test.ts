import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import * as Path from "node:path"
import { setImmediate } from "node:timers/promises"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { runSync } from "../../../../../../tests/support/processes.ts"

setFlagsFromString("--expose-gc")
const collectGarbage = runInNewContext("gc") as () => void

class Entries extends ReplicatedMap.Service<Entries>()("Entries", { key: Schema.String, value: Schema.String }) {}

describe("the memory of a map", () => {
  it("is about the same at a joiner as at the writer", () => {
    // a new process, because the heap of this one contains the remains of other tests
    const program = Path.join(import.meta.dirname, "fixtures/joinerHeap.ts")
    const { status, stderr, stdout } = runSync(process.execPath, ["--expose-gc", program])
    assert.strictEqual(status, 0, stderr)
    const { joiner, writer } = JSON.parse(stdout)
    assert.isBelow(joiner, 1.15 * writer)
  }, 60_000)

  it("does not include the list of entries that the store has loaded", async () => {
    const lists: Array<Array<never>> = [[]]
    const loaded = new WeakRef(lists[0]!)
    // a new weak reference keeps its target until the end of the task
    await setImmediate()
    const load = Effect.sync(() => ({ entries: lists.pop()!, meta: undefined, losses: [], isConsistent: true }))
    const store = Layer.succeed(ReplicaStore.ReplicaStore, {
      isDurable: true,
      open: (name) =>
        name === Entries.key ? Effect.succeed({ load, commit: () => Effect.void }) : ReplicaStore.memory.open(name)
    })
    Simulation.runSync({ nodes: 1, layer: Layer.provide(Entries.layer, store) }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("1 second")
        collectGarbage()
        assert.isUndefined(loaded.deref())
      }))
  })
})
