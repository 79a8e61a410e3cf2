import { Gossip } from "@effect-gossip/core"
import { Lease, LeaseStore, StoreDiscovery } from "@effect-gossip/lease"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { TestClock } from "effect/testing"
import { reportsOf, withEdges } from "../../../packages/core/test/support/parts.ts"

describe("a part that nothing uses", () => {
  const Node = withEdges(Gossip.layer({ name: "a" }))
  const ThroughStore = Layer.provide(StoreDiscovery.layer, LeaseStore.layerMemory)

  it.effect("warns once when the application has started: StoreDiscovery", () =>
    Effect.gen(function*() {
      const names = yield* reportsOf(Gossip.provideNode(ThroughStore, Node))
      assert.deepStrictEqual(names, ["StoreDiscovery"])
      yield* TestClock.adjust("11 seconds")
      assert.deepStrictEqual(names, ["StoreDiscovery"])
    }))

  it.effect("does not include the store of the discovery or of the leases", () =>
    Effect.gen(function*() {
      const App = Layer.provide(Lease.layer(), Layer.fresh(LeaseStore.layerMemory))
      assert.isEmpty(yield* reportsOf(Gossip.provideNode(App, Layer.provide(Node, ThroughStore))))
    }))
})
