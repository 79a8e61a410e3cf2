import { assert, describe, it } from "@effect/vitest"
import { checkDeaths, type Log } from "./logs.ts"

const start = Date.UTC(2030, 0, 1, 23, 59)
const second = (count: number) => start + 1000 * count

/** The log of `a`, which declares `b` dead 100 s after the start. That is after midnight. */
const observer: Log = {
  name: "a",
  text: "[00:00:40.000] INFO (#7): member b at 10.0.30.2:7946 died, according to c { node: 'a' }\n",
  startedAt: start,
  end: { _tag: "None" }
}
const b = (end: Log["end"]): Log => ({ name: "b", text: "", startedAt: start, end })
const splitUntil = (count: number) => [{ from: start, until: second(count) }]

describe("the check of the deaths in a soak run", () => {
  it("accepts a death only after the end of the process", () => {
    const problemsIfKilledAt = (count: number) =>
      checkDeaths([observer, b({ _tag: "Killed", at: second(count) })], []).problems
    assert.isEmpty(problemsIfKilledAt(99))
    assert.include(problemsIfKilledAt(101)[0], "member b")
  })

  it("accepts the death of a running process for 30 s after a split", () => {
    const logs = [observer, b({ _tag: "None" })]
    assert.isEmpty(checkDeaths(logs, splitUntil(71)).problems)
    assert.lengthOf(checkDeaths(logs, splitUntil(69)).problems, 1)
  })

  it("fails if no log has the death of a killed process", () => {
    assert.include(checkDeaths([b({ _tag: "Killed", at: second(1) })], []).problems[0], "no log says")
  })
})
