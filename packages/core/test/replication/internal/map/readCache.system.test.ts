/** Compares the real heap of the read cache with its bound. */
import { assert, describe, it } from "@effect/vitest"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import * as Cbor from "../../../../src/internal/encoding/cbor.ts"
import { StoredEntry } from "../../../../src/replication/internal/collection/entries.ts"
import { ReadCache, type Table } from "../../../../src/replication/internal/map/readCache.ts"

setFlagsFromString("--expose-gc")
const collectGarbage = runInNewContext("gc") as () => void

const bound = 8_000_000

const usedHeap = (): number => {
  collectGarbage()
  return process.memoryUsage().heapUsed
}

/** Fills a cache, and checks how much the heap has grown. */
const expectWithinBound = (nameOf: (index: number) => unknown, value: unknown): void => {
  const bytes = Cbor.encode(value)
  const entries = Array.from(
    { length: 20_000 },
    (_, index) => Object.assign(new StoredEntry(String(index)), { encodedValue: "bytes", size: 200 })
  )
  const cache = new ReadCache(bound)
  const table: Table = new Map()
  const before = usedHeap()
  for (const entry of entries) cache.admit(entry)
  for (const [index, entry] of entries.entries()) {
    if (cache.admit(entry)) cache.add(table, nameOf(index), entry, Cbor.decode(bytes))
  }
  assert.isBelow(usedHeap() - before, bound)
  assert.isDefined(cache.find(table, nameOf(0)))
}

describe("the heap of a full read cache stays within its bound", () => {
  it("if each key is a part of a long text", () => {
    expectWithinBound((index) => `session-0123456789-${index}; ${"x".repeat(4000)}`.split(";")[0], 1)
  })

  for (const names of [[200, 404, 500], [1000], [1000, 2000, 4000], [1, 1_000_000]]) {
    it(`if the fields of each value have the names ${names.join(", ")}`, () => {
      expectWithinBound((index) => index, Object.fromEntries(names.map((name) => [name, 1])))
    })
  }
})
