import { assert, describe, it } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as TestClock from "effect/testing/TestClock"
import { makeWarn } from "../../../src/internal/reporting/warnings.ts"
import { logTo } from "../../support/logs.ts"

describe("makeWarn", () => {
  it.effect("logs at most one warning per minute for each subject", () => {
    const lines: Array<string> = []
    return Effect.gen(function*() {
      const warn = yield* makeWarn({ node: "a" })
      for (const text of ["first", "second"]) warn("disk", text)
      warn("clock", "other")
      yield* TestClock.adjust("59 seconds")
      warn("disk", "third")
      yield* TestClock.adjust("1 second")
      warn("disk", "fourth")
      yield* Effect.yieldNow
      assert.deepStrictEqual(lines, ["first", "other", "fourth"])
    }).pipe(Effect.provide(logTo(lines)))
  })
})
