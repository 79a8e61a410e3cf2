import { assert, describe, it } from "@effect/vitest"
import {
  type RecordAfterRemoval,
  recordAfterRemoval,
  type Removal,
  replacesPermanent
} from "../../../../src/replication/internal/deletes/recordAfterRemoval.ts"
import type { Lifetime } from "../../../../src/replication/internal/expiry/lifetime.ts"

const permanent = undefined
const expiring: Lifetime = { timeToLive: 1000, expiresAt: 1000 }
const shadowing: Lifetime = { ...expiring, shadowsPermanent: true }

const reported: Removal = { _tag: "Reported" }
const noLongerRestorable: Removal = { _tag: "NoLongerRestorable" }
const covered: Removal = { _tag: "Collected", isCovered: true }
const uncovered: Removal = { _tag: "Collected", isCovered: false }
const skipped: Removal = { _tag: "Skipped" }

describe("a node that removes an entry", () => {
  it.each<[string, Removal, Lifetime | undefined, RecordAfterRemoval]>([
    ["keeps a value that was reported as deleted, so that it can be restored", reported, permanent, "Entry"],
    ["keeps a reported value with a time to live too", reported, expiring, "Entry"],
    ["remembers the delete when a dropped entry goes", noLongerRestorable, permanent, "Version"],
    ["remembers the delete when a dropped entry with a time to live goes", noLongerRestorable, expiring, "Version"],
    ["remembers a covered delete, because it may never have had the deleted write", covered, permanent, "Version"],
    ["remembers an uncovered delete", uncovered, permanent, "Version"],
    ["remembers a delete that has arrived too late to be stored", skipped, permanent, "Version"],
    ["remembers an expired write that has replaced something permanent", covered, shadowing, "Version"],
    ["remembers an expired write that its version vector would not recognize", uncovered, expiring, "Version"],
    ["forgets any other expired write, so that it does not push out real deletes", covered, expiring, "Nothing"],
    ["forgets an expired write that has arrived too late to be stored", skipped, expiring, "Nothing"]
  ])("%s", (_, removal, lifetime, expected) => {
    assert.strictEqual(recordAfterRemoval(removal, lifetime), expected)
  })
})

describe("a write with a time to live", () => {
  it.each<[string, { lifetime: Lifetime | undefined } | undefined, boolean, boolean]>([
    ["is remembered if it replaces a delete or a value that does not expire", { lifetime: permanent }, false, true],
    ["is remembered if it replaces a write that had to be remembered", { lifetime: shadowing }, false, true],
    ["is remembered if it replaces a dropped entry", undefined, true, true],
    ["may be forgotten if it replaces a write that expires too", { lifetime: expiring }, false, false],
    ["may be forgotten if it replaces nothing", undefined, false, false]
  ])("%s", (_, former, hasDroppedEntry, expected) => {
    assert.strictEqual(replacesPermanent(former, hasDroppedEntry), expected)
  })
})
