import { assert, it } from "@effect/vitest"
import { LossDetector } from "../../src/internal/lossDetector.ts"

type Event = (detector: LossDetector, now: number) => void

/** Runs events at their seconds, with the listed senders `a` and `b`. Returns the seconds of all drops. */
const drops = (events: Record<number, Event>, seconds = 600) => {
  const detector = new LossDetector()
  for (const node of ["a", "b"]) detector.list(node, 1, 0, 0)
  detector.markSynced(0)
  return Array.from({ length: seconds }, (_, second) => second).filter((second) => {
    events[second]?.(detector, 1000 * second)
    return detector.takeLoss(1000 * second)
  })
}

const batch = (number: number, isLast = false, node = "a"): Event => (detector, now) =>
  detector.receive(node, 1, { number, isLast }, now)
const list = (latest: number, id = 1, node = "a"): Event => (detector, now) => detector.list(node, id, latest, now)
const unlist = (node = "a"): Event => (detector, now) => detector.unlist(node, 1, now)

it.each<[string, Record<number, Event>, Array<number>]>([
  ["accepts batches out of order", { 1: batch(2), 4: batch(1) }, []],
  ["accepts an orderly stop", { 1: unlist(), 3: batch(1, true) }, []],
  ["ignores a sender from before the join", { 1: batch(7, true, "old") }, []],
  ["drops once for a gap", { 1: batch(2), 9: batch(3) }, [6]],
  ["drops once for a missing latest batch", { 1: list(1) }, [6]],
  ["drops once for a lost sender", { 5: unlist() }, [10]],
  ["drops again after a minute if all senders are lost", { 5: unlist(), 6: unlist("b") }, [10, 11, 71]],
  ["drops for the first join after a loss", { 5: unlist(), 20: list(0, 1, "c"), 30: list(0, 1, "d") }, [10, 20]],
  ["drops a last time when the sender returns", { 5: unlist(), 20: list(0) }, [10, 20]],
  ["drops a last time when the sender's node restarts", { 5: unlist(), 20: list(0, 2) }, [10, 20]]
])("%s", (_, events, expected) => assert.deepStrictEqual(drops(events), expected))

it("drops when a cut-off node meets only new senders", () =>
  assert.include(drops({ 1: unlist("a"), 2: unlist("b"), 20: list(0, 1, "new") }), 20))

it("drops when a sender returns after more than a day", () =>
  assert.deepStrictEqual(drops({ 0: unlist(), 90_000: list(0) }, 90_100), [5, 90_000]))

it.each([
  ["drops when the node of a lost sender restarts hours later", 20, [5, 20, 20 * 3600]],
  ["forgets a lost sender after a day, so that a new process of its node causes no drop", 25, [5, 20]]
])("%s", (_, hours, expected) => {
  const restartAt = hours * 3600
  const events = { 0: unlist(), 20: list(0, 1, "c"), [restartAt]: list(0, 2) }
  assert.deepStrictEqual(drops(events, restartAt + 100), expected)
})

it.each([
  ["accepts a pause of this node of 30 s", 30_000, false],
  ["drops once after this node was paused for more than 30 s", 30_001, true]
])("%s", (_, pause, mustDrop) => {
  const detector = new LossDetector()
  detector.markSynced(0)
  // The first call comes late, but it has no earlier call from which a pause could be measured.
  const pausedAt = 100_000
  assert.isFalse(detector.takeLoss(pausedAt))
  assert.strictEqual(detector.takeLoss(pausedAt + pause), mustDrop)
  assert.isFalse(detector.takeLoss(pausedAt + pause + 1000))
})
