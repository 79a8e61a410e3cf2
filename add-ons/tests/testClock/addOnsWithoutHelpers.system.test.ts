/**
 * Tests that use no helper of the testkit start and stop a node with add-ons, although nothing advances the `TestClock`.
 * `withoutHelpers.system.test.ts` checks the same for the library.
 */
import { GossipCluster } from "@effect-gossip/cluster"
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import { it } from "@effect/vitest"
import { Effect, Layer, Logger } from "effect"

const address = Address.fromStringUnsafe("10.0.0.1:7946")

const Node = Lease.layer().pipe(
  Layer.provideMerge(Gossip.layer({ name: "n1", seeds: [address] })),
  Layer.provide([Swim.layer(), MemoryTransport.layer({ address }), LeaseStore.layerMemory]),
  Layer.provideMerge([MemoryTransport.layerNetwork, Logger.layer([])])
)
const Actors = Layer.provide(GossipCluster.layer({ storage: "leases" }), Node)

it.effect(
  "a test ends with one node with a lease",
  () => Effect.provide(Lease.withLease("job", Effect.void), Node),
  30_000
)

it.effect("a test ends with one node with actors", () => Layer.build(Actors), 30_000)
