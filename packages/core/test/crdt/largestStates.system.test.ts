/** Tests that the largest states that a hostile peer can send cost little time. */
import { assert, describe, it } from "@effect/vitest"
import * as Schema from "effect/Schema"
import * as Crdt from "../../src/crdt/Crdt.ts"
import { toCodec } from "../../src/internal/encoding/cborSchema.ts"
import { type Part, written } from "./parts.ts"
import { clear, GCounter, ORSet } from "./throwing.ts"

const textCodec = toCodec(Schema.String)

describe("states of the largest size", () => {
  const limit = Crdt.maxStateSize
  const counter = GCounter

  /** Builds a state of the maximum size: a header with the number of parts, and then parts from `each`. */
  const filled = (
    head: (count: number) => ReadonlyArray<Part>,
    each: (i: number) => ReadonlyArray<Part>,
    tail: ReadonlyArray<Part> = []
  ): Uint8Array => {
    const pieces: Array<Uint8Array> = []
    let size = written(...head(limit), ...tail).length
    for (;;) {
      const piece = written(...each(pieces.length))
      size += piece.length
      if (size > limit) break
      pieces.push(piece)
    }
    const all = [written(...head(pieces.length)), ...pieces, written(...tail)]
    const bytes = new Uint8Array(all.reduce((size, piece) => size + piece.length, 0))
    all.reduce((at, piece) => (bytes.set(piece, at), at + piece.length), 0)
    return bytes
  }

  const digits = (i: number) => ({ text: [...Schema.encodeSync(textCodec)(i.toString().padStart(7, "0"))] })
  const name = (i: number) => i.toString(36).padStart(4, "0")
  const strings = ORSet(Schema.String)
  const b = { node: "b", incarnation: 1 }
  const count = (state: typeof counter.empty) => counter.increment(state, b)

  const full: ReadonlyArray<
    readonly [
      name: string,
      crdt: Crdt.Any,
      bytes: () => Uint8Array,
      write: (state: any) => any
    ]
  > = [
    ["runs", counter, () => filled((n) => [1, 0, 0, 1, "a", 1, 7, n], () => [1, 0], [0]), count],
    ["incarnations", counter, () => filled((n) => [1, 0, 0, 1, "a", n], () => [1, 1, 0, 0], [0]), count],
    ["nodes", counter, () => filled((n) => [1, 0, 0, n], (i) => [name(i), 1, 1, 1, 0, 0], [0]), count],
    ["dots", counter, () => filled((n) => [1, 0, 0, 1, "a", 1, 7, 1, 0, limit, n], (i) => [0, i + 1, 1]), count],
    [
      "elements",
      strings,
      () => filled((n) => [3, 0, 0, 1, "a", 1, 7, 1, 0, limit, n], (i) => [digits(i), 1, 0, i + 1]),
      (state) => strings.add(state, b, "x")
    ],
    [
      "elements of many replicas",
      strings,
      () => {
        const nodes = Array.from({ length: 1000 }, (_, i) => [name(i), 1, 1, 1, 0, limit])
        return filled((n) => [3, 0, 0, 1000, ...nodes.flat(), n], (i) => [digits(i), 1, (i * 7) % 1000, i + 1])
      },
      (state) => strings.add(state, b, "x")
    ]
  ]

  for (const [name, crdt, bytes, write] of full) {
    it(`with many ${name} is decoded and merged quickly`, () => {
      const encoded = bytes()
      assert.isAbove(encoded.length, limit - 100)
      const state = Schema.decodeSync(crdt.schema)(encoded)
      const merged = crdt.merge(state, write(state))
      assert.notStrictEqual(merged, state)
      assert.isTrue(crdt.isEqual(merged, crdt.merge(write(state), state)))
      const cleared = crdt.merge(merged, clear(crdt, merged))
      assert.deepStrictEqual(crdt.value(cleared), crdt.value(crdt.empty))
      const again = Schema.encodeSync(crdt.schema)(state)
      assert.isTrue(again.length === encoded.length && again.every((byte, i) => byte === encoded[i]))
    })
  }
})

it("a set with one dot under all elements is merged about as fast as one with a dot for each", () => {
  const strings = ORSet(Schema.String)
  const size = 20_000
  const elements = Array.from({ length: size }, (_, i) => i.toString().padStart(5, "0"))
  const cpuTimeOfRemove = (counterOf: (index: number) => number, remaining: number): number => {
    const parts = elements.map((element, i) =>
      written({ text: [...Schema.encodeSync(textCodec)(element)] }, 1, 0, counterOf(i))
    )
    const state = Schema.decodeSync(strings.schema)(
      Buffer.concat([written(3, 0, 0, 1, "a", 1, 7, 1, 0, size, size), ...parts])
    )
    const start = process.cpuUsage()
    const merged = strings.merge(state, strings.remove(state, "00000"))
    const { system, user } = process.cpuUsage(start)
    assert.lengthOf(strings.value(merged), remaining)
    return system + user
  }
  const usual = cpuTimeOfRemove((index) => index + 1, size - 1)
  assert.isBelow(cpuTimeOfRemove(() => 1, 0), 15 * usual)
})
