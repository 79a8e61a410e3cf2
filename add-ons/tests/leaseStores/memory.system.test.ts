import * as LeaseStoreSuite from "@effect-gossip/lease/LeaseStoreSuite"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Links } from "@effect-gossip/testkit/SimulatedStore"
import { Effect, Layer } from "effect"
import { SharedLayers } from "../../../packages/testkit/src/internal/simulation/nodes.ts"
import * as StoreServer from "../../../packages/testkit/src/internal/simulation/storeServer.ts"

/** Gives the store what a simulation would give it, because the suite runs in real time. */
const storage = Effect.gen(function*() {
  const { connect } = yield* StoreServer.make()
  const memoMap = yield* Layer.makeMemoMap
  const scope = yield* Effect.scope
  const Shared = Layer.succeed(SharedLayers, { build: (layer) => Layer.buildWithMemoMap(layer, memoMap, scope) })
  return Layer.provide(LeaseTest.layerStore, [Layer.effect(Links, connect("any")), Shared])
})

LeaseStoreSuite.suite("the simulated store", { storage })
