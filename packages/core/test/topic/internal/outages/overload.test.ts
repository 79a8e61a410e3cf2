import { assert, describe, it } from "@effect/vitest"
import { maxCatchUpTime } from "../../../../src/broadcast/upperLayer.ts"
import { OverloadDetector } from "../../../../src/topic/internal/outages/overload.ts"

const maxOutage = 55_000
const detectionTime = 30_000

/** The whole seconds that a node needs to catch up after an outage. */
const catchUp = Math.floor(maxCatchUpTime / 1000)

/** Checks once per second, and returns the seconds in which a gap is due. */
const gapsOf = ([from, to]: readonly [number, number], memberChanges: ReadonlyArray<number>): Array<number> => {
  const overload = new OverloadDetector(maxOutage)
  const gaps: Array<number> = []
  for (let second = 0; second <= 300; second++) {
    if (memberChanges.includes(second)) overload.onMemberChange(second * 1000)
    const secondsBehind = second >= from && second <= to ? second - from : 0
    if (overload.check(second * 1000, secondsBehind * 1000, detectionTime)) gaps.push(second)
  }
  return gaps
}

describe("an overload", () => {
  it.each(
    [
      // title, the overload, the changes of members, the gaps
      ["causes no gap while all publishers keep running", [0, 170], [], []],
      ["causes no gap if it ends before a message can expire", [100, 155], [120], []],
      ["causes one gap when it becomes long, if a member has changed in it", [100, 170], [120], [156]],
      ["causes a further gap for each later change", [100, 170], [120, 160], [156, 160]],
      ["causes a gap for a member whose last messages the node was still fetching", [100, 170], [100 - catchUp], [156]],
      ["causes no gap for a member that has changed well before", [100, 170], [99 - catchUp], []],
      ["causes a gap for a crash that the node detects only afterwards", [100, 170], [200], [200]],
      ["causes no gap for a member that changes long afterwards", [100, 170], [201], []]
    ] as const
  )("%s", (_, overload, memberChanges, gaps) => {
    assert.deepStrictEqual(gapsOf(overload, memberChanges), [...gaps])
  })
})
