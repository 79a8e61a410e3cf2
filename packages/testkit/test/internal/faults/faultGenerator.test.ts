import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Fault from "../../../src/Fault.ts"
import { shrink } from "../../../src/internal/faults/faultGenerator.ts"
import { varySeed } from "../../../src/internal/seedPrefix.ts"

const schedules = Fault.arbitraryUnsafe(["n0", "n1", "n2", "n3"])

it.effect("the first schedules of many seeds spread over the allowed times and durations", () =>
  Effect.gen(function*() {
    const faults: Array<Fault.Fault> = []
    for (let seed = 0; seed < 200; seed++) {
      yield* Arbitrary.checkEffect(schedules, (schedule) => {
        faults.push(...schedule)
        return true
      }, { seed: varySeed(seed), runs: 1, size: 100 })
    }
    const spans = faults.flatMap((fault) => "for" in fault && fault.for !== undefined ? [fault.for] : [])
    assert.isBelow(faults.filter(({ at }) => at < 5020 || at > 59_980).length / faults.length, 0.15)
    assert.isBelow(spans.filter((span) => span < 120).length / spans.length, 0.1)
  }))

describe("shrinking a schedule", () => {
  it.effect("shrinking terminates for every schedule", () =>
    Effect.gen(function*() {
      const samples = yield* Arbitrary.sampleEffect(schedules, { count: 50, seed: varySeed(1), size: 50 })
      for (const sample of samples) {
        // the slowest case: of all simpler schedules, only the last one fails
        let schedule = sample
        for (let steps = 0;; steps++) {
          assert.isBelow(steps, 2000)
          const simpler = shrink(schedule)
          if (simpler.length === 0) break
          schedule = simpler.at(-1)!
        }
        assert.isEmpty(schedule)
      }
    }))

  it.effect("shrinking removes faults that do not cause the failure, and rounds the times of the others", () =>
    Effect.gen(function*() {
      const result = yield* Arbitrary.checkEffect(
        schedules,
        (schedule) =>
          !schedule.some((fault) =>
            fault._tag === "Partition" && fault.group.includes("n2") && (fault.for ?? 0) > 7300
          ),
        { seed: varySeed(3), runs: 500, size: 100, maxShrinks: 1000 }
      )
      assert(result._tag === "Falsified")
      assert.deepStrictEqual(result.shrunkInput, [
        Fault.partition(["n2"], { at: "5 seconds", for: "8 seconds" })
      ])
    }))
})
