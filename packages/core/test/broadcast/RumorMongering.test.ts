import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Broadcast } from "../../src/broadcast/Broadcast.ts"
import * as RumorMongering from "../../src/broadcast/RumorMongering.ts"
import { Strategy } from "../../src/broadcast/Strategy.ts"
import { reasonOf } from "../support/failures.ts"
import { post, runPair } from "./pair.ts"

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
        assert.deepInclude(yield* reasonOf(Layer.build(RumorMongering.layer(options))), {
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

describe("nodes with rumor mongering", () => {
  const report = Broadcast.use(({ reports }) => Effect.map(reports, (all) => all.get("rumor-mongering")))
  const sentPayloads = Effect.map(report, (counts) => counts?.payloadMessages ?? 0)

  /** Returns whether a rumor gets from a node with the first options to a node with the second options. */
  const arrives = (publisher: RumorMongering.Options, receiver: RumorMongering.Options) =>
    runPair(
      [RumorMongering.layer(publisher), RumorMongering.layer(receiver)],
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", post)
        yield* sim.advance("1 second")
        return (yield* sim.on("n1", report))?.delivered === 1
      })
    )

  /** Publishes rumors one after another while the only peer is cut off. Returns how often the node sends each one. */
  const sendsWithoutAnswer = (options: RumorMongering.Options, rumors: number) => {
    const strategy = RumorMongering.layer({ k: 3, roundInterval: "10 millis", eager: false, ...options })
    return runPair(
      [strategy, strategy],
      Effect.fnUntraced(function*(sim) {
        yield* sim.partition(["n1"])
        const sends: Array<number> = []
        for (let index = 0; index < rumors; index++) {
          const before = yield* sim.on("n0", sentPayloads)
          yield* sim.on("n0", post)
          yield* sim.advance("200 millis")
          sends.push((yield* sim.on("n0", sentPayloads)) - before)
        }
        return sends
      })
    )
  }

  it.each(
    [
      ["push", "sends its rumors, and fetches none", { sends: true, fetches: false }],
      ["pull", "fetches rumors, and sends none unasked", { sends: false, fetches: true }],
      ["pushPull", "sends and fetches rumors", { sends: true, fetches: true }]
    ] as const
  )("with the mode %s, a node %s", (mode, _, expected) => {
    // the peer has the mode in which it does not move the rumor by itself
    const sends = arrives({ mode }, { mode: "push" })
    const fetches = arrives({ mode: "pull" }, { mode })
    assert.deepStrictEqual({ sends, fetches }, expected)
  })

  it("a contact without an answer counts towards k if the node is blind, but not with feedback", () => {
    assert.deepStrictEqual(sendsWithoutAnswer({ interest: "blind" }, 1), [3])
    assert.isAbove(sendsWithoutAnswer({ interest: "feedback" }, 1)[0]!, 10)
  })

  it("a counter stops each rumor after k contacts, and a coin after a random number of them", () => {
    assert.deepStrictEqual(sendsWithoutAnswer({ interest: "blind", stop: "counter" }, 12), Array(12).fill(3))
    assert.isAbove(new Set(sendsWithoutAnswer({ interest: "blind", stop: "coin" }, 12)).size, 1)
  })

  it.each([true, false])("a node pushes a rumor before the next round only if it is eager (eager: %s)", (eager) => {
    const strategy = RumorMongering.layer({ eager, roundInterval: "1 second" })
    const sent = runPair([strategy, strategy], (sim) => sim.on("n0", Effect.andThen(post, sentPayloads)))
    assert.strictEqual(sent, eager ? 1 : 0)
  })
})
