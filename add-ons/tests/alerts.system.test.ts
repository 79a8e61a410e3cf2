/** The alerts about leases and shards fire when the lease store fails, and only then. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Lease, LeaseStore } from "@effect-gossip/lease"
import { it } from "@effect/vitest"
import { Effect, Latch, Layer } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { alertsOfAddOns, checkAlerts, type Scenario } from "../../tests/alerts/checkAlerts.ts"
import * as Prometheus from "../../tests/support/servers/prometheus.ts"

const Room = Entity.make("Room", [Rpc.make("Ping")])

/** A store that answers only while the latch is open. */
const faultyStore = (inner: LeaseStore.LeaseStore["Service"], isUp: Latch.Latch): LeaseStore.LeaseStore["Service"] => {
  const guard = <A, E>(call: Effect.Effect<A, E>) => isUp.whenOpen(call)
  return {
    list: guard(inner.list),
    read: (key) => guard(inner.read(key)),
    compareAndSet: (key, expected, value) => guard(inner.compareAndSet(key, expected, value)),
    delete: (key, expected) => guard(inner.delete(key, expected))
  }
}

it.live.skipIf(Prometheus.isSkipped)(
  "no alert fires for healthy entities, and an outage of their store fires three",
  () =>
    Effect.gen(function*() {
      const isUp = yield* Latch.make(true)
      const store = faultyStore(yield* LeaseStore.makeMemory, isUp)
      const outage: Scenario = {
        nodes: 2,
        application: Room.toLayer({ Ping: () => Effect.void }).pipe(
          Layer.provide(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 4 } })),
          Layer.provide(Lease.layer({ duration: "6 seconds" })),
          Layer.provide(Layer.succeed(LeaseStore.LeaseStore, store)),
          Layer.orDie
        ),
        alerts: ["GossipNodeError LeaseStoreFails", "GossipLeasesLost", "GossipShardsWithoutOwner"],
        fault: () => isUp.close
      }
      yield* checkAlerts({
        scenarios: { "store-outage": outage },
        alerts: alertsOfAddOns,
        whileStarting: "absent(max(gossip_shards_without_owner) == 0)"
      })
    }),
  240_000
)
