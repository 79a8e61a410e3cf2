import { assert, it } from "@effect/vitest"
import * as AddOns from "../../src/internal/addOnSections.ts"
import { report } from "../overviews.ts"

it("does not mistake the sections of an application for those of the add-ons", () => {
  const counters = { active: 1, commits: 0, commitMillis: 0, overdueTimers: 0, refusedWrites: 0 }
  const sections = { leases: [{ name: "flat", token: 1 }], shards: [], "entities/Cart": { type: "Cart", ...counters } }
  const { document } = report("a", 0, { sections })
  assert.deepStrictEqual(Object.keys(sections).filter(AddOns.isOfAddOn), [])
  assert.isFalse(AddOns.usesLeases(document))
  assert.isFalse(AddOns.usesShards(document))
  assert.deepStrictEqual(AddOns.entitiesOf(document), [])
})
