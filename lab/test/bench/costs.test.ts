import { assert, describe, it } from "vitest"
import { compare } from "../../src/bench/costs/measure.ts"

const rounds = (...figures: ReadonlyArray<number>) => figures.map((now) => ({ reference: 100, now }))
const against100 = (...times: ReadonlyArray<number>) => compare(rounds(...times), { atMost: 1 })

describe("a row of pnpm bench costs", () => {
  it("holds if the working tree is faster", () => {
    assert.include(against100(90, 99), { holds: true, roundsAgree: true })
  })

  it("does not hold if the working tree is 1 % slower", () => {
    assert.include(against100(101, 101), { holds: false, roundsAgree: true })
  })

  it("does not hold if a rate is below its lower bound", () => {
    assert.include(compare(rounds(140, 149), { atLeast: 1.5 }), { holds: false, roundsAgree: true })
  })

  it("reports noise, and makes no allowance for it", () => {
    assert.include(against100(90, 120), { holds: false, roundsAgree: false })
  })
})
