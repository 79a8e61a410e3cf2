import { assert, describe, it } from "@effect/vitest"
import { during } from "../../planted/plant.ts"
import { scaled } from "../../support/scale.ts"
import { bugs } from "./bugs.ts"
import { search } from "./search.ts"

const seeds = scaled(80, 1000)

describe("replicas under faults", () => {
  it(`lose no deletes or writes, and never report a write as stable too early, with ${seeds} seeds`, () => {
    assert.deepStrictEqual(search(0, seeds), undefined)
  }, 300_000)
})

describe("the search", () => {
  for (const { finds, from = 0, name, plant } of bugs) {
    it(`finds the planted bug: ${name}`, () => {
      // A bug can also cause other problems, which end a run early. The search then continues with the next seed.
      const found = during(plant, () => search(from, 1000, finds))
      assert.match(found?.problems[0] ?? "nothing", finds)
    }, 60_000)
  }
})
