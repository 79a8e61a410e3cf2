import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import { Console, Effect, Layer } from "effect"
import { TestClock } from "effect/testing"
import { format } from "node:util"
import type { Entry } from "../../src/internal/devLog.ts"
import * as LogBuffer from "../../src/internal/logBuffer.ts"

/** Returns the lines that Effect's default logger prints while the node b joins the node a. */
const logOfJoin = (): ReadonlyArray<string> => {
  const lines: Array<string> = []
  const log = (...parts: ReadonlyArray<unknown>) => lines.push(format(...parts))
  const parts = Layer.succeed(Console.Console, { ...console, log })
  Simulation.runSync({ nodes: ["a", "b"], parts, minimumLogLevel: "Info" }, (sim) => sim.advance("3 seconds"))
  return lines
}

const realLines = logOfJoin()
const joined = realLines.find((line) => line.includes("member b"))!
const joinedThroughSeed = realLines.find((line) => line.includes("through"))!

const start = Effect.fnUntraced(function*(...lines: ReadonlyArray<string>) {
  const printed: Array<string> = []
  const log = yield* LogBuffer.make((entry) =>
    Effect.sync(() => void printed.push(entry._tag === "Line" ? entry.line : entry._tag))
  )
  for (const line of lines) yield* log({ _tag: "Line", name: "a", line })
  return { log, printed }
})

describe("the log of `dev`", () => {
  it.effect("begins with the links, which replace the lines about the first joins", () =>
    Effect.gen(function*() {
      const { log, printed } = yield* start("hello", joined, joinedThroughSeed)
      yield* log({ _tag: "Ready", dashboard: "", nodes: [] })
      yield* log({ _tag: "Line", name: "a", line: joined })
      assert.deepStrictEqual(printed, ["Ready", "hello", joined])
    }))

  it.effect("hides that a stopping node has joined a seed", () =>
    Effect.gen(function*() {
      const { log, printed } = yield* start()
      yield* log({ _tag: "Stopping" })
      yield* log({ _tag: "Line", name: "b", line: joinedThroughSeed })
      assert.deepStrictEqual(printed, ["Stopping"])
    }))

  it.effect.each<Entry>([{ _tag: "Ended", name: "a", status: 1 }, { _tag: "Stopping" }])(
    "loses no line at $_tag",
    (entry) =>
      Effect.gen(function*() {
        const { log, printed } = yield* start("a defect", joined)
        yield* log(entry)
        assert.deepStrictEqual(printed, ["a defect", joined, entry._tag])
      })
  )

  it.effect("appears after 10 s if the cluster is not ready", () =>
    Effect.gen(function*() {
      const { printed } = yield* start("a warning")
      yield* TestClock.adjust("9 seconds")
      assert.deepStrictEqual(printed, [])
      yield* TestClock.adjust("1 second")
      assert.deepStrictEqual(printed, ["a warning"])
    }))

  it.effect("appears at once with an error", () =>
    Effect.map(start("hello", "[12:00:00.000] ERROR (#7): no"), ({ printed }) => assert.lengthOf(printed, 2)))

  it.effect("keeps a long line that only quotes lines about joins", () =>
    Effect.gen(function*() {
      const { log, printed } = yield* start(" INFO (#1): joined the cluster through ".repeat(100_000))
      yield* log({ _tag: "Ready", dashboard: "", nodes: [] })
      assert.lengthOf(printed, 2)
    }))

  it.effect("holds at most 200 lines back", () =>
    Effect.map(start(...Array<string>(201).fill("x")), ({ printed }) => assert.lengthOf(printed, 201)))
})
