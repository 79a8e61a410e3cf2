import { assert, it } from "@effect/vitest"
import * as Schema from "effect/Schema"
import { isPure } from "../../../src/internal/encoding/plainData.ts"

it("a check that a later version of Effect adds counts as impure", () => {
  const representation = { id: "effect/schema/isInTheFuture", payload: null }
  assert.isFalse(isPure(Schema.Finite.check(Schema.makeFilter(() => true, { representation })).ast))
})

it("the common checks of Effect count as pure", () => {
  const User = Schema.Struct({
    id: Schema.String.check(Schema.isUUID()),
    name: Schema.NonEmptyString.check(Schema.isMaxLength(80), Schema.isTrimmed()),
    age: Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))
  })
  assert.isTrue(isPure(User.ast))
})
