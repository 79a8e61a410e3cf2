import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import { SeenRumors } from "../../../src/broadcast/internal/seenRumors.ts"
import { between } from "../../support/arbitraries.ts"

describe("SeenRumors", () => {
  it("knows an id for at least the dedup window", () => {
    const seen = new SeenRumors(1000, 100, 0)
    seen.add(1, 0)
    seen.add(2, 2999)
    seen.add(3, 3000)
    assert.isTrue(seen.has(1) && seen.has(2) && seen.has(3))
    seen.add(4, 6000)
    assert.isFalse(seen.has(1))
    assert.isTrue(seen.has(3))
  })

  it("refuses rumors that are older than the window", () => {
    const seen = new SeenRumors(1000, 100, 0)
    assert.isFalse(seen.isTooOld(0, 999))
    assert.isTrue(seen.isTooOld(0, 1000))
  })

  it("keeps a limited number of ids, and refuses a rumor if its id may already be forgotten", () => {
    const seen = new SeenRumors(1_000_000, 10, 0)
    for (let id = 0; id < 100; id++) seen.add(id, id)
    assert.isAtMost(seen.size, 10)
    assert.isTrue(seen.has(99) && seen.has(95))
    assert.isFalse(seen.has(80))
    assert.isTrue(seen.isTooOld(80, 100))
    assert.isFalse(seen.isTooOld(99, 100))
  })

  it("refuses forgotten rumors even if their reported age omits the time in transit", () => {
    const seen = new SeenRumors(300_000, 1000, 0)
    const late = (id: number) => id * 7 % 900
    for (let id = 0; id < 5000; id++) {
      const now = 10 * id
      assert.isFalse(seen.isTooOld(now, now))
      seen.add(id, now)
      if (id % 100 > 0) continue
      for (let again = 0; again < id; again++) {
        const isNews = !seen.has(again) && !seen.isTooOld(Math.min(now, 10 * again + late(again)), now)
        if (isNews) assert.fail(`${again} counts as new at ${now}`)
      }
    }
    // the same check for a rumor at the end of the window
    const slow = new SeenRumors(5000, 1000, 0)
    slow.add(1, 5999)
    slow.add(2, 7001)
    slow.add(3, 12_100)
    assert.isTrue(slow.has(1) || slow.isTooOld(7050, 12_049))
    assert.isTrue(slow.has(2))
  })

  it.prop(
    "never accepts a rumor twice",
    {
      window: Arbitrary.schema(between(1, 300)),
      capacity: Arbitrary.schema(between(1, 20)),
      steps: Arbitrary.array(
        Arbitrary.all({
          wait: Arbitrary.schema(between(0, 60)),
          id: Arbitrary.schema(between(0, 60)),
          age: Arbitrary.schema(between(0, 400))
        }),
        { maxLength: 200 }
      )
    },
    ({ capacity, steps, window }) => {
      const seen = new SeenRumors(window, capacity, 0)
      /** The publication time of each id. */
      const born = new Map<number, number>()
      const heard = new Set<number>()
      let now = 0
      for (const { age, id, wait } of steps) {
        now += wait
        const localPublishTime = born.get(id) ?? now - age
        born.set(id, localPublishTime)
        if (seen.has(id) || seen.isTooOld(localPublishTime, now)) continue
        assert.isFalse(heard.has(id), `${id} at ${now}`)
        heard.add(id)
        seen.add(id, now)
        assert.isAtMost(seen.size, Math.max(2, capacity))
      }
    },
    { arbitrary: { runs: 500 } }
  )

  it("can take over the ids of the previous instance", () => {
    const seen = new SeenRumors(1000, 4, 0)
    for (let id = 0; id < 10; id++) seen.add(id, id)
    const heir = new SeenRumors(1000, 4, 10)
    heir.inherit(seen)
    for (let id = 0; id < 10; id++) {
      assert.strictEqual(heir.has(id), seen.has(id))
      assert.strictEqual(heir.isTooOld(id, 10), seen.isTooOld(id, 10))
    }
  })
})
