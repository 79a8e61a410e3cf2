import { ClusterBus, LocalNode, Protocol, ReplicaStore, ReplicatedMap, Swim } from "@effect-gossip/core"
import { assert, describe, it } from "@effect/vitest"
import { Effect, Layer, Logger, References, Schema } from "effect"
import { logTo } from "../../../../core/test/support/logs.ts"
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

  it("keep a fault that many later steps follow", () => {
    const steps = stepsOf({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* sim.partition(["n1"])
        for (let index = 0; index < 50; index++) yield* sim.note(`note ${index}`)
      }))
    assert.match(
      steps,
      /^the last 30 of \d+ steps, and the last faults before them:\n.* n1 is partitioned .*\n.* note 2\d\n/
    )
  })

  it("keep a kill and the restart after it, but no orderly restart", () => {
    const steps = stepsOf({ nodes: 2 }, (sim) =>
      Effect.gen(function*() {
        yield* Effect.andThen(sim.kill("n1"), sim.start("n1"))
        yield* Effect.andThen(sim.stop("n1"), sim.start("n1"))
        for (let index = 0; index < 50; index++) yield* sim.note(`note ${index}`)
      }))
    assert.deepStrictEqual(steps.match(/n1 .*/g), ["n1 is killed", "n1 starts again"])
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

describe("the log of a node", () => {
  class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

  const disk = ReplicaStore.layerKeyValueStore()
  const options = { nodes: 1, layer: Flags.layer, parts: disk, minimumLogLevel: "Error" } as const
  const write = (sim: Simulation.Simulation<Flags>) => sim.on("n0", Flags.use((flags) => flags.set("sale", true)))

  it.effect("has no errors from the end of a run with a disk, whether or not the run is recorded", () =>
    Effect.gen(function*() {
      const lines: Array<string> = []
      yield* Effect.provide(Simulation.runEffect(options, write), logTo(lines))
      yield* Effect.provide(Simulation.runEffect(options, write, () => {}), logTo(lines))
      assert.deepStrictEqual(lines, [])
    }))

  it("has no such errors if the logger is one of the parts", () => {
    const lines: Array<string> = []
    Simulation.runSync({ ...options, parts: Layer.merge(disk, logTo(lines)) }, write)
    assert.deepStrictEqual(lines, [])
  })

  it.effect("has the errors of the finalizers at an orderly stop", () =>
    Effect.gen(function*() {
      const lines: Array<string> = []
      const layer = Layer.effectDiscard(Effect.addFinalizer(() => Effect.logError("mine")))
      const run = Simulation.runEffect({ nodes: 1, layer, minimumLogLevel: "Error" }, (sim) => sim.stop("n0"))
      yield* Effect.provide(run, logTo(lines))
      assert.deepStrictEqual(lines, ["mine"])
    }))

  it.effect("has the lines of an effect that lowers its own log level", () =>
    Effect.gen(function*() {
      const lines: Array<string> = []
      const log = Effect.provideService(Effect.logInfo("mine"), References.MinimumLogLevel, "Debug")
      yield* Effect.provide(Simulation.runEffect({ nodes: 1 }, (sim) => sim.on("n0", log)), logTo(lines))
      assert.deepStrictEqual(lines, ["mine"])
    }))
})
