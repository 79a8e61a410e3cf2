import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as RumorMongering from "../../src/broadcast/RumorMongering.ts"
import { Strategy } from "../../src/broadcast/Strategy.ts"

describe("RumorMongering", () => {
  const wrong: ReadonlyArray<readonly [string, RumorMongering.Options]> = [
    ["mode", { mode: "shout" as never }],
    ["interest", { interest: "some" as never }],
    ["k", { stop: "counter", k: 0 }],
    ["k", { k: 1.5 }],
    ["k", { stop: "coin", k: 101 }],
    ["connectionLimit", { connectionLimit: 0 }],
    ["connectionLimit", { connectionLimit: 1001 }],
    ["hunting", { hunting: -1 }],
    ["hunting", { hunting: 101 }],
    ["roundInterval", { roundInterval: 9 }],
    ["roundInterval", { roundInterval: "2 hours" }],
    ["eager", { eager: "very" as never }]
  ]
  for (const [option, options] of wrong) {
    it.effect(`refuses ${JSON.stringify(options)}`, () =>
      Effect.gen(function*() {
        const error = yield* Effect.flip(RumorMongering.make(options))
        assert.deepInclude(error.reason, { _tag: "InvalidOption", option })
        assert.deepInclude((yield* Effect.flip(Layer.build(RumorMongering.layer(options)))).reason, {
          _tag: "InvalidOption",
          option
        })
      }))
  }

  it.effect("accepts the smallest and largest valid value of each option", () =>
    Effect.gen(function*() {
      for (
        const options of [
          { stop: "counter", k: 1, connectionLimit: 1, hunting: 0, roundInterval: 10 },
          { stop: "coin", k: 100, connectionLimit: 1000, hunting: 100, roundInterval: "1 hour" }
        ] as const
      ) {
        const strategy = yield* RumorMongering.make(options)
        assert.strictEqual(strategy.name, "rumor-mongering")
      }
      const given = yield* Effect.provide(Strategy, RumorMongering.layer({ roundInterval: "1 second" }))
      assert.strictEqual(given.roundInterval, 1000)
    }))
})
