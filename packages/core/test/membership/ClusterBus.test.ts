import { assert, describe, it } from "@effect/vitest"
import * as Config from "effect/Config"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as ClusterBus from "../../src/membership/ClusterBus.ts"
import { reasonOf } from "../support/failures.ts"

const failure = (options: ClusterBus.Options) => Effect.flip(Layer.build(ClusterBus.layer(options)))

describe("ClusterBus", () => {
  it("has the default timeout of Redis Cluster, and the defaults of Serf for dead members", () => {
    assert.deepStrictEqual(ClusterBus.defaults, {
      nodeTimeout: 15_000,
      votes: true,
      minVoters: 1,
      reconnectInterval: 30_000,
      deadRetention: 86_400_000,
      maxMembers: 16_384
    })
  })

  it.effect("`bounds` returns the longest time to detect a crash and to heal a partition", () =>
    Effect.gen(function*() {
      const { detection, healing } = yield* ClusterBus.bounds(6, { nodeTimeout: "2 seconds" })
      // The sum has three parts: half a timeout until the ping, one timeout without a pong, and half a timeout until
      // all reports have arrived. Each part can take one tick of 100 ms longer.
      assert.strictEqual(Duration.toMillis(detection), 4300)
      assert.strictEqual(Duration.toMillis(healing), 4300 + 120_000)
      for (const nodeTimeout of [200, 1000, 2000, 15_000]) {
        const few = yield* ClusterBus.bounds(68, { nodeTimeout })
        assert.isAtMost(Duration.toMillis(few.detection), 2.15 * nodeTimeout)
        // a node needs six messages to report 100 simultaneous failures
        const many = yield* ClusterBus.bounds(200, { nodeTimeout })
        assert.strictEqual(Duration.toMillis(many.detection), Duration.toMillis(few.detection) + nodeTimeout)
      }
      assert.deepInclude(yield* reasonOf(ClusterBus.bounds(6, { nodeTimeout: 0 })), {
        _tag: "InvalidOption",
        option: "nodeTimeout"
      })
    }))

  const wrong: ReadonlyArray<readonly [string, ClusterBus.Options]> = [
    ["nodeTimeout", { nodeTimeout: 199 }],
    ["nodeTimeout", { nodeTimeout: "2 hours" }],
    ["nodeTimeout", { nodeTimeout: Number.NaN }],
    ["nodeTimeout", { nodeTimeout: "soon" as never }],
    ["votes", { votes: "yes" as never }],
    ["reconnectInterval", { reconnectInterval: 99 }],
    ["deadRetention", { deadRetention: 999 }],
    ["deadRetention", { deadRetention: Duration.days(366) }],
    ["maxMembers", { maxMembers: 0 }],
    ["maxMembers", { maxMembers: 1.5 }]
  ]
  for (const [option, options] of wrong) {
    it.effect(`rejects ${option} ${String(options[option as keyof ClusterBus.Options])} and describes valid values`, () =>
      Effect.gen(function*() {
        const error = yield* failure(options)
        assert.deepInclude(error.reason, { _tag: "InvalidOption", option })
        assert.match(error.message, new RegExp(`^option ${option}: got .+, expected (a |boolean)`))
      }))
  }

  it.effect("accepts the smallest and largest valid value of each option", () =>
    Effect.asVoid(
      Layer.build(ClusterBus.layer({
        nodeTimeout: 200,
        votes: false,
        reconnectInterval: 100,
        deadRetention: Duration.days(365),
        maxMembers: 1_000_000
      }))
    ))

  it.effect("reads and checks options from Config", () =>
    Effect.gen(function*() {
      const read = (env: Record<string, string>) => ClusterBus.config.parse(ConfigProvider.fromUnknown(env))
      assert.deepStrictEqual(yield* read({}), ClusterBus.defaults)
      const some = yield* read({ nodeTimeout: "2 seconds", votes: "false" })
      assert.deepStrictEqual([some.nodeTimeout, some.votes], [2000, false])
      assert.strictEqual((yield* Effect.flip(read({ maxMembers: "many" })))._tag, "ConfigError")
      const build = (env: Record<string, string>) =>
        Layer.build(ClusterBus.layerConfig()).pipe(
          Effect.provideService(ConfigProvider.ConfigProvider, ConfigProvider.fromUnknown(env))
        )
      yield* build({ nodeTimeout: "2 seconds" })
      assert.strictEqual((yield* Effect.flip(build({ nodeTimeout: "1 millis" })))._tag, "ConfigError")
      yield* Layer.build(ClusterBus.layerConfig({ votes: Config.succeed(false) }))
    }))
})
