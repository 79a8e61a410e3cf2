import { assert, describe, it } from "@effect/vitest"
import * as Config from "effect/Config"
import * as ConfigProvider from "effect/ConfigProvider"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Heartbeat from "../../src/membership/Heartbeat.ts"
import { reasonOf } from "../support/failures.ts"

const failure = (options: Heartbeat.Options) => Effect.flip(Layer.build(Heartbeat.layer(options)))

describe("Heartbeat", () => {
  it("has the defaults of Cassandra, and the defaults of Serf for dead members", () => {
    assert.deepStrictEqual(Heartbeat.defaults, {
      gossipInterval: 1000,
      phiThreshold: 8,
      reconnectInterval: 30_000,
      deadRetention: 86_400_000,
      maxMembers: 16_384
    })
  })

  const wrong: ReadonlyArray<readonly [string, Heartbeat.Options]> = [
    ["gossipInterval", { gossipInterval: 9 }],
    ["gossipInterval", { gossipInterval: "2 hours" }],
    ["gossipInterval", { gossipInterval: "soon" as never }],
    ["phiThreshold", { phiThreshold: 0.5 }],
    ["phiThreshold", { phiThreshold: 17 }],
    ["phiThreshold", { phiThreshold: Number.NaN }],
    ["reconnectInterval", { reconnectInterval: 99 }],
    ["deadRetention", { deadRetention: 999 }],
    ["maxMembers", { maxMembers: 0 }]
  ]
  for (const [option, options] of wrong) {
    const given = String(options[option as keyof Heartbeat.Options])
    it.effect(`rejects ${option} ${given} and describes valid values`, () =>
      Effect.gen(function*() {
        const error = yield* failure(options)
        assert.deepInclude(error.reason, { _tag: "InvalidOption", option })
        assert.match(error.message, new RegExp(`^option ${option}: got .+, expected a `))
      }))
  }

  it.effect("reads and checks options from Config", () =>
    Effect.gen(function*() {
      const read = (env: Record<string, string>) => Heartbeat.config.parse(ConfigProvider.fromUnknown(env))
      assert.deepStrictEqual(yield* read({}), Heartbeat.defaults)
      assert.strictEqual((yield* read({ phiThreshold: "9.5" })).phiThreshold, 9.5)
      assert.strictEqual((yield* Effect.flip(read({ phiThreshold: "many" })))._tag, "ConfigError")
      const build = (env: Record<string, string>) =>
        Layer.build(Heartbeat.layerConfig()).pipe(
          Effect.provideService(ConfigProvider.ConfigProvider, ConfigProvider.fromUnknown(env))
        )
      yield* build({ gossipInterval: "2 seconds" })
      const error = yield* Effect.flip(Layer.build(Heartbeat.layerConfig({ phiThreshold: Config.succeed(17) })))
      assert(error._tag === "GossipError")
      assert.strictEqual(error.reason._tag, "InvalidOption")
      yield* Layer.build(Heartbeat.layerConfig({ phiThreshold: Config.succeed(10) }))
    }))

  it.effect("`bounds` returns the longest time to detect a crash and to heal a partition", () =>
    Effect.gen(function*() {
      const { detection, healing } = yield* Heartbeat.bounds(5)
      // the detection time is the sum of 8 * ln 10 intervals of 2 s, 8 rounds to spread the last heartbeat, one round
      // until the next check, 4 s for a refutation, and 3 gossip rounds
      assert.strictEqual(Duration.toMillis(detection), Math.ceil(8 * Math.LN10 * 2000 + 8000 + 1000 + 4000 + 600))
      assert.strictEqual(Duration.toMillis(healing), Duration.toMillis(detection) + 120_000)
      // the digests of a large cluster need several datagrams
      const [large, twice] = [yield* Heartbeat.bounds(520), yield* Heartbeat.bounds(1024)]
      assert.approximately(Duration.toMillis(twice.detection) / Duration.toMillis(large.detection), 1024 / 520, 0.1)
      assert.deepInclude(yield* reasonOf(Heartbeat.bounds(5, { phiThreshold: 0 })), {
        _tag: "InvalidOption",
        option: "phiThreshold"
      })
    }))
})
