import { Address, Gossip, MemoryTransport, Readiness, Swim } from "@effect-gossip/core"
import * as Services from "@effect-gossip/services"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { Persistable, RateLimiter } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { TestClock } from "effect/testing"

class Page extends Persistable.Class()("Page", { primaryKey: () => "page", success: Schema.String }) {}

const size = 300_000

const node = (number: number) =>
  Layer.mergeAll(
    Layer.provide(RateLimiter.layer, Services.GossipRateLimiter.layerStore),
    Services.GossipPersistence.layer,
    Services.GossipReactivity.layer
  ).pipe(
    Layer.provideMerge(Gossip.layer({ name: `n${number}`, seeds: ["10.0.0.1:7946"] })),
    Layer.provide([
      Swim.layer(),
      MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${number}:7946`) })
    ]),
    Layer.fresh
  )

const work = Effect.gen(function*() {
  yield* (yield* Readiness.Readiness).await
  const cache = yield* Services.GossipPersistedCache.make((_: Page) => Effect.succeed("x".repeat(size)), {
    storeId: "pages",
    timeToLive: () => "1 hour"
  })
  assert.lengthOf(yield* cache.get(new Page()), size)
  for (let i = 0; i < 300; i++) {
    yield* Reactivity.invalidate([i])
    yield* Effect.yieldNow
  }
  yield* cache.invalidate(new Page())
  return yield* (yield* RateLimiter.RateLimiter).consume({ key: "x", limit: 10, window: "1 hour" })
})

for (const [nodes, millis] of [[1, 0], [2, 0], [3, 0], [3, 2000]] as const) {
  it.effect(`${nodes} nodes start, work and close under TestClock, with steps of ${millis} ms`, () =>
    Effect.gen(function*() {
      for (let number = 1; number <= nodes; number++) {
        const services = yield* Layer.build(node(number))
        if (millis > 0) yield* TestClock.adjust(millis)
        assert.strictEqual((yield* Effect.provideContext(work, services)).remaining, 10 - number)
      }
    }).pipe(Effect.scoped, Effect.provide(MemoryTransport.layerNetwork)))
}
