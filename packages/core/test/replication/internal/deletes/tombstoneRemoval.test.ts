import { assert, describe, it } from "@effect/vitest"
import { atMillis } from "../../../../src/replication/internal/clock/timestamp.ts"
import {
  mayRemove,
  type Occasion,
  type Sweep,
  type Tombstone
} from "../../../../src/replication/internal/deletes/tombstoneRemoval.ts"
import type { Lifetime } from "../../../../src/replication/internal/expiry/lifetime.ts"

/** A sweep at the cluster time 1060, and at the monotonic time 100. */
const sweep = (given?: Partial<Sweep>): Sweep => ({
  _tag: "Sweep",
  maxTombstoneAge: 60,
  cutoff: 1000,
  offlineCutoff: atMillis(200),
  now: 100,
  openedAt: 50,
  aheadBy: 0,
  isStarting: false,
  ...given
})

const deleted = (millis: number): Tombstone => ({ ...atMillis(millis), lifetime: undefined })

/** A write from the cluster time 500, which expired at this node 10 ms ago. */
const expired = (given?: Partial<Lifetime>): Tombstone => ({
  ...atMillis(500),
  lifetime: { timeToLive: 300, expiresAt: 90, ...given }
})

const loaded = (given?: Partial<Lifetime>) => expired({ mayLiveUntil: 0, ...given })

type Case = readonly [title: string, tombstone: Tombstone, occasion: Occasion, goes: "always" | "if covered" | "never"]

const check = (cases: ReadonlyArray<Case>) =>
  it.each(cases)("%s", (_, tombstone, occasion, goes) => {
    assert.strictEqual(mayRemove(tombstone, true, occasion), goes !== "never")
    assert.strictEqual(mayRemove(tombstone, false, occasion), goes === "always")
  })

describe("a full map", () => {
  const full: Occasion = { _tag: "Full", isLastResort: false }
  check([
    ["removes a young tombstone", deleted(1050), full, "if covered"],
    ["does not wait for a write from the store", loaded({ mayLiveUntil: 350 }), full, "if covered"],
    ["removes any tombstone as a last resort", deleted(1050), { ...full, isLastResort: true }, "always"]
  ])
})

describe("the report of a peer", () => {
  check([
    ["ends the wait for an expired write", loaded({ mayLiveUntil: 350 }), { _tag: "Reported" }, "if covered"],
    ["leaves a delete", deleted(100), { _tag: "Reported" }, "never"]
  ])
})

describe("a sweep", () => {
  check([
    ["keeps a young delete", deleted(1000), sweep(), "never"],
    ["removes an old delete", deleted(999), sweep(), "if covered"],
    ["keeps an uncovered delete for the maximum offline time", deleted(200), sweep(), "if covered"],
    ["removes any delete after the maximum offline time", deleted(199), sweep(), "always"],
    ["keeps a write that is alive by the cluster time", expired({ timeToLive: 560 }), sweep(), "never"],
    ["removes a write that has expired by the cluster time", expired({ timeToLive: 559 }), sweep(), "if covered"],
    ["ignores wall clocks for a write that is not from a store", expired(), sweep({ aheadBy: 99 }), "if covered"]
  ])
})

describe("the tombstone of a write from a store", () => {
  const farAhead = sweep({ aheadBy: 1e12 })
  check([
    ["stays for the time that was left at the last stored write", loaded({ mayLiveUntil: 161 }), sweep(), "never"],
    ["skips the end of that wait", loaded({ mayLiveUntil: 160 }), sweep(), "if covered"],
    ["stays while the write is alive by a member's clock", loaded(), sweep({ aheadBy: 11 }), "never"],
    ["goes when the write has expired by all clocks", loaded(), sweep({ aheadBy: 10 }), "if covered"],
    ["stays while a starting node knows no clock", loaded(), sweep({ aheadBy: undefined, isStarting: true }), "never"],
    ["goes as soon as a starting node knows a clock", loaded(), sweep({ isStarting: true }), "if covered"],
    ["goes at a node that has remained alone", loaded(), sweep({ aheadBy: undefined }), "if covered"],
    ["stays for a full time to live if clocks differ by years", loaded({ timeToLive: 51 }), farAhead, "never"],
    ["goes after a full time to live if clocks differ by years", loaded({ timeToLive: 50 }), farAhead, "if covered"]
  ])
})
