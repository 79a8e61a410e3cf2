import { assert, describe, it } from "@effect/vitest"
import { decideRumor, type Facts, type Outcome } from "../../../src/broadcast/internal/incomingRumor.ts"

const newRumor: Facts = {
  isKnown: false,
  isTooLarge: false,
  hasWrongHash: false,
  isTooOld: false,
  hasStrategy: true,
  isFromBeforeStart: false,
  isRepair: false,
  isFromOtherZone: false
}

const repairFromOtherZone = { isRepair: true, isFromOtherZone: true }

describe("a node that gets a rumor", () => {
  it.each<[string, Partial<Facts>, Outcome]>([
    ["spreads a new one", {}, "Spread"],
    ["recognizes a duplicate", { isKnown: true }, "Duplicate"],
    ["recognizes a duplicate of any age and size", { isKnown: true, isTooOld: true, isTooLarge: true }, "Duplicate"],
    ["drops a payload that does not match its id", { hasWrongHash: true }, "WrongHash"],
    ["does not believe the age of such a payload", { hasWrongHash: true, isTooOld: true }, "WrongHash"],
    ["drops one that it may have delivered and forgotten", { isTooOld: true }, "TooOld"],
    ["drops one above its size limit", { isTooLarge: true }, "TooLarge"],
    ["does not accept a large one for its unknown strategy", { isTooLarge: true, hasStrategy: false }, "TooLarge"],
    ["accepts one whose strategy it does not know", { hasStrategy: false }, "UnknownStrategy"],
    ["notices an unknown strategy in a repair too", { hasStrategy: false, isRepair: true }, "UnknownStrategy"],
    ["does not spread one from before its start", { isFromBeforeStart: true }, "Keep"],
    ["does not spread a repair", { isRepair: true }, "Keep"],
    ["spreads a repair from another zone", repairFromOtherZone, "Spread"],
    ["does not spread such a repair from before its start", { ...repairFromOtherZone, isFromBeforeStart: true }, "Keep"]
  ])("%s", (_, facts, expected) => {
    assert.strictEqual(decideRumor({ ...newRumor, ...facts }), expected)
  })
})
