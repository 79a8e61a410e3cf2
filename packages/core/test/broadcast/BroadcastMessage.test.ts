import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Schema from "effect/Schema"
import { maxRumorIds, packIds, rumorIdSize, unpackIds } from "../../src/broadcast/internal/messages.ts"
import * as Arbitraries from "../support/arbitraries.ts"
import { scaled } from "../support/scale.ts"
import * as Message from "../support/wire.ts"

const accepts = Schema.is(Message.Message)

describe("packed ids", () => {
  it.prop(
    "packed ids take seven bytes each, and unpack to the same ids",
    { ids: Arbitrary.array(Arbitraries.rumorId, { maxLength: 40 }) },
    ({ ids }) => {
      const bytes = packIds(ids)
      assert.strictEqual(bytes.length, rumorIdSize * ids.length)
      assert.deepStrictEqual(unpackIds(bytes), ids)
      for (const [index, id] of ids.entries()) {
        const hex = [...bytes.subarray(7 * index, 7 * index + 7)].map((byte) => byte.toString(16).padStart(2, "0"))
        assert.strictEqual(hex.join(""), id.toString(16).padStart(14, "0"))
      }
    },
    { arbitrary: { runs: scaled(200, 500) } }
  )

  it("packed ids are refused if a byte is invalid", () => {
    for (const bytes of [new Uint8Array(6), new Uint8Array(8), Uint8Array.of(0x20, 0, 0, 0, 0, 0, 0)]) {
      assert.isUndefined(unpackIds(bytes))
      assert.isFalse(accepts({ _tag: "IWant", ids: bytes }))
    }
    assert.isUndefined(unpackIds(new Uint8Array(rumorIdSize * (maxRumorIds + 1))))
    assert.strictEqual(unpackIds(new Uint8Array(rumorIdSize * maxRumorIds))?.length, maxRumorIds)
  })

  it("packed ids can be a view into a larger array", () => {
    const bytes = new Uint8Array(20)
    bytes.set(packIds([7, 2 ** 53 - 1]), 3)
    assert.deepStrictEqual(unpackIds(bytes.subarray(3, 17)), [7, 2 ** 53 - 1])
  })
})
