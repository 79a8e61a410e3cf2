import { assert, describe, it } from "@effect/vitest"
import * as Schema from "effect/Schema"
import { DuplicateFilter } from "../../../src/internal/collections/duplicateFilter.ts"
import { between } from "../../support/arbitraries.ts"
import { scaled } from "../../support/scale.ts"

describe("DuplicateFilter", () => {
  it.prop(
    "remembers at least the last `capacity` ids, and at most twice that many",
    { added: Schema.Array(between(0, 40)), capacity: between(1, 8) },
    ({ added, capacity }) => {
      const filter = new DuplicateFilter(capacity)
      const last: Array<number> = []
      for (const value of added) {
        filter.add(value)
        if (last.includes(value)) last.splice(last.indexOf(value), 1)
        last.push(value)
        for (const recent of last.slice(-capacity)) assert.isTrue(filter.has(recent))
        let remembered = 0
        for (let value = 0; value <= 40; value++) if (filter.has(value)) remembered++
        assert.isAtMost(remembered, 2 * capacity)
        for (let value = 0; value <= 40; value++) if (filter.has(value)) assert.include(added, value)
      }
    },
    { arbitrary: { runs: scaled(60, 300), size: 60 } }
  )
})
