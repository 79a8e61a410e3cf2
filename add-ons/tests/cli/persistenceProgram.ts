/** A node with `GossipPersistence`. It stores a value if `FILL` is set, and prints that value once it has one. */
import { Gossip } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as GossipPersistence from "@effect-gossip/services/GossipPersistence"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect, Schedule } from "effect"
import { BackingPersistence } from "effect/persistence/Persistence"

const program = Effect.gen(function*() {
  const store = yield* (yield* BackingPersistence).make("prices")
  if (process.env.FILL) yield* store.set("tea", { cents: 250 }, undefined)
  yield* store.get("tea")
  yield* Console.log("synced")
  const value = yield* Effect.repeat(store.get("tea"), { schedule: Schedule.spaced(50), until: Boolean })
  yield* Console.log(`tea: ${JSON.stringify(value)}`)
  return yield* Effect.never
})

program.pipe(
  Effect.scoped,
  Effect.provide(Gossip.provideNode(GossipPersistence.layer, NodeGossip.layer({ cluster: "shop" }))),
  NodeRuntime.runMain
)
