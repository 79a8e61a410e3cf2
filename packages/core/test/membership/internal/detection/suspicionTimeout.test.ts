import { assert, describe, it } from "@effect/vitest"
import {
  confirmedTimeout,
  expectedConfirmations,
  SuspicionTimeout,
  suspicionTimeout
} from "../../../../src/membership/internal/detection/suspicionTimeout.ts"

describe("suspicionTimeout", () => {
  it("the timeout is 4 · max(1, log10 n) · the probe interval, as in memberlist", () => {
    assert.strictEqual(suspicionTimeout(4, 0, 1000), 4000)
    assert.strictEqual(suspicionTimeout(4, 1, 1000), 4000)
    assert.strictEqual(suspicionTimeout(4, 10, 1000), 4000)
    assert.strictEqual(suspicionTimeout(4, 100, 1000), 8000)
    assert.closeTo(suspicionTimeout(4, 50, 1000), 6795.9, 0.1)
    assert.strictEqual(suspicionTimeout(3, 1000, 500), 4500)
  })
})

describe("confirmedTimeout", () => {
  it("the timeout becomes shorter with the logarithm of the number of confirmations, as in memberlist", () => {
    // expected values from memberlist's TestSuspicion_remainingSuspicionTime, at the start of a suspicion
    assert.deepStrictEqual(
      [0, 1, 2, 3, 4].map((confirmations) => confirmedTimeout(confirmations, 3, 2000, 30_000)),
      [30_000, 16_000, 7810, 2000, 2000]
    )
    assert.strictEqual(confirmedTimeout(0, 0, 2000, 30_000), 2000)
  })

  it("the shortest timeout needs `multiplier - 2` confirmations, and none in a small cluster", () => {
    assert.deepStrictEqual([2, 3, 4, 100].map((n) => expectedConfirmations(4, n)), [0, 0, 2, 2])
    assert.deepStrictEqual([1, 2, 3].map((multiplier) => expectedConfirmations(multiplier, 100)), [0, 0, 1])
    assert.deepStrictEqual([5, 6].map((n) => expectedConfirmations(6, n)), [0, 4])
  })
})

/** Starts a timeout at 100 s. With 10 members, it has a minimum of 4 s and a maximum of 24 s. */
const setUp = ({ clusterSize = 10, localHealth = 0, suspicionMaxMultiplier = 6 } = {}) => {
  const node = { now: 100_000, localHealth, spreadTime: 1000, heardAt: -Infinity }
  const settings = { probeInterval: 1000, suspicionMultiplier: 4, suspicionMaxMultiplier }
  return { node, timeout: new SuspicionTimeout(node, settings, clusterSize, "first") }
}

describe("confirmations", () => {
  const afterOne = 100_000 + confirmedTimeout(1, 2, 4000, 24_000)

  it.each([
    // title, the options, the further accusers, those that count, the deadline
    ["leave the maximum timeout while there are none", {}, [], [], 124_000],
    ["shorten the timeout step by step", {}, ["a"], ["a"], afterOne],
    ["count only until the minimum is reached", {}, ["a", "b", "c"], ["a", "b"], 104_000],
    ["count once for each accuser", {}, ["first", "a", "a"], ["a"], afterOne],
    ["are not awaited in a cluster of three", { clusterSize: 3 }, ["a"], [], 104_000],
    ["are not passed on if they cannot shorten the timeout", { suspicionMaxMultiplier: 1 }, ["a"], [], 104_000]
  ])("%s", (_, options, accusers, counted, deadline) => {
    const { timeout } = setUp(options)
    assert.deepStrictEqual(accusers.filter((accuser) => timeout.confirm(accuser)), counted)
    assert.strictEqual(timeout.deadline, deadline)
  })

  it.each([
    ["end the timeout of a healthy node at once", 0, 120_000],
    ["leave a node with bad local health time for a refutation", 3, 123_000],
    ["never lengthen the timeout", 7, 124_000]
  ])("that arrive late %s", (_, localHealth, deadline) => {
    const { node, timeout } = setUp({ localHealth })
    node.now = 120_000
    timeout.confirm("a")
    assert.strictEqual(timeout.deadline, deadline)
  })
})

describe("a pause of the process", () => {
  it.each([
    ["extends the timeout by its length", 3000, 103_000],
    ["restarts the timeout if it was as long as the minimum", 4000, 110_000]
  ])("%s", (_, pause, since) => {
    const { node, timeout } = setUp()
    node.now = 110_000
    timeout.extend(pause)
    assert.strictEqual(timeout.since, since)
    assert.strictEqual(timeout.deadline, since + 24_000)
  })
})

describe("a renewal", () => {
  it.each([
    ["gives the suspect the minimum timeout again", 124_000, 128_000],
    ["never shortens the timeout", 101_000, 124_000]
  ])("%s", (_, now, deadline) => {
    const { node, timeout } = setUp()
    node.now = now
    timeout.renew()
    assert.strictEqual(timeout.deadline, deadline)
  })
})

describe("at the end of a confirmed timeout", () => {
  it.each([
    // title, the local health, the last message from any peer, now, the deadline
    ["a node that may be cut off waits a little longer", 2, 101_000, 104_000, 106_000],
    ["a node that may be cut off waits at most for the unconfirmed timeout", 2, 0, 123_000, 124_000],
    ["a node does not wait if a refutation could have reached it", 2, 103_000, 104_000, 104_000],
    ["a healthy node does not wait", 0, 0, 105_000, 104_000]
  ])("%s", (_, localHealth, heardAt, now, deadline) => {
    const { node, timeout } = setUp({ localHealth })
    timeout.confirm("a")
    timeout.confirm("b")
    Object.assign(node, { heardAt, now })
    timeout.postponeIfIsolated()
    assert.strictEqual(timeout.deadline, deadline)
  })
})
