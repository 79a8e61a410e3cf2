import { assert, it } from "@effect/vitest"
import * as Plant from "../../planted/plant.ts"
import { bugs, find } from "./orderBugs.ts"
import { search } from "./orderSearch.ts"

// These seeds give brief faults, a stop during an outage, a busy node, and a jumping clock. The run between zones has
// harsh faults.
it.each([8, 11, 38, 77, 33, 50])(
  "no message is reordered, repeated or silently lost, apart from the documented losses, with seed %i",
  (seed) => {
    assert.isUndefined(search(seed))
  }
)

it("no message is reordered, repeated or silently lost, apart from the documented losses, between zones", () =>
  assert.isUndefined(search(0, true)))

it("the search finds that no batch is held back", () => {
  assert.match(find(bugs["no batch is held back"]), /reordered|silent loss/)
})

// About half of the runs with a busy node show this bug, so a change of the timing can call for another seed.
it("the search finds that a busy node pauses anti-entropy for ever", { tags: "pinned-seed" }, () => {
  const found = Plant.during(bugs["a busy node pauses anti-entropy for ever"], () => search(77))
  assert.include(found ?? "nothing", "silent loss")
})

it("the search finds that a jump of the clock makes a node forget a publisher", { tags: "pinned-seed" }, () => {
  const found = Plant.during(bugs["a jump of the clock makes a node forget a publisher"], () => search(50))
  assert.include(found ?? "nothing", "reordered")
})
