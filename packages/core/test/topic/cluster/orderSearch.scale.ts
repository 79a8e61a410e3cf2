/** Run with `pnpm test:scale orderSearch`. */
import { afterAll, assert, it } from "@effect/vitest"
import { Console, Effect } from "effect"
import { bugs, find } from "./orderBugs.ts"
import { type Counts, search } from "./orderSearch.ts"

const seeds = Array.from({ length: 500 }, (_, seed) => seed)

const counts: Counts = {}

// Shows how many deliveries were checked, and how often each documented loss has served as an excuse.
afterAll(() => Effect.runSync(Console.log(counts)))

it.each(seeds)(
  "no message is reordered, repeated or silently lost, apart from the documented losses, with seed %i",
  (seed) => assert.isUndefined(search(seed, false, counts)),
  120_000
)

it.each(seeds.slice(0, 100))(
  "no message is reordered, repeated or silently lost, apart from the documented losses, between zones, with seed %i",
  (seed) => assert.isUndefined(search(seed, true)),
  120_000
)

it.each(Object.entries(bugs))("the search finds that %s", (_, bug) => {
  assert.match(find(bug), /reordered|silent loss/)
}, 600_000)
