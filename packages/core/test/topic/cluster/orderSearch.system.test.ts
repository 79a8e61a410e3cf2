import { assert, it } from "@effect/vitest"
import { bugs, find } from "./orderBugs.ts"
import { search } from "./orderSearch.ts"

it.each([0, 1, 2])("no message is reordered, repeated or silently lost, with seed %i", (seed) => {
  assert.isUndefined(search(seed))
})

it("no message is reordered, repeated or silently lost between zones", () => assert.isUndefined(search(0, true)))

it("the search finds that no batch is held back", () => {
  assert.match(find(bugs["no batch is held back"]), /reordered|silent loss/)
})
