import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { Auction, AuctionsLive } from "./auction.ts"
import { FakeMailer, Inbox } from "./inbox.ts"

// all nodes share one inbox, which survives their crashes
const Node = AuctionsLive.pipe(Layer.provide(FakeMailer), Layer.provideMerge(Simulation.shared(Inbox.layer)))

// each item gets two bids, 11 seconds apart. Without faults, the second one is too late
const items = Array.from({ length: 22 }, (_, index) => `item-${index}`)

const bid = Effect.fn(function*(index: number) {
  const auction = (yield* Auction.client)(items[index % items.length]!)
  yield* auction.Bid({ bidder: `user-${index}`, amount: index + 1 })
})

const check = Effect.fn(function*(item: string) {
  const { bidder, isSold } = yield* (yield* Auction.client)(item).Get()
  const mailed = [...(yield* Inbox).values()].filter((mail) => mail.item === item).map(({ to }) => to)
  assert.deepStrictEqual(mailed, isSold ? [bidder] : [], `the mails for ${item}`)
})

it.simulation("only the winner gets a mail", {
  nodes: 3,
  layer: ClusterTest.layer(Node, { shardingConfig: { shardsPerGroup: 8 } }),
  seeds: 3,
  faults: ClusterTest.faults
}, (sim) =>
  Effect.gen(function*() {
    yield* ClusterTest.workload(sim, bid, { calls: 44, every: "500 millis" })
    yield* sim.advance("20 seconds")
    yield* sim.on(sim.running()[0]!, Effect.forEach(items, check))
    // without this, the test would also pass if all bids had failed
    assert.isNotEmpty(yield* sim.on(sim.running()[0]!, Inbox), "no item was sold")
  }))
