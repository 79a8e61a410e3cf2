import { assert, describe, it } from "@effect/vitest"
import { type Finding, SilenceDetector } from "../../../../src/topic/internal/outages/silence.ts"

// All times are in seconds. The detector only compares times, so their unit does not matter.
const maxOutage = 55

type Check = readonly [now: number, lastContact: number, expected: Finding]

describe("a node with members", () => {
  const cases: Record<string, ReadonlyArray<Check>> = {
    "finds no silence while messages arrive": [
      [0, 0, "Unchanged"],
      [20, 20, "Unchanged"],
      [40, 40, "Unchanged"],
      [60, 60, "Unchanged"],
      [80, 80, "Unchanged"]
    ],
    "does not count the time before its first check": [
      [500, 0, "Unchanged"],
      [555, 0, "Unchanged"],
      [556, 0, "BecameLong"]
    ],
    "reports a long silence once, and then its end": [
      [0, 0, "Unchanged"],
      [56, 0, "BecameLong"],
      [57, 0, "Unchanged"],
      [300, 300, "Ended"],
      [301, 300, "Unchanged"]
    ],
    "reports the next long silence too": [
      [0, 0, "Unchanged"],
      [56, 0, "BecameLong"],
      [100, 100, "Ended"],
      [156, 100, "BecameLong"]
    ],
    "reports the end of a long pause, in which no check has run": [
      [0, 0, "Unchanged"],
      [300, 300, "Ended"]
    ],
    "does not take the old datagrams after a short pause as the end of a silence": [
      [0, 0, "Unchanged"],
      [40, 40, "Unchanged"],
      [41, 40, "Unchanged"],
      [56, 40, "BecameLong"]
    ]
  }

  for (const [title, checks] of Object.entries(cases)) {
    it(title, () => {
      const silence = new SilenceDetector(maxOutage)
      for (const [now, lastContact, expected] of checks) {
        assert.strictEqual(silence.check(now, lastContact, true), expected, `at ${now} s`)
      }
    })
  }

  it("does not take an update about a member as the end of a silence", () => {
    const silence = new SilenceDetector(maxOutage)
    silence.check(0, 0, true)
    silence.onReachable(50)
    assert.strictEqual(silence.check(56, 0, true), "BecameLong")
  })
})

describe("a node without members", () => {
  it.each(
    [
      ["expects no messages if it has always been alone", [], "Unchanged"],
      ["expects no messages after the last member has left", ["Dead", "Left"], "Unchanged"],
      ["may be cut off if the last member was declared dead", ["Left", "Dead"], "BecameLong"]
    ] as const
  )("%s", (_, departures, expected) => {
    const silence = new SilenceDetector(maxOutage)
    for (const status of departures) silence.onDeparture(status)
    silence.check(0, 0, false)
    assert.strictEqual(silence.check(100, 0, false), expected)
  })

  it.each(
    [
      ["does not count the time before its first member", 101, "Unchanged"],
      ["notices a pause that begins right after its first member has appeared", 200, "Ended"]
    ] as const
  )("%s", (_, now, expected) => {
    const silence = new SilenceDetector(maxOutage)
    silence.check(0, 0, false)
    silence.onReachable(100)
    assert.strictEqual(silence.check(now, now, true), expected)
  })
})

it("a node that starts to check long after its join finds no silence", () => {
  const silence = new SilenceDetector(maxOutage)
  silence.onReachable(0)
  assert.strictEqual(silence.check(500, 500, true), "Unchanged")
})
