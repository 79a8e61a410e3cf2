/** Run with `pnpm test:scale orderSearch`. */
import { assert, it } from "@effect/vitest"
import { bugs, find } from "./orderBugs.ts"
import { search } from "./orderSearch.ts"

const seeds = Array.from({ length: 300 }, (_, seed) => seed)

it.each(seeds)(
  "no message is reordered, repeated or silently lost, with seed %i",
  (seed) => assert.isUndefined(search(seed)),
  120_000
)

it.each(seeds)(
  "no message is reordered, repeated or silently lost between zones, with seed %i",
  (seed) => assert.isUndefined(search(seed, true)),
  120_000
)

it.each(Object.entries(bugs))("the search finds that %s", (_, bug) => {
  assert.match(find(bug), /reordered|silent loss/)
}, 600_000)
