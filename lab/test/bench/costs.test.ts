import { assert, describe, it } from "vitest"
import { boundsAgainstCommit, compare } from "../../src/bench/costs/measure.ts"

const rounds = (...figures: ReadonlyArray<number>) => figures.map((now) => ({ reference: 100, now }))
const against100 = (...times: ReadonlyArray<number>) => compare(rounds(...times), boundsAgainstCommit({}))

describe("a row of pnpm bench costs", () => {
  it("holds against a commit if the working tree is at most 10% slower", () => {
    assert.include(against100(90, 109), { holds: true, roundsAgree: true })
    assert.include(against100(111, 111), { holds: false, roundsAgree: true })
  })

  it("holds against a commit if a rate is at most 10% lower", () => {
    const bounds = boundsAgainstCommit({ isHigherBetter: true })
    assert.include(compare(rounds(91, 150), bounds), { holds: true, roundsAgree: true })
    assert.include(compare(rounds(89, 89), bounds), { holds: false, roundsAgree: true })
  })

  it("has no verdict without a bound", () => {
    assert.isNull(compare(rounds(500), {}).holds)
  })

  it("reports noise, and drops no round", () => {
    assert.include(against100(100, 130), { holds: false, roundsAgree: false })
  })
})
