import { Variables } from "@effect-gossip/core/internal"
import { assert, it } from "@effect/vitest"
import { ConfigProvider, Effect } from "effect"
import { ShardingConfig } from "effect/cluster"

const read = (env: Record<string, string>) =>
  Effect.provide(Variables.read(ShardingConfig.config), ConfigProvider.layer(ConfigProvider.fromEnv({ env })))

it.effect("the rules for variables also hold for those of Effect Cluster", () =>
  Effect.gen(function*() {
    const config = yield* read({ SHARD_GROUPS: "a,b\n", LISTEN_HOST: "::", LISTEN_PORT: "tcp://10.96.0.9:80" })
    assert.deepStrictEqual(config.assignedShardGroups, ["a", "b"])
    assert.include((yield* Effect.flip(read({ SHARDS_PER_GROUP: "many" }))).message, `SHARDS_PER_GROUP is "many"`)
  }))
