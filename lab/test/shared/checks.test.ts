import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { alternate, verdict } from "../../src/shared/checks.ts"
import { median } from "../../src/shared/statistics.ts"

describe("the checks of a benchmark", () => {
  it.effect("begin each round with the next variant", () =>
    Effect.gen(function*() {
      let runs = 0
      const position = Effect.sync(() => runs++)
      const positions = yield* alternate("order", 3, { a: position, b: position, c: position })
      assert.deepStrictEqual(positions, { a: [0, 5, 7], b: [1, 3, 8], c: [2, 4, 6] })
    }))

  it("let a figure without samples miss its target", () => {
    assert.isFalse(verdict(median([]), { atMost: 1 }))
  })
})
