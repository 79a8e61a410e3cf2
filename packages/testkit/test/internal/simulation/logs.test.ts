import { ClusterBus, LocalNode, Protocol, Swim } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Logger, Schema } from "effect"
import * as Simulation from "../../../src/Simulation.ts"
import * as Timeline from "../../../src/Timeline.ts"

const stepsOf = <E>(options: Simulation.RunOptions, program: Simulation.Program<unknown, E>): string =>
  Timeline.text(Simulation.record(options, program).timeline)

describe("the steps of a run", () => {
  it("say why nodes with different membership protocols do not agree", () => {
    const steps = stepsOf(
      { nodes: 2, parts: (_, index) => index === 0 ? Swim.layer() : ClusterBus.layer() },
      (sim) => sim.until(sim.isAgreed, { atMost: "5 seconds" })
    )
    assert.match(steps, /n\d warns: .*membership protocol/)
  })

  it.each([
    ["is too large", "x".repeat(5000), /n0 warns: dropped the message chat\/Say .* the limit is/],
    ["violates its schema", "", /n0 logs an error: the protocol chat has a defect.* at \["text"\]/]
  ])("say that the message of a protocol %s", (_, text, warning) => {
    const chat = Protocol.make({
      name: "chat",
      messages: Schema.Union([Schema.TaggedStruct("chat/Say", { text: Schema.NonEmptyString })]),
      make: (context) => ({
        start: () => {},
        receive: () => {},
        onMember: ({ address }) => context.send(address, { _tag: "chat/Say", text })
      })
    })
    const steps = stepsOf(
      { nodes: 2 },
      (sim) =>
        Effect.andThen(sim.on("n0", LocalNode.LocalNode.use((node) => node.attach(chat))), sim.advance("1 second"))
    )
    assert.match(steps, warning)
  })

  it("keep a warning that many later steps follow, and show a repeated warning once", () => {
    const steps = stepsOf({ nodes: 1 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.on("n0", Effect.logWarning("the first warning"))
        for (let index = 0; index < 50; index++) {
          yield* sim.note(`note ${index}`)
          yield* sim.on("n0", Effect.logError("the same error", new Error("no tea")))
        }
        yield* sim.on("n0", Effect.logInfo("no warning"))
      }))
    assert.deepStrictEqual(steps.match(/n0 .*/g), [
      "n0 warns: the first warning",
      "n0 logs an error: the same error Error: no tea"
    ])
  })

  it.effect.each([["None", []], ["Error", ["Error"]], ["Info", ["Info", "Warn", "Error"]]] as const)(
    "leave the test's logger with the lines from `minimumLogLevel` on: %s",
    ([minimumLogLevel, expected]) =>
      Effect.gen(function*() {
        const levels: Array<string> = []
        const logger = Logger.make(({ logLevel, message }) => String(message) === "mine" && levels.push(logLevel))
        const log = Effect.all([Effect.logInfo("mine"), Effect.logWarning("mine"), Effect.logError("mine")])
        const run = Simulation.runEffect({ nodes: 1, minimumLogLevel }, (sim) => sim.on("n0", log), () => {})
        yield* Effect.provide(run, Logger.layer([logger]))
        assert.deepStrictEqual<unknown>(levels, expected)
      })
  )
})
