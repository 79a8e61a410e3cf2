/** The program of `pnpm add-ons bench watch`. It prints the time from the start of its layer until 20 entities have answered. */
import { GossipCluster } from "@effect-gossip/cluster"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Array, Console, Effect, Layer } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

const Echo = Entity.make("Echo", [Rpc.make("Ping")])

const Node = Echo.toLayer({ Ping: () => Effect.void }).pipe(
  Layer.provideMerge(GossipCluster.layer({ storage: "leases" })),
  Layer.provide(LeaseNode.layer({ cluster: "watch" }))
)

const startedAt = performance.now()

Effect.gen(function*() {
  const echoOf = yield* Echo.client
  yield* Effect.forEach(Array.range(1, 20), (id) => echoOf(String(id)).Ping(), { concurrency: "unbounded" })
  yield* Console.log(`answered after ${Math.round(performance.now() - startedAt)} ms`)
  return yield* Effect.never
}).pipe(Effect.provide(Node), NodeRuntime.runMain)
