import { assert, describe, it } from "@effect/vitest"
import { TerminalCapabilities } from "effect/cli"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as SubscriptionRef from "effect/SubscriptionRef"
import * as Terminal from "effect/Terminal"
import * as TestClock from "effect/testing/TestClock"
import { stripVTControlCharacters as plain } from "node:util"
import { Cluster, type Processes } from "./cluster.ts"
import { header, type Lane, line, widthOf } from "./diagram.ts"
import { Display } from "./display.ts"
import { namesOf } from "./scenario.ts"

describe("the diagram of the demo", () => {
  it("draws an arrow from the sender to the receiver, below their names", () => {
    const names = namesOf(5)
    const conditions = ["running", "running", "running", "killed", "paused"] as const
    const lanes = names.map((name, index): Lane => ({
      name,
      condition: conditions[index],
      stroke: index === 0 ? "thick" : "thin"
    }))
    const tell = (from: string, to: string) => line(lanes, 5, 1500, { text: "tells", color: "cyan", at: [to], from })
    assert.deepStrictEqual([...header(names, 5), tell("n1", "n3"), tell("n3", "n2")].map(plain), [
      "          n1   n2   n3   n4   n5",
      "   1.5 s  ┠────────►●         ┊  tells",
      "   1.5 s  ┃    ●◄───┨         ┊  tells"
    ])
  })

  it.each([80, 140])("fits into %i columns with any number of processes", (columns) => {
    for (let nodes = 3; nodes <= 30; nodes++) {
      const [names, width] = [namesOf(nodes), widthOf(nodes, columns)]
      const lanes = names.map((name): Lane => ({ name, condition: "running", stroke: "thin" }))
      const row = line(lanes, width, 56_000, { text: "x".repeat(38), color: "cyan", at: [`n${nodes}`], from: "n1" })
      assert.include(row, "●")
      for (const text of [...header(names, width), row]) assert.isAtMost(plain(text).length, columns, text)
    }
  })

  it("names 20 lanes only in a wide terminal", () => {
    const headerIn = (columns: number) => header(namesOf(20), widthOf(20, columns)).join()
    assert.strictEqual(headerIn(120), "")
    assert.include(headerIn(140), "n19 n20")
  })

  it.effect("shows the awaited event in a terminal without colours, and never hides the cursor", () =>
    Effect.gen(function*() {
      let output = ""
      yield* Display.use(({ showing }) =>
        TestClock.adjust("200 millis").pipe(showing(() => ({ text: "waiting", color: "red", at: ["n1"] })))
      ).pipe(
        Effect.provide(Layer.provide(Display.layer(["n1"], false), [
          Layer.mock(Cluster, { processes: yield* SubscriptionRef.make<Processes>(new Map()) }),
          Layer.mock(Terminal.Terminal, {
            "~effect/Terminal": "~effect/Terminal",
            columns: Effect.succeed(80),
            display: (text) => Effect.sync(() => {
              output += text
            })
          })
        ])),
        Effect.provideService(TerminalCapabilities.TerminalCapabilities, {
          canAnimate: true,
          canColor: false,
          canPrompt: true
        })
      )
      assert.include(output, "   0.2 s  ●  waiting")
      assert.isTrue(output.endsWith("\r\x1b[K"))
      // a killed demo could not show it again
      assert.notInclude(output, "\x1b[?25l")
    }))
})
