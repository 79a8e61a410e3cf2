import { Readiness } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Duration, Effect, Layer, Schedule } from "effect"
import { RateLimiter } from "effect/persistence"
import { burst, deploys, layer, minutes, Store } from "./limiters.ts"
import { suite } from "./suite.ts"

suite(
  { effect: Layer.provideMerge(RateLimiter.layer, RateLimiter.layerStoreMemory), gossip: layer },
  {
    *"a fixed window admits its limit for each key, and opens again"({ a, advance, b }) {
      const options = { limit: 5, window: "20 seconds" } as const
      for (const key of ["x", "y", "z"]) {
        assert.deepStrictEqual(
          [yield* a(burst(3, { ...options, key })), yield* b(burst(4, { ...options, key }))],
          [3, 2]
        )
      }
      yield* advance("21 seconds")
      assert.strictEqual(yield* b(burst(6, { ...options, key: "x" })), 5)
    },
    *"refused tokens are not stored, and only a window without a limit grows"({ a, b }) {
      const take = (key: string, tokens: number, limit?: number) =>
        Effect.map(
          Store.use(({ fixedWindow }) => fixedWindow({ key, tokens, limit, refillRate: Duration.minutes(1) })),
          ([count, ttl]) => [count, minutes(ttl)]
        )
      assert.deepStrictEqual(
        [yield* a(take("x", 4, 5)), yield* b(take("x", 3, 5)), yield* a(take("x", 1, 5))],
        [[4, 5], [7, 5], [5, 5]]
      )
      assert.deepStrictEqual([yield* a(take("y", 4)), yield* b(take("y", 3))], [[4, 4], [7, 7]])
    },
    *"a token bucket refills, keeps fractions, and stores a debt only if it may overflow"({ a, advance, b }) {
      const take = (tokens: number, allowOverflow = false) =>
        Effect.map(
          Store.use(({ tokenBucket }) =>
            tokenBucket({ key: "x", tokens, limit: 3, refillRate: Duration.seconds(20), allowOverflow })
          ),
          ([remaining]) => remaining
        )
      assert.deepStrictEqual([yield* a(take(2.5)), yield* b(take(1)), yield* b(take(2, true))], [0.5, -0.5, -1.5])
      yield* advance("21 seconds")
      assert.strictEqual(yield* a(take(0)), -0.5)
    },
    *"an adaptive limit waits after a response with status 429"({ a, b }) {
      const request = { key: "x", tokens: 1 }
      const consume = Store.use((store) =>
        store.adaptiveConsume({ ...request, fallbackLimit: 5, fallbackWindow: Duration.minutes(1) })
      )
      const { epoch, phase } = yield* a(consume)
      yield* a(
        Store.use((store) =>
          store.adaptiveFeedback({ ...request, epoch, status: 429, retryAfter: Duration.minutes(5) })
        )
      )
      const next = yield* b(consume)
      assert.deepStrictEqual([phase, next.phase, minutes(next.delay)], ["inactive", "cooldown", 5])
    }
  }
)

for (const [title, nodes, protocol, operations] of deploys) {
  const seen = Array.from({ length: 6 }, (): Array<number> => [])
  const count = (numbers: Array<number>, key: number) =>
    Store.use(({ fixedWindow }) => fixedWindow({ key: `${key}`, tokens: 1, limit: 1e6, refillRate: Duration.hours(1) }))
      .pipe(Effect.map(([number]) => numbers.push(number)))
  const calls = Effect.uninterruptible(Effect.forEach(seen, count, { concurrency: "unbounded" }))
  const load = Readiness.Readiness.use((ready) =>
    Effect.andThen(ready.await, Effect.repeat(calls, Schedule.spaced(30)))
  )

  it.simulation(
    `each check counts exactly once during ${title}`,
    { nodes, layer: Layer.provide(Layer.effectDiscard(Effect.forkScoped(load)), layer), parts: protocol.layer() },
    Effect.fnUntraced(function*(sim) {
      yield* sim.advance("3 seconds")
      yield* Effect.forEach(operations, sim.perform)
      yield* sim.advance("1 second")
      for (const numbers of seen) {
        const sorted = numbers.toSorted((a, b) => a - b).slice(0, -nodes)
        assert.isAbove(sorted.length, 50)
        assert.deepStrictEqual(sorted.filter((number, index) => number !== (sorted[index - 1] ?? 0) + 1), [])
      }
    })
  )
}
