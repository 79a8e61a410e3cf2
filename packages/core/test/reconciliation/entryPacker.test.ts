import { assert, describe, it } from "@effect/vitest"
import { type AddResult, EntryPacker, maxEntrySize } from "../../src/reconciliation/entryPacker.ts"
import { maxEntries, packEntries } from "../../src/reconciliation/messages.ts"

const maxBytes = 10_000

/** Returns the results of adding entries of these sizes. An entry under 128 bytes needs one byte for its length. */
const add = (packer: EntryPacker, sizes: ReadonlyArray<number>) => sizes.map((size) => packer.add(new Uint8Array(size)))

describe("a message with room for 100 bytes", () => {
  it.each<[string, Array<number>, Array<AddResult>]>([
    ["takes entries until they fill the room exactly", [49, 49, 0], ["Added", "Added", "Full"]],
    ["counts the length of an entry towards its size", [49, 50], ["Added", "Full"]],
    ["has no room for a larger first entry", [100], ["Full"]],
    ["loses no room to an entry that it has not taken", [100, maxBytes, 99], ["Full", "TooLarge", "Added"]]
  ])("%s", (_, sizes, expected) => {
    assert.deepStrictEqual(add(new EntryPacker(100, maxBytes), sizes), expected)
  })
})

describe("a message with room for 100 bytes, which a slow link limits to 40", () => {
  it.each<[string, Array<number>, Array<AddResult>]>([
    ["keeps several entries within the limit", [19, 19, 0], ["Added", "Added", "Full"]],
    ["lets a single entry exceed the limit, so that large entries still travel", [99, 0], ["Added", "Full"]]
  ])("%s", (_, sizes, expected) => {
    assert.deepStrictEqual(add(new EntryPacker(100, maxBytes, maxBytes - 60), sizes), expected)
  })
})

describe("a message", () => {
  it("takes the largest entry that is allowed", () => {
    assert.deepStrictEqual(add(new EntryPacker(maxBytes, maxBytes), [maxEntrySize(maxBytes)]), ["Added"])
  })

  it("tells the caller to skip an entry that no message can take, also if the message is full", () => {
    assert.deepStrictEqual(add(new EntryPacker(0, maxBytes), [maxEntrySize(maxBytes) + 1]), ["TooLarge"])
  })

  it("leaves the bytes free that another field has reserved", () => {
    const packer = new EntryPacker(100, maxBytes)
    packer.reserve(60)
    assert.deepStrictEqual(add(packer, [40, 29]), ["Full", "Added"])
    assert.strictEqual(packer.room, 10)
  })

  it("takes no more entries than its receiver accepts", () => {
    const packer = new EntryPacker(maxBytes, maxBytes)
    const results = add(packer, Array(maxEntries + 1).fill(1))
    assert.strictEqual(results.indexOf("Full"), maxEntries)
    assert.strictEqual(packer.count, maxEntries)
  })

  it("contains only the added entries, in their order", () => {
    const packer = new EntryPacker(100, maxBytes)
    const [first, second] = [Uint8Array.of(1), Uint8Array.of(2, 3)]
    for (const entry of [first, new Uint8Array(100), second]) packer.add(entry)
    assert.deepStrictEqual(packer.packed(), { entries: packEntries([first, second]) })
  })

  it("has no field for entries if there are none", () => {
    assert.deepStrictEqual(new EntryPacker(100, maxBytes).packed(), {})
  })
})
