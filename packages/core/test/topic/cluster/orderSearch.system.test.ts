import { assert, it } from "@effect/vitest"
import { bugs, find } from "./orderBugs.ts"
import { search } from "./orderSearch.ts"

// These seeds give brief faults, and a stop during an outage. The run between zones has harsh faults.
it.each([8, 11])("no message is reordered, repeated or silently lost, with seed %i", (seed) => {
  assert.isUndefined(search(seed))
})

it("no message is reordered, repeated or silently lost between zones", () => assert.isUndefined(search(0, true)))

it("the search finds that no batch is held back", () => {
  assert.match(find(bugs["no batch is held back"]), /reordered|silent loss/)
})
