/** How often a process tries to write the lease table while it loses each conflict. */
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Option } from "effect"
import { tableKey } from "../../../src/internal/store/leaseTable.ts"
import * as Lease from "../../../src/Lease.ts"
import { LeaseStore } from "../../../src/LeaseStore.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

it("the process that has been starving longest tries most often", () => {
  let isContended = false
  const attempts = new Map<string, number>()
  const contendedStore = (node: string) =>
    Layer.effect(
      LeaseStore,
      LeaseStore.useSync((store) => ({
        ...store,
        compareAndSet: (key, expected, value) => {
          if (key !== tableKey || !isContended) return store.compareAndSet(key, expected, value)
          attempts.set(node, (attempts.get(node) ?? 0) + 1)
          return Effect.as(Effect.sleep(200), Option.none())
        }
      }))
    ).pipe(Layer.provide(LeaseTest.layerStore))

  Simulation.runSync(
    { nodes: 2, seed: 1, layer: ({ name }) => Layer.provide(Lease.layer(), contendedStore(name)) },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      isContended = true
      yield* sim.on("n0", Effect.forkScoped(Lease.withLease("first", Effect.void)))
      yield* sim.advance("4 seconds")
      attempts.clear()
      yield* sim.on("n1", Effect.forkScoped(Lease.withLease("second", Effect.void)))
      yield* sim.advance("4 seconds")
      isContended = false
      assert.isAbove(attempts.get("n0")!, attempts.get("n1")!)
    })
  )
})
