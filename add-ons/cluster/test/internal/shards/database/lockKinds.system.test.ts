/** Follows "Connection poolers" in `docs/reference/cluster.md`. */
import { assert, it } from "@effect/vitest"
import { Effect, References } from "effect"
import * as Postgres from "../../../../../tests/servers/postgres.ts"
import { callAll, ids, makeCluster, shareShards } from "./probes.ts"

it.live.skipIf(Postgres.isSkipped)(
  "new runners take over all entities if `shardLockDisableAdvisory` changes while all runners are stopped",
  () =>
    Effect.gen(function*() {
      const url = yield* (yield* Postgres.start).create("cluster")
      for (const shardLockDisableAdvisory of [false, true, false]) {
        const cluster = makeCluster()
        const options = { shardingConfig: { shardLockDisableAdvisory } }
        yield* Effect.scoped(Effect.gen(function*() {
          const onA = yield* cluster.start("a", url, options)
          yield* cluster.start("b", url, options)
          yield* onA(shareShards(2))
          assert.includeMembers(yield* onA(callAll("Keep")), ["a", "b"])
          assert.strictEqual(cluster.active.size, ids.length)
        }))
        assert.isEmpty(cluster.doubles)
        assert.isEmpty(cluster.active, "an entity would overlap with the next release")
      }
    }).pipe(Effect.provideService(References.MinimumLogLevel, "Fatal"))
)
