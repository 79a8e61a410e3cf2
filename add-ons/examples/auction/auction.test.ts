import { EntityTest } from "@effect-gossip/cluster"
import { assert, it } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { TestClock } from "effect/testing"
import { Auction, AuctionsLive } from "./auction.ts"
import { FakeMailer, Inbox } from "./inbox.ts"

const TestLayer = EntityTest.layer(AuctionsLive).pipe(Layer.provide(FakeMailer), Layer.provideMerge(Inbox.layer))

it.effect("the last bid wins after 10 seconds, also after a restart", () =>
  Effect.gen(function*() {
    const lamp = (yield* Auction.client)("lamp")
    yield* lamp.Bid({ bidder: "ann", amount: 10 })
    yield* TestClock.adjust("9 seconds")
    yield* lamp.Bid({ bidder: "bob", amount: 20 })
    yield* EntityTest.restart
    yield* TestClock.adjust("9 seconds")
    assert.isFalse((yield* lamp.Get()).isSold)

    yield* TestClock.adjust("1 second")
    const error = yield* Effect.flip(lamp.Bid({ bidder: "ann", amount: 30 }))
    assert.strictEqual(error.message, "the item is sold")
    assert.deepStrictEqual([...(yield* Inbox).values()], [{ to: "bob", item: "lamp" }])
  }).pipe(Effect.provide(TestLayer)))
