import { GossipPersistedCache, GossipPersistence, GossipRateLimiter, GossipReactivity } from "@effect-gossip/services"
import { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect/vitest"
import { Array, Effect, Layer, Queue, Schema } from "effect"
import { Persistable, RateLimiter } from "effect/persistence"
import { Reactivity } from "effect/reactivity"
import { assertNoLeak } from "../../../packages/core/test/support/leaks.ts"

class Price extends Persistable.Class<{ payload: { readonly id: string } }>()("Price", {
  primaryKey: ({ id }) => id,
  success: Schema.Int
}) {}

/** The capacity is small, so that the cache is full before the first count. */
const makeCache = GossipPersistedCache.make((_: Price) => Effect.succeed(1), {
  storeId: "prices",
  timeToLive: () => "1 second",
  inMemoryCapacity: 4
})

/** Makes one request with each algorithm. The limiter allows the first caller of a round, and refuses the second. */
const useLimiter = Effect.fnUntraced(function*(round: number) {
  const limiter = yield* RateLimiter.make
  for (const algorithm of ["fixed-window", "token-bucket"] as const) {
    const request = limiter.consume({ algorithm, key: `${algorithm} ${round}`, limit: 1, window: "10 seconds" })
    yield* Effect.catchReason(request, "RateLimiterError", "RateLimitExceeded", () => Effect.void)
  }
})

it("rate limits, caches and live queries leave nothing in memory", () =>
  Simulation.runSync({
    nodes: 2,
    gossip: { broadcast: { retention: "2 seconds" }, replication: { maxOfflineTime: "2 seconds" } },
    layer: Layer.mergeAll(GossipRateLimiter.layerStore, GossipPersistence.layer, GossipReactivity.layer)
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const cacheOfN0 = yield* sim.on("n0", makeCache)
      const cacheOfN1 = yield* sim.on("n1", makeCache)
      yield* sim.advance("5 seconds")
      // A node remembers the last 1,024 keys that it has received. Fill that table, because its growth is no leak.
      yield* sim.on("n0", Reactivity.invalidate(Array.range(1, 1024)))
      yield* sim.advance("5 seconds")

      const useCache = Effect.fnUntraced(function*(round: number) {
        yield* sim.on("n0", cacheOfN0.get(new Price({ id: `expires ${round}` })))
        // This key is fixed, because the map of the cache remembers its last 65,536 deleted keys on purpose.
        const changed = new Price({ id: "changes" })
        yield* sim.on("n0", cacheOfN0.get(changed))
        yield* sim.on("n1", cacheOfN1.invalidate(changed))
      })

      /** Starts a query, and ends it after n0 has made it run again. */
      const useQuery = Effect.fnUntraced(function*(round: number) {
        const keys = [`user ${round}`]
        const results = yield* Reactivity.query(Effect.succeed(round), keys)
        yield* Queue.take(results)
        yield* sim.on("n0", Reactivity.invalidate(keys))
        yield* Queue.take(results)
      }, Effect.scoped)

      const runRound = Effect.fnUntraced(function*(round: number) {
        yield* sim.on("n0", useLimiter(round))
        yield* sim.on("n1", useLimiter(round))
        yield* useCache(round)
        yield* sim.on("n1", useQuery(round))
      })
      yield* assertNoLeak({
        runRound,
        // The limiter removes its expired counts once a minute.
        afterWindow: sim.advance("75 seconds"),
        keptPerRound: {
          // The owner of a rate limit remembers its last 16,384 answers to other nodes, and each round adds two.
          Map: 2,
          Object: 2,
          "elements of Map": 4,
          // The cache remembers the first 10,000 keys that it has written.
          "elements of Set": 1
        }
      })
    })))
