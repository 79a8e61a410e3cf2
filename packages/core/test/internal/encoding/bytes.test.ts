import { assert, describe, it } from "@effect/vitest"
import { fromBinaryString, toBinaryString, Writer } from "../../../src/internal/encoding/bytes.ts"

describe("a binary string", () => {
  it("has one character for each byte, at each length, and gives the same bytes back", () => {
    const all = Uint8Array.from({ length: 200_000 }, (_, index) => index * 7)
    for (const length of [...Array(300).keys(), 4097, all.length - 1]) {
      // a view that does not begin at the start of its buffer
      const bytes = all.subarray(1, 1 + length)
      const text = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("")
      assert.strictEqual(toBinaryString(bytes), text)
      assert.deepStrictEqual(fromBinaryString(text), bytes)
      assert.deepStrictEqual(new Writer(1).byte(0).binaryString(text).done().subarray(1), bytes)
    }
  })
})
