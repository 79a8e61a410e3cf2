// oxlint-disable no-restricted-globals -- a `Date` is only data here
/** Checks that an update of `cborg` or of Effect neither changes the bytes of awkward values, nor reads them otherwise. */
import { assert, describe, it } from "@effect/vitest"
import * as Hex from "effect/encoding/Hex"
import { toCodec } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import * as Cbor from "../../src/internal/encoding/cbor.ts"
import { assertCommitted, fromHex, readCommitted } from "./committed.ts"

/** A value that is written, and the value that must be read, if that differs. */
type Sample<A> = readonly [written: A, read?: A]

interface Format<A> {
  readonly encode: (value: A) => Uint8Array
  readonly decode: (bytes: Uint8Array) => A
}

const describeFormat = <A>(file: string, format: Format<A>, samples: Readonly<Record<string, Sample<A>>>): void => {
  describe(file, () => {
    it("writes the committed bytes", async () => {
      const entries = Object.entries(samples).map(([name, [written]]) => [name, Hex.encode(format.encode(written))])
      await assertCommitted(file, Object.fromEntries(entries))
    })

    it.each(Object.entries(samples))("reads %s", (name, [written, read = written]) => {
      assert.deepStrictEqual(format.decode(fromHex(readCommitted(file)[name]!)), read)
    })
  })
}

const texts = ["", "\0", "\uFFFD", "e\u0301", "😀", "😀".repeat(100), "constructor", "__proto__"]
const byteOrderMarks = ["\uFEFFa", `\uFEFF${"a".repeat(300)}`]
const halfEmojis = ["a\uD83D", `${"a".repeat(300)}\uD83D`]
const wellFormed = halfEmojis.map((text) => text.toWellFormed())
const wholeNumbers = [0, 23, 24, 127, 128, -1, 65_536, 2 ** 32, 2 ** 48 - 1, 2 ** 53 - 1, 1 - 2 ** 53, 2 ** 53]
const otherNumbers = [-0, 0.1, 1.5, 19.99, Number.MIN_VALUE, Number.MAX_VALUE, NaN, Infinity, -Infinity]

describeFormat<unknown>("values/cbor.txt", Cbor, {
  "reserved names of fields": [{ constructor: { prototype: 1 }, prototype: 2, ["__proto__"]: { constructor: 3 } }],
  "other fields of Object.prototype": [{ toString: 1, valueOf: 2, hasOwnProperty: 3, __defineGetter__: 4 }],
  "unusual names of fields": [{ "": 0, 7: 1, 10: 2, é: 3, "😀": 4, toJSON: 5, ["k".repeat(300)]: 6 }],
  "unusual texts": [texts],
  "byte order marks": [byteOrderMarks],
  "half an emoji": [halfEmojis, wellFormed],
  "whole numbers": [wholeNumbers],
  "other numbers": [otherNumbers],
  bigints: [[0n, -1n, 5n, 2n ** 64n, -(10n ** 40n)]],
  dates: [[0, -1, 1001, -8.64e15, 8.64e15, NaN].map((millis) => new Date(millis))],
  "empty values": [[[], {}, Uint8Array.of(), null, undefined, { a: undefined }]],
  "512 levels": [Array.from({ length: 512 }).reduce((inner) => [inner], 1)]
})

const Fields = toCodec(Schema.Struct({ texts: Schema.Array(Schema.String), numbers: Schema.Array(Schema.Number) }))

describeFormat<typeof Fields.Type>("values/schemaBinary.txt", {
  encode: Schema.encodeSync(Fields),
  decode: Schema.decodeUnknownSync(Fields)
}, {
  "unusual texts": [{ texts, numbers: [] }],
  "byte order marks": [{ texts: byteOrderMarks, numbers: [] }],
  "half an emoji": [{ texts: halfEmojis, numbers: [] }, { texts: wellFormed, numbers: [] }],
  "whole numbers": [{ texts: [], numbers: wholeNumbers }],
  "other numbers": [{ texts: [], numbers: otherNumbers }]
})
