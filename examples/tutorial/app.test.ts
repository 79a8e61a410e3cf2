import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import { TestNodes } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer, Option, Stream } from "effect"
import { TestClock } from "effect/testing"
import { App, News, Prices } from "./app.ts"

const node = (name: string, address: string) =>
  App.pipe(
    Layer.provide(Gossip.layer({ name, seeds: ["10.0.0.1:7946"] })),
    Layer.provide([Swim.layer(), MemoryTransport.layer({ address: Address.fromStringUnsafe(address) })])
  )

it.effect("a sale reaches the other node, and ends after 20 seconds", () =>
  Effect.gen(function*() {
    const [a, b] = yield* TestNodes.start([node("a", "10.0.0.1:7946"), node("b", "10.0.0.2:7946")])
    const messages = yield* Context.get(b, News).subscribe({ onGap: Effect.fail })

    yield* Context.get(a, News).publish("sale")
    yield* Context.get(a, Prices).set("tea", 2, { timeToLive: "20 seconds" })
    yield* TestClock.adjust("1 second")
    assert.strictEqual(Option.getOrThrow(yield* Stream.runHead(messages)).payload, "sale")
    assert.deepStrictEqual(yield* Context.get(b, Prices).get("tea"), Option.some(2))

    yield* TestClock.adjust("20 seconds")
    assert.deepStrictEqual(yield* Context.get(b, Prices).get("tea"), Option.none())
  }).pipe(Effect.provide(MemoryTransport.layerNetwork)))
