import { DirectMail, PushThenPull } from "@effect-gossip/core"
import { assert, it } from "@effect/vitest"
import { ConfigProvider, Effect } from "effect"

it.effect("DirectMail reads its options from Config", () =>
  Effect.gen(function*() {
    const read = (env: Record<string, string>) => DirectMail.config.parse(ConfigProvider.fromUnknown(env))
    const options = yield* read({ roundInterval: "1 second" })
    assert.deepStrictEqual(options, { burst: 512, roundInterval: 1000 })
    assert.strictEqual((yield* DirectMail.make(options)).roundInterval, 1000)
    assert.include((yield* Effect.flip(read({ burst: "0" }))).message, "burst")
  }))

it.effect("PushThenPull reads its options from Config", () =>
  Effect.gen(function*() {
    const read = (env: Record<string, string>) => PushThenPull.config.parse(ConfigProvider.fromUnknown(env))
    const options = yield* read({ fanOut: "0", pull: "always", roundInterval: "1 second", eager: "false" })
    assert.deepStrictEqual(options, {
      fanOut: 0,
      extra: 2,
      pull: "always",
      roundInterval: 1000,
      batchInterval: 0,
      eager: false
    })
    assert.strictEqual((yield* PushThenPull.make(options)).roundInterval, 1000)
    assert.include((yield* Effect.flip(read({ pull: "never" }))).message, "pull")
  }))
