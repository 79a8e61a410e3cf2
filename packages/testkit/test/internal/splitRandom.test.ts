import { assert, describe, it } from "@effect/vitest"
import * as SplitRandom from "../../src/internal/splitRandom.ts"

const draw = (name: string, count: number): ReadonlyArray<number> => {
  const random = SplitRandom.make(name)
  return Array.from({ length: count }, () => random.nextDoubleUnsafe())
}

describe("split random", () => {
  it("gives the same numbers for the same name", () => {
    assert.deepStrictEqual(draw("1/n3/loss", 100), draw("1/n3/loss", 100))
  })

  it("gives the same numbers on every machine", { tags: "pinned-seed" }, () => {
    const random = SplitRandom.make("1/n3/loss")
    assert.deepStrictEqual(
      Array.from({ length: 3 }, () => Math.floor(random.nextDoubleUnsafe() * 1e6)),
      [496819, 161624, 992985]
    )
  })

  it("the numbers are distributed uniformly between 0 and 1", () => {
    const buckets = new Array<number>(16).fill(0)
    for (const x of draw("even", 160_000)) {
      if (!(x >= 0 && x < 1)) assert.fail(`${x} is out of range`)
      buckets[Math.floor(x * 16)]!++
    }
    const chiSquare = buckets.reduce((sum, count) => sum + (count - 10_000) ** 2 / 10_000, 0)
    // chi-squared test with 15 degrees of freedom: a value above 44 has a probability of 0.01%
    assert.isBelow(chiSquare, 44)
  })

  it("gives different numbers for similar names", () => {
    const streams = Array.from({ length: 50 }, (_, i) => draw(`seed/${i}/latency`, 1000))
    for (let i = 1; i < streams.length; i++) {
      const correlation = streams[i]!.reduce((sum, x, k) => sum + (x - 0.5) * (streams[i - 1]![k]! - 0.5), 0) * 12 /
        1000
      assert.isBelow(Math.abs(correlation), 0.15)
    }
  })

  it("gives safe integers of both signs", () => {
    const random = SplitRandom.make("integers")
    const integers = Array.from({ length: 100 }, () => random.nextIntUnsafe())
    assert.isTrue(integers.every(Number.isSafeInteger))
    assert.isTrue(integers.some((i) => i < 0) && integers.some((i) => i > 0))
  })
})
