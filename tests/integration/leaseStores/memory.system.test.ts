import { LeaseStore } from "@effect-gossip/core"
import { SimulatedLeaseStore } from "@effect-gossip/testkit"
import * as LeaseStoreSuite from "@effect-gossip/testkit/LeaseStoreSuite"
import { Effect, Layer } from "effect"

LeaseStoreSuite.suite("the simulated store", {
  storage: Effect.map(SimulatedLeaseStore.make(), ({ connect }) => Layer.effect(LeaseStore.LeaseStore, connect("any")))
})
