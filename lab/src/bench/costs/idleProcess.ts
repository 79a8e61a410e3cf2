/** A process with one idle node. It answers each order with its costs so far. */
import * as Core from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Array, Effect, Layer, References, Schedule, Schema } from "effect"
import type { Setup, Usage } from "./idle.ts"

const setup = process.env["SETUP"] as Setup
const hasEntities = setup === "cluster" || setup === "durable"

// Entities need a lease store. This program also runs against older commits, in which `NodeGossip` has brought it.
const withLeases = hasEntities ? await import("@effect-gossip/lease/LeaseNode").catch(() => undefined) : undefined
const Node = withLeases?.layer({ cluster: "idle" }) ?? NodeGossip.layer({ cluster: "idle" })

/** Hosts an entity, and calls it on each runner. Other set-ups do not load Effect Cluster. */
const runEntities = Effect.gen(function*() {
  const Cluster = yield* Effect.promise(() => import("@effect-gossip/cluster"))
  const Entity = yield* Effect.promise(() => import("effect/cluster/Entity"))
  const Rpc = yield* Effect.promise(() => import("effect/rpc/Rpc"))
  const Echo = Entity.make("Echo", [Rpc.make("Ping")])
  const handlers = { Ping: () => Effect.void }
  // This program also runs against older commits, in which the storage `leases` has the name `none`.
  const storage = (/["'`]leases["'`]/.test(String(Cluster.GossipCluster.layer)) ? "leases" : "none") as "leases"
  const runner = yield* Layer.build(Cluster.GossipCluster.layer({ storage }))
  if (setup === "durable") {
    const Durable = Cluster.DurableEntity.make(Echo, { state: Schema.Int, initial: 0 })
    yield* Effect.provideContext(Layer.build(Durable.toLayer(() => Durable.of(handlers))), runner)
  } else {
    yield* Effect.provideContext(Layer.build(Echo.toLayer(handlers)), runner)
  }
  const echoOf = yield* Effect.provideContext(Echo.client, runner)
  yield* Effect.forEach(Array.range(1, 20), (id) => echoOf(String(id)).Ping(), { concurrency: "unbounded" })
})

const report = () => {
  const { system, user } = process.cpuUsage()
  const usage: Usage = { at: performance.now(), cpu: (system + user) / 1000, memory: process.memoryUsage.rss() / 1e6 }
  process.send!(usage)
}

Effect.gen(function*() {
  const { members } = yield* Core.Membership.Membership
  const size = Number(process.env["PROCESSES"])
  yield* Effect.repeat(members, { until: ({ length }) => length === size, schedule: Schedule.spaced(100) })
  if (hasEntities) yield* runEntities
  process.on("message", report).on("disconnect", () => process.exit())
  return yield* Effect.never
}).pipe(
  Effect.scoped,
  Effect.provide(Node),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  NodeRuntime.runMain
)
