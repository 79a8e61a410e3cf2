import { assert, describe, it } from "vitest"
import { makeChecker, makeWriter, micros } from "../../src/bench/topics/messages.ts"

/** Gives a subscriber gaps, and the messages with these sequence numbers. */
const countsAfter = (...events: ReadonlyArray<number | "gap">) => {
  const write = makeWriter(0)
  const messages = Array.from({ length: 10 }, () => write(7, 100))
  const { counts, onGap, onMessage } = makeChecker(1)
  for (const event of events) {
    if (event === "gap") onGap()
    else onMessage(messages[event]!)
  }
  return counts
}

describe("a subscriber of pnpm bench topics", () => {
  it("lets a gap excuse only the messages in its place", () => {
    assert.include(countsAfter(0, "gap", 3, 4), { skipped: 2, skippedWithoutGap: 0 })
    assert.include(countsAfter(0, "gap", 3, 5), { skipped: 3, skippedWithoutGap: 1 })
  })

  it("counts duplicates and late messages as misordered", () => {
    assert.include(countsAfter(0, 0, 2, 1), { misordered: 2 })
  })

  it("counts the latency from the time at which a message was due", () => {
    const { latencies, onMessage } = makeChecker(1)
    onMessage(makeWriter(0)(0, 100, micros() - 50_000))
    assert.isAtLeast(latencies[0]!, 50)
  })
})
