/** The recipe for a monthly quota in the guide on rate limits: see `tests/repository/recipes/support.ts`. */
import { GossipRateLimiter } from "@effect-gossip/services"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Clock, Duration, Effect, Layer } from "effect"
import { RateLimiter } from "effect/persistence"
import { loadSample } from "../../../tests/repository/recipes/support.ts"

const { useQuota } = await loadSample<{
  useQuota: (
    customer: string,
    limit: number
  ) => Effect.Effect<void, RateLimiter.RateLimiterError, RateLimiter.RateLimiter>
}>("add-ons/services/docs/rate-limits.md", "const useQuota", ["useQuota"])

it.simulation(
  "a monthly quota admits its limit at all nodes together, and opens again when the month ends",
  { nodes: 2, layer: Layer.provideMerge(RateLimiter.layer, GossipRateLimiter.layerStore) },
  Effect.fnUntraced(function*(sim) {
    yield* sim.advance("5 seconds")
    for (const name of ["n0", "n1", "n0"]) yield* sim.on(name, useQuota("ada", 3))
    yield* sim.advance("1 minute")
    const { reason } = yield* sim.on("n1", Effect.flip(useQuota("ada", 3)))
    assert(reason._tag === "RateLimitExceeded")
    const now = new Date(yield* sim.on("n1", Clock.currentTimeMillis))
    const nextMonth = Date.UTC(now.getUTCFullYear(), now.getUTCMonth() + 1)
    assert.approximately(now.getTime() + Duration.toMillis(reason.retryAfter), nextMonth, 1000)
  })
)
