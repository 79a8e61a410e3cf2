import { assert, it } from "@effect/vitest"
import { Clock, Duration, Effect, Random } from "effect"
import { RateLimiter } from "effect/persistence"
import { TestClock } from "effect/testing"
import { varySeed } from "../../../../../packages/testkit/src/internal/seedPrefix.ts"
import { Counts, keyOf } from "../../../src/internal/limiter/counts.ts"

it.effect("answers like Effect's memory store, although the counts move before each check", () =>
  Effect.gen(function*() {
    const store = yield* RateLimiter.RateLimiterStore
    const keys = [keyOf("window", "x"), keyOf("bucket", "x")]
    let counts = new Counts(10)
    for (let step = 0; step < 500; step++) {
      yield* TestClock.adjust(yield* Random.nextIntBetween(0, 30))
      const now = yield* Clock.currentTimeMillis
      const moved = counts.read(keys, now)
      counts = new Counts(10)
      for (const count of moved) counts.merge(count.key, count, "other", now)

      const check = {
        tokens: (yield* Random.nextIntBetween(0, 8)) / 2,
        limit: 5,
        allowOverflow: yield* Random.nextBoolean
      }
      const [window, bucket] = keys.map((key) => counts.consume({ ...check, key, refillMillis: 10 }, now))
      const options = { ...check, key: "x", refillRate: Duration.millis(10) }
      const limit = check.allowOverflow ? undefined : check.limit
      assert.deepStrictEqual(yield* store.fixedWindow({ ...options, limit }), [window!.result, window!.timeToLive])
      assert.deepStrictEqual(yield* store.tokenBucket(options), [bucket!.result, bucket!.age])
    }
  }).pipe(Random.withSeed(varySeed(1)), Effect.provide(RateLimiter.layerStoreMemory)))

it("a full table drops its oldest counts", () => {
  const counts = new Counts(10)
  const keys = Array.from({ length: 11 }, (_, index) => keyOf("window", `${index}`))
  for (const key of keys) counts.consume({ key, tokens: 1, limit: 1, refillMillis: 10, allowOverflow: false }, 0)
  assert.deepStrictEqual([...counts.entries.keys()], keys.slice(2))
})
