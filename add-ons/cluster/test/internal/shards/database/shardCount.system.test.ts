import { Readiness } from "@effect-gossip/core/Readiness"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Context, Effect, Exit, Layer, References, Scope } from "effect"
import { Sharding } from "effect/cluster"
import * as Postgres from "../../../../../tests/servers/postgres.ts"
import { shardsOf } from "../../../../src/internal/shards/currentRunner.ts"
import { layer } from "./application.ts"
import { until } from "./probes.ts"

const start = Effect.fnUntraced(function*(url: string, shards: number) {
  const scope = yield* Scope.fork(yield* Effect.scope)
  const runner = layer({ name: `with-${shards}`, url, seeds: [], shards, work: () => Effect.void })
  const services = yield* Layer.buildWithScope(runner, scope)
  const { hasShardId } = Context.get(services, Sharding.Sharding)
  return {
    shards,
    stop: Scope.close(scope, Exit.void),
    hosted: () => shardsOf(["default"], shards).filter(hasShardId).length,
    isReady: Context.get(services, Readiness).isReadyUnsafe
  }
})

// the nodes have no seeds, so only the database can decide
it.live.skipIf(Postgres.isSkipped)(
  "one of two runners with different numbers of shards wins on PostgreSQL, and the other one follows it",
  () =>
    Effect.gen(function*() {
      const url = yield* (yield* Postgres.start).create("cluster")
      const runners = yield* Effect.all([start(url, 4), start(url, 6)], { concurrency: 2 })
      yield* until(Effect.sync(() => runners.some(({ hosted, shards }) => hosted() === shards)))
      yield* Effect.sleep("1 second")
      const [winner, loser] = runners[0].isReady() ? runners : [runners[1], runners[0]]
      assert.deepStrictEqual([winner.hosted(), loser.hosted(), loser.isReady()], [winner.shards, 0, false])
      yield* winner.stop
      yield* until(Effect.sync(() => loser.hosted() === loser.shards && loser.isReady()))
    }).pipe(Effect.provide(NodeServices.layer), Effect.provideService(References.MinimumLogLevel, "Fatal")),
  60_000
)
