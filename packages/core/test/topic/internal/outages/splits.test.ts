import { assert, describe, it } from "@effect/vitest"
import { maxCatchUpTime } from "../../../../src/broadcast/upperLayer.ts"
import { SplitDetector } from "../../../../src/topic/internal/outages/splits.ts"

/** The whole seconds that a node needs to catch up after an outage. */
const catchUp = Math.floor(maxCatchUpTime / 1000)

/** An event, and the second in which it happens. A member is lost with the second of its last message. */
type Event =
  | readonly [second: number, event: "lost", id: string, lastContact: number]
  | readonly [second: number, event: "dead" | "returns", id: string]
  | readonly [second: number, event: "new member"]

interface Case {
  readonly events: ReadonlyArray<Event>
  /** The process runs no checks between these two seconds. */
  readonly pause?: readonly [number, number]
  readonly expected: ReadonlyArray<string>
}

/** Checks at the end of each second. A split is long after 55 s, and the detection of a failure takes up to 30 s. */
const findingsOf = ({ events, pause }: Case): Array<string> => {
  const findings = new Set<string>()
  let second = 0
  const splits = new SplitDetector(
    { maxOutage: 55_000, checkInterval: 1000 },
    { onLong: () => findings.add(`long at ${second}`), onEnd: () => findings.add(`ends at ${second}`) }
  )
  for (; second <= 400; second++) {
    const now = second * 1000
    for (const event of events.filter(([at]) => at === second)) {
      if (event[1] === "lost") splits.onLoss(event[2], now, event[3] * 1000, 30_000)
      else if (event[1] === "dead") splits.onDeath(event[2], now)
      else if (event[1] === "returns") splits.onReturn(event[2], now)
      else splits.onNewMember(now)
    }
    const isPaused = pause !== undefined && second > pause[0] && second < pause[1]
    if (!isPaused) splits.check(now)
  }
  return [...findings]
}

const test = (cases: Record<string, Case>): void => {
  for (const [title, each] of Object.entries(cases)) {
    it(title, () => assert.deepStrictEqual(findingsOf(each), [...each.expected]))
  }
}

const bothLost = (second: number, lastContact: number): Array<Event> => [
  [second, "lost", "a", lastContact],
  [second, "lost", "b", lastContact]
]

describe("which members form a split", () => {
  test({
    "a single member is no split, however long it is missing": {
      events: [[12, "lost", "a", 10], [18, "dead", "a"], [200, "new member"], [300, "returns", "a"]],
      expected: []
    },
    "two members form a split if one partition may hide both": {
      events: [[12, "lost", "a", 10], [18, "dead", "a"], [20, "lost", "b", 18], [26, "dead", "b"]],
      expected: ["long at 74"]
    },
    "two crashes are no split if the second member was heard after the first death": {
      events: [[12, "lost", "a", 10], [18, "dead", "a"], [20, "lost", "b", 19], [26, "dead", "b"]],
      expected: []
    },
    "a repeated report of the first death does not make two crashes a split": {
      events: [[12, "lost", "a", 10], [18, "dead", "a"], [20, "lost", "b", 19], [30, "dead", "a"]],
      expected: []
    },
    "a member that is only suspected forms a split with a much later one": {
      events: [[12, "lost", "a", 10], [102, "lost", "b", 100]],
      expected: ["long at 156"]
    },
    "an earlier crash does not hide a split": {
      events: [[12, "lost", "c", 10], [18, "dead", "c"], ...bothLost(102, 100)],
      expected: ["long at 156"]
    },
    "a member that was never reachable is no part of a split": {
      events: [[12, "lost", "a", 10], [12, "dead", "b"], [100, "returns", "b"]],
      expected: []
    }
  })
})

describe("the beginning of a split", () => {
  test({
    "is the last message of its members": {
      events: bothLost(110, 100),
      expected: ["long at 156"]
    },
    "is at most one detection time ago, because healthy members may rarely talk": {
      events: bothLost(130, 0),
      expected: ["long at 156"]
    },
    "is the start of a pause, if the last messages may have waited in the socket": {
      pause: [100, 140],
      events: bothLost(145, 140),
      expected: ["long at 156"]
    },
    "is the start of a pause, also if the members are lost before the next check": {
      pause: [100, 140],
      events: bothLost(140, 140),
      expected: ["long at 156"]
    },
    "stays the last message, if that came before a pause": {
      pause: [105, 110],
      events: bothLost(112, 100),
      expected: ["long at 156"]
    },
    "is not the start of a pause, if the members were heard well after it": {
      pause: [50, 99],
      events: bothLost(105, 100),
      expected: ["long at 156"]
    },
    "is not moved by a check that is only a little late": {
      pause: [98, 100],
      events: bothLost(105, 100),
      expected: ["long at 156"]
    }
  })
})

describe("the end of a split", () => {
  const split = bothLost(12, 10)
  test({
    "is not reported if the members return in time": {
      events: [...split, [65, "returns", "a"], [65, "returns", "b"]],
      expected: []
    },
    "is reported once for members that return one after the other": {
      events: [...split, [100, "returns", "a"], [100 + catchUp, "returns", "b"]],
      expected: ["long at 66", "ends at 100"]
    },
    "is reported again for a member that returns much later": {
      events: [...split, [100, "returns", "a"], [101 + catchUp, "returns", "b"]],
      expected: ["long at 66", "ends at 100", `ends at ${101 + catchUp}`]
    },
    "is reported if the split has become long since the last check": {
      events: [...split, [66, "returns", "a"], [66, "returns", "b"]],
      expected: ["long at 66", "ends at 66"]
    },
    "is reported once for the new members of one deploy": {
      events: [...split, [100, "new member"], [155, "new member"]],
      expected: ["long at 66", "ends at 100"]
    },
    "is not reported in all later deploys after two crashes": {
      events: [...split, [100, "new member"], [200, "new member"], [300, "new member"]],
      expected: ["long at 66", "ends at 100", "ends at 200"]
    },
    "is reported when a member returns that only seemed to be replaced": {
      events: [...split, [100, "new member"], [200, "returns", "a"]],
      expected: ["long at 66", "ends at 100", "ends at 200"]
    }
  })
})
