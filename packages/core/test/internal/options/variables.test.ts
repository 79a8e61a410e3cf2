import { Gossip } from "@effect-gossip/core"
import { Variables } from "@effect-gossip/core/internal"
import { assert, describe, it } from "@effect/vitest"
import { ConfigProvider, Effect } from "effect"
import { ShardingConfig } from "effect/cluster"
import { decode } from "../../../src/internal/options/optionSchema.ts"

const read = (env: Record<string, string>) =>
  Effect.provide(Variables.read(ShardingConfig.config), ConfigProvider.layer(ConfigProvider.fromEnv({ env })))

it.effect("the rules for variables also hold for those of Effect Cluster", () =>
  Effect.gen(function*() {
    const config = yield* read({ SHARD_GROUPS: "a,b\n", LISTEN_HOST: "::", LISTEN_PORT: "tcp://10.96.0.9:80" })
    assert.deepStrictEqual(config.assignedShardGroups, ["a", "b"])
    assert.include((yield* Effect.flip(read({ SHARDS_PER_GROUP: "many" }))).message, `SHARDS_PER_GROUP is "many"`)
  }))

describe("the error for a list", () => {
  const hosts = [0, 1, 2, 3, 4].map((index) => `shop-${index}.shop-gossip.production.svc.cluster.local:7946`)
  const key = `${"s3cr".repeat(10)}3ts=`

  const errorOf = (list: string, option = "seeds") =>
    Variables.complete({ [option]: Gossip.Options.fields.seeds }, {}).pipe(
      Effect.provide(ConfigProvider.layer(ConfigProvider.fromEnv({ env: { [Variables.nameOf(option)]: list } }))),
      Effect.flip,
      Effect.map(({ message }) => message)
    )

  it.effect.each([
    ["after five host names", [...hosts, "shop-5.shop-gossip"].join(","), "shop-5.shop-gossip"],
    ["that is the start of a valid one", [...hosts, "shop-0.shop-gossip"].join(" "), "shop-0.shop-gossip"],
    ["in a short list", "a:1,b,c:3", "b"],
    ["between addresses of IPv6", "[::1]:7946,[::2]", "[::2]"],
    ["in JSON", JSON.stringify([...hosts, "shop-5"]), "shop-5"],
    ["after a comment", "a:1 # the first, and oldest\nb", "b"]
  ])(
    "names an invalid entry %s",
    ([_, list, entry]) =>
      Effect.map(errorOf(list!), (message) => assert.include(message, `The invalid entry is "${entry}"`))
  )

  it.effect("names the invalid entry of a list in the program", () =>
    Effect.gen(function*() {
      const { message } = yield* Effect.flip(decode(Gossip.Options, { name: "a", seeds: [...hosts, "shop-5"] }))
      assert.include(message, `option seeds: got "shop-5"`)
    }))

  it.effect.each([
    [key, "<redacted>"],
    ["5ec7".repeat(16), "<redacted>"],
    ["postgres://app:s3cr,3t@db/shop", "postgres://<redacted>@db/shop"],
    ["postgres://app:s3cr#3t@db/shop", "postgres://<redacted>@db/shop"]
  ])(
    "hides the secret in the entry %s",
    ([entry, shown]) =>
      Effect.map(errorOf([...hosts, entry].join(",")), (message) => {
        assert.include(message, `The invalid entry is "${shown}"`)
        assert.notMatch(message, /s3cr|5ec7/)
      })
  )

  it.effect("shows no entry of a secret variable, or of a private key", () =>
    Effect.gen(function*() {
      assert.notInclude(yield* errorOf("a:1,s3cret", "keys"), "s3cret")
      assert.notInclude(yield* errorOf("a:1,s3cret\n-----END PRIVATE KEY-----"), "s3cret")
    }))
})
