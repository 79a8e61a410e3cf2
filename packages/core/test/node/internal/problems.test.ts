import { assert, describe, it } from "@effect/vitest"
import { Problems } from "../../../src/node/problems.ts"
import type { Diagnosis } from "../../../src/node/Status.ts"

const raisedAt = (times: ReadonlyArray<number>, diagnosis: Diagnosis = { kind: "Disk" }) => {
  const problems = new Problems("a")
  for (const time of times) problems.report("the disk fails. Replace it", diagnosis, time)
  return (now: number) => problems.current({ kind: "Disk", severity: "Warning" }, now).length > 0
}

describe("a problem without a check of its cause", () => {
  it("ends 15 s after a single occurrence", () => {
    assert.deepStrictEqual([14_000, 15_000].map(raisedAt([0])), [true, false])
  })

  it("lasts longer if it recurs rarely", () => {
    assert.deepStrictEqual([89_000, 90_000].map(raisedAt([0, 30_000])), [true, false])
  })

  it("needs a series of occurrences if it has a grace period", () => {
    const diagnosis = { kind: "Disk", gracePeriod: 2000 }
    assert.isTrue(raisedAt([0, 1000, 2000], diagnosis)(2000))
    assert.isFalse(raisedAt([0, 30_000], diagnosis)(30_000))
  })
})
