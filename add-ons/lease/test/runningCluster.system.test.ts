import { StoreDiscovery } from "@effect-gossip/lease"
import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import {
  afterOldNodes,
  assertUnready,
  type Options,
  runningClusterSuite
} from "../../../packages/core/test/lifecycle/runningClusterSuite.ts"
import { deploySearch } from "../../../packages/core/test/replication/firstSync/deploySearch.ts"
import { scaled } from "../../../packages/core/test/support/scale.ts"

const ThroughStore = Layer.provide(StoreDiscovery.layer, LeaseTest.layerStore)

runningClusterSuite(ThroughStore)

describe("a new node, while the store shows that the cluster runs", () => {
  it("stays unready if the store answers the old nodes slowly", () => {
    const Slow = Layer.effect(
      LeaseStore,
      LeaseStore.useSync((store): typeof store => ({
        ...store,
        compareAndSet: (...write) => Effect.delay(store.compareAndSet(...write), 2300)
      }))
    )
    const parts: Options["parts"] = ({ name }) =>
      name === "a" ? ThroughStore : Layer.provide(StoreDiscovery.layer, Layer.provide(Slow, LeaseTest.layerStore))
    return afterOldNodes({ parts }, function*(sim) {
      yield* sim.advance("5 seconds")
      yield* sim.partition(["a"])
      yield* sim.start("a")
      yield* assertUnready(sim, ["a"], 30)
    })
  })
})

it("no deploy loses a key or a delete if the nodes find each other through the lease store", () => {
  const found = Simulation.explore({ ...deploySearch, parts: ThroughStore, seeds: scaled(3, 1000) })
  assert(found._tag === "Passed", Simulation.format(found))
})
