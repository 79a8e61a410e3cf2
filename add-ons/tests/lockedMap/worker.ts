/** A process that waits for two others, and then raises a count in a map 100 times inside a lock. It prints each new count. */
import { Gossip, Membership, ReplicatedMap } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Layer, Option, Schema } from "effect"

class Shop extends ReplicatedMap.Service<Shop>()("Shop", { key: Schema.String, value: Schema.Int }) {}

const sell = Effect.gen(function*() {
  const shop = yield* Shop
  const sold = Option.getOrElse(yield* shop.get("sold"), () => 0)
  yield* shop.set(`order ${sold}`, 1)
  yield* shop.set("sold", sold + 1)
  return sold + 1
})

const program = Effect.gen(function*() {
  yield* Membership.Membership.use((membership) => membership.awaitMembers(3))
  const counts = yield* Effect.replicateEffect(Lease.withLease("stock", sell), 100)
  yield* Console.log(`counts: ${counts.join()}.`)
  return yield* Effect.never
})

const Main = Layer.merge(Shop.layer, Lease.layer()).pipe(
  Gossip.provideNode(LeaseNode.layer({ cluster: "shop", socket: false }))
)
program.pipe(Effect.provide(Main), NodeRuntime.runMain)
