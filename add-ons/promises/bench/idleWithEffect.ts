/**
 * The application of `idleWithPromises.ts`, written with Effect. It imports by subpath, because an index of a package
 * would load unused modules, and would make the comparison easier for the promises.
 */
import * as Gossip from "@effect-gossip/core/Gossip"
import { Membership } from "@effect-gossip/core/Membership"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import * as Topic from "@effect-gossip/core/Topic"
import * as Lease from "@effect-gossip/lease/Lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as GossipRateLimiter from "@effect-gossip/services/GossipRateLimiter"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as RateLimiter from "effect/persistence/RateLimiter"
import * as References from "effect/References"
import * as Schema from "effect/Schema"
import { answerOrders } from "./memoryReport.ts"
import { processes } from "./orders.ts"

class Evictions extends Topic.Service<Evictions>()("bench/Evictions", { payload: Schema.String }) {}

class Flags extends ReplicatedMap.Service<Flags>()("bench/Flags", { key: Schema.String, value: Schema.Boolean }) {}

const Features = Layer.mergeAll(Evictions.layer, Flags.layer, GossipRateLimiter.layerStore, Lease.layer())

Effect.gen(function*() {
  yield* (yield* Membership).awaitMembers(processes)

  const evictions = yield* Evictions
  yield* evictions.listen({ onMessage: () => Effect.void })
  yield* evictions.publish("user:1")
  yield* (yield* Flags).set("dark-mode", true)
  yield* (yield* RateLimiter.make).consume({ key: "user:1", limit: 10, window: 60_000 })
  yield* Effect.forkScoped(Lease.cron("report", "0 3 * * *", Effect.void))

  answerOrders()
  return yield* Effect.never
}).pipe(
  Effect.scoped,
  Effect.provide(Gossip.provideNode(Features, LeaseNode.layer({ cluster: "idle" }))),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  NodeRuntime.runMain
)
