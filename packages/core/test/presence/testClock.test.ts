import { Address, Gossip, MemoryTransport, Presence, Swim } from "@effect-gossip/core"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"

class Players extends Presence.Service<Players>()("Players", { key: Schema.String, value: Schema.Int }) {}

const start = (number: number) =>
  Players.layer.pipe(
    Layer.provide(Gossip.layer({ name: `n${number}`, seeds: ["10.0.0.1:7946"] })),
    Layer.provide([
      Swim.layer(),
      MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${number}:7946`) })
    ]),
    Layer.fresh,
    Layer.build,
    Effect.map(Context.get(Players))
  )

it.effect("a new node syncs its presence and closes without an advance of TestClock", () =>
  Effect.gen(function*() {
    yield* (yield* start(1)).track("ada", 1)
    for (const number of [2, 3]) {
      assert.deepStrictEqual(yield* (yield* start(number)).entries, [{ owner: "n1", key: "ada", value: 1 }])
    }
  }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))

it.effect("the seed gets the list of a new node without an advance of TestClock", () =>
  Effect.gen(function*() {
    const seed = yield* start(1)
    const newNode = yield* start(2)
    yield* newNode.track("ada", 1)
    yield* Effect.repeat(Effect.yieldNow, { times: 500 })
    assert.deepStrictEqual(yield* seed.entries, [{ owner: "n2", key: "ada", value: 1 }])
  }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))
