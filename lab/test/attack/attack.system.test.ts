import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { attacks, observe } from "../../src/attack/attacks.ts"
import { type Result, type Setting, settings, violations } from "../../src/attack/model.ts"
import { figuresOf } from "../../src/attack/report.ts"
import { runCommand } from "../support/runCommand.ts"

const isScale = process.env.TEST_SCALE === "true"

const claim = { name: "test", about: "", failsIn: ["noKeys"] } as const

describe("pnpm lab attack", () => {
  it.live("prints figures that meet all bounds", () =>
    Effect.gen(function*() {
      const only = isScale ? attacks.map(({ name }) => name).join() : "takeover"
      const { stdout } = yield* runCommand("attack", "--only", only, "--threads", "1", "--json")
      assert.deepInclude(JSON.parse(stdout.split("\n").at(-1)!), { violations: [], holds: true })
    }))

  const frames = isScale ? 1_000_000 : 5000
  for (const setting of settings.filter((each) => each !== "defencesOff")) {
    it(`meets the bounds for ${frames} mutated frames in the setting ${setting}`, () => {
      const result = observe("mutated-frames", { setting, seed: "test", frames })
      assert.isAbove(result.bytesSent, 10 * frames)
      assert.deepStrictEqual(
        violations({ ...claim, failsIn: [], succeedsIn: ["noKeys"] }, setting, result),
        []
      )
    })
  }

  it("does not hold if a bound is missed", () => {
    const damage = { members: 0, entries: 0, messages: 0 }
    const harmless = { harm: 0, effect: "none", bytesSent: 10, bytesReturned: 10, damage, viewChanges: 0, defects: 0 }
    const holds = (setting: Setting, result: Partial<Result>) =>
      figuresOf([{ claim, setting, result: { ...harmless, ...result } }]).holds
    assert.isTrue(holds("outsider", {}))
    assert.isTrue(holds("defencesOff", { harm: 1 }))
    assert.isFalse(holds("defencesOff", {}))
    assert.isFalse(holds("noKeys", { harm: 1 }))
    assert.isFalse(holds("outsider", { harm: 1 }))
    assert.isFalse(holds("outsider", { bytesReturned: 11 }))
    assert.isFalse(holds("outsider", { viewChanges: 1 }))
    assert.isFalse(holds("noKeys", { defects: 1 }))
    assert.isFalse(holds("outsider", { damage: { members: 0, entries: 1, messages: 0 } }))
  })
})
