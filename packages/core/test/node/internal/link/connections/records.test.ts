import { assert, describe, it } from "@effect/vitest"
import { recordHeader, RecordReader, RecordType } from "../../../../../src/node/internal/link/connections/records.ts"

const { Data, Ping, Request } = RecordType

const readerOf = (...chunks: ReadonlyArray<Uint8Array>): RecordReader => {
  const reader = new RecordReader()
  for (const chunk of chunks) reader.push(chunk)
  return reader
}

describe("records", () => {
  it("a header contains the type, and the size in big-endian order", () => {
    assert.deepStrictEqual(recordHeader(Request, 0x0a0b0c0d), Uint8Array.of(4, 10, 11, 12, 13))
  })

  it("the reader returns the same records for each size of the chunks", () => {
    const records = [
      { type: Request, body: Uint8Array.from({ length: 300 }, (_, index) => index) },
      { type: Ping, body: Uint8Array.of() },
      { type: Data, body: Uint8Array.of() },
      { type: Request, body: Uint8Array.of(7) }
    ]
    const bytes = Uint8Array.from(records.flatMap(({ body, type }) => [...recordHeader(type, body.length), ...body]))
    for (let size = 1; size <= bytes.length; size++) {
      const reader = new RecordReader()
      const read: Array<unknown> = []
      for (let start = 0; start < bytes.length; start += size) {
        reader.push(bytes.subarray(start, start + size))
        for (let next = reader.next(300); typeof next === "object"; next = reader.next(300)) read.push(next)
      }
      assert.deepStrictEqual(read, records)
      assert.strictEqual(reader.buffered, 0)
    }
  })

  it("the reader refuses a record above the limit before its body arrives", () => {
    for (const size of [101, 2 ** 16, 2 ** 31, 2 ** 32 - 1]) {
      assert.strictEqual(readerOf(recordHeader(Request, size)).next(100), "TooLarge")
    }
  })

  it("the reader returns data of any size in pieces, and stops at the end of the record", () => {
    const reader = readerOf(recordHeader(Data, 3), Uint8Array.of(1, 2))
    assert.deepStrictEqual(reader.next(1), { type: Data, body: Uint8Array.of(1, 2) })
    assert.isUndefined(reader.next(1))
    reader.push(Uint8Array.of(3, ...recordHeader(Ping, 0)))
    assert.deepStrictEqual(reader.next(1), { type: Data, body: Uint8Array.of(3) })
    assert.deepStrictEqual(reader.next(1), { type: Ping, body: Uint8Array.of() })
  })
})
