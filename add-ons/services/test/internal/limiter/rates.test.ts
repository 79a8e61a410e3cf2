import { assert, it } from "@effect/vitest"
import { Duration } from "effect"
import { Counts, keyOf } from "../../../src/internal/limiter/counts.ts"
import { maxCountsPerKey } from "../../../src/internal/limiter/rates.ts"

const hour = 3_600_000

/** Returns a function that takes one token as Effect does, and returns the level of the count. */
const taker =
  (counts: Counts, key: string = keyOf("window", "ada")) =>
  (limit: number, window: number, now: number = 0, onExceeded: "fail" | "delay" = "fail"): number => {
    const refillMillis = Duration.toMillis(Duration.divideUnsafe(Duration.millis(window), limit))
    const allowOverflow = onExceeded === "delay"
    return counts.consume({ key, tokens: 1, limit: allowOverflow ? 0 : limit, refillMillis, allowOverflow }, now).result
  }

it("a changed limit keeps its count, although Effect rounds the time per token", () => {
  const take = taker(new Counts(10))
  assert.deepStrictEqual([3, 7, 700_000_001, 11].map((limit) => take(limit, hour)), [1, 2, 3, 4])
})

it("a short window stays apart from a long one that ends at the same time", () => {
  const take = taker(new Counts(10))
  assert.deepStrictEqual([take(10, 10_000), take(10, 5000), take(10, 5000, 5000), take(10, 10_000, 5000)], [1, 1, 1, 2])
})

it("a long window keeps its count if a short one with the same limit begins so that both end together", () => {
  const take = taker(new Counts(10))
  const lastMinute = hour - 60_000
  take(5, hour)
  take(5, 60_000, lastMinute)
  assert.deepStrictEqual([take(5, hour, lastMinute + 2000), take(5, 60_000, lastMinute + 2000)], [3, 1])
})

it("a long window keeps its count if another node sends it with the length of a short one", () => {
  const counts = new Counts(10)
  const take = taker(counts)
  take(5, hour)
  const sent = { level: 2, timeToLive: 60_000, age: 0, rate: { limit: 5, refillMillis: 12_000 } }
  counts.merge(keyOf("window", "ada"), sent, "other", hour - 60_000)
  assert.strictEqual(take(5, hour, hour - 50_000), 3)
})

it("a long window that another node sends keeps its count, although a short one ends with it", () => {
  const counts = new Counts(10)
  const take = taker(counts)
  take(5, 60_000)
  const sent = { level: 4, timeToLive: 60_000, age: 0, rate: { limit: 5, refillMillis: hour / 5 } }
  counts.merge(keyOf("window", "ada"), sent, "other", 0)
  assert.deepStrictEqual([take(5, hour, 10_000), take(5, 60_000, 10_000)], [5, 1])
})

it.each([130, 310, 2100, 7300])(
  "a window of whole seconds until the next minute is exact, with a request every %d ms",
  (pause) => {
    const take = taker(new Counts(10))
    let admitted = 0
    for (let now = 0; now < hour; now += pause) {
      // A running count keeps the expired ones of its key.
      take(1_000_000, 24 * hour, now)
      const secondsLeft = Math.ceil((60_000 - now % 60_000) / 1000)
      if (take(5, 1000 * secondsLeft, now) <= 5) admitted++
    }
    assert.strictEqual(admitted, 5 * 60)
  }
)

it("a computed window keeps its count while its length equals that of another limit", () => {
  const take = taker(new Counts(10))
  const levels = [take(5, 60_000), take(1000, 30_000, 20_000), take(5, 30_000, 30_000), take(1000, 30_000, 30_000)]
  assert.deepStrictEqual(levels, [1, 1, 2, 2])
})

it("a bucket stays apart from one that is full when its window would end", () => {
  const take = taker(new Counts(10), keyOf("bucket", "ada"))
  assert.deepStrictEqual([take(60, 60_000), take(60, 1000)], [59, 59])
})

it("a window that is computed from its end keeps its count", () => {
  const take = taker(new Counts(10))
  assert.deepStrictEqual([0, 5000, 70_000].map((now) => take(5, hour - now, now + 20)), [1, 2, 3])
})

it("a window that is computed from its end in whole seconds keeps its count", () => {
  const take = taker(new Counts(10))
  const secondsLeft = (now: number) => Math.ceil((hour - now) / 1000)
  assert.deepStrictEqual([0, 5999, 70_600].map((now) => take(5, 1000 * secondsLeft(now), now + 20)), [1, 2, 3])
})

it("delaying and failing requests share the count of one limit, in either order", () => {
  for (const modes of [["delay", "fail", "delay"], ["fail", "delay", "fail"]] as const) {
    const take = taker(new Counts(10))
    assert.deepStrictEqual(modes.map((mode) => take(5, hour, 0, mode)), [1, 2, 3])
  }
})

it("a count that arrives without a rate goes on", () => {
  const counts = new Counts(10)
  counts.merge(keyOf("window", "ada"), { level: 3, timeToLive: 1000, age: 0 }, "other", 0)
  assert.strictEqual(taker(counts)(5, hour), 4)
})

it("ever new lengths neither lift a limit nor add ever more counts", () => {
  const counts = new Counts(10)
  const take = taker(counts)
  const levels = Array.from({ length: 100 }, (_, index) => take(5, hour + index * 2000))
  assert.strictEqual(levels.filter((level) => level <= 5).length, 5 + maxCountsPerKey - 1)
  assert.lengthOf(counts.read([keyOf("window", "ada")], 0), maxCountsPerKey)
})
