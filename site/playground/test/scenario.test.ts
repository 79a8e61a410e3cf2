import { assert, describe, it } from "@effect/vitest"
import { defaults, format, maxSteps, parse, type Scenario } from "../src/run/scenario.ts"

describe("the URL of a scenario", () => {
  it("keeps the settings and the steps", () => {
    const scenario: Scenario = {
      settings: {
        view: "crash",
        seed: "a&b #ü",
        nodes: 100,
        method: "anti-entropy",
        mode: "pushPull",
        k: 3,
        loss: 10,
        detector: "bus"
      },
      steps: [{ tick: 3, kind: "cut", node: 50 }, { tick: 3, kind: "publish", node: 0 }]
    }
    assert.deepStrictEqual(parse(format(scenario)), scenario)
  })

  it("gives invalid settings their defaults, and leaves out invalid steps", () => {
    assert.deepStrictEqual(
      parse("#nodes=101&k=1.5&loss=10&method=x&seed=&steps=9.kill.50_-1.kill.0_x_1e9.cut.1_2.kill.1"),
      {
        settings: { ...defaults, loss: 10 },
        steps: [{ tick: 2, kind: "kill", node: 1 }]
      }
    )
  })

  it("has a limited number of steps", () => {
    assert.lengthOf(parse(`#steps=${"1.kill.1_".repeat(1000)}`).steps, maxSteps)
  })
})
