/** One process of `pnpm bench crash`. It answers an order as soon as it sees that number of members with a status. */
import { Membership } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, References, Stream } from "effect"
import { on } from "node:events"

export type Order = { readonly [S in "Alive" | "Dead"]?: number }

const orders = on(process, "message", { close: ["disconnect"] }) as AsyncIterable<[Order]>

const obey = Effect.fnUntraced(function*([order]: [Order]) {
  const { changes, members } = yield* Membership.Membership
  const isReached = Effect.map(
    members,
    (all) =>
      Object.entries(order).every(([wanted, count]) => all.filter(({ status }) => status === wanted).length === count)
  )
  yield* Stream.runHead(Stream.filterEffect(changes, () => isReached))
  process.send!({ pid: process.pid })
})

Stream.fromAsyncIterable(orders, (cause) => cause).pipe(
  Stream.runForEach(obey),
  Effect.provide(NodeGossip.layer({ cluster: "crash" })),
  Effect.provideService(References.MinimumLogLevel, "Error"),
  NodeRuntime.runMain
)
