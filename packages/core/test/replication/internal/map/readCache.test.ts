import { assert, describe, it } from "@effect/vitest"
import * as Array from "effect/Array"
import { StoredEntry } from "../../../../src/replication/internal/collection/entries.ts"
import { ReadCache, type Table } from "../../../../src/replication/internal/map/readCache.ts"

/** Its row needs a little more than 10,000 bytes. */
const value = "x".repeat(5000)

const makeEntries = (count: number): ReadonlyArray<StoredEntry> =>
  Array.makeBy(count, (index) => Object.assign(new StoredEntry(String(index)), { encodedValue: "bytes" }))

/** Reads each entry as a map does, and returns the number of hits. */
const readAll = (
  cache: ReadCache,
  table: Table,
  entries: ReadonlyArray<StoredEntry>,
  decoded: unknown = value
): number =>
  entries.filter((entry) => {
    if (cache.find(table, entry) !== undefined) return true
    if (cache.admit(entry)) cache.add(table, entry, entry, decoded)
    return false
  }).length

describe("the read cache", () => {
  it("keeps a value from its second read on", () => {
    const [cache, table, entries] = [new ReadCache(100_000), new Map(), makeEntries(5)]
    assert.deepStrictEqual(Array.makeBy(3, () => [readAll(cache, table, entries), table.size]), [
      [0, 0],
      [0, 5],
      [5, 5]
    ])
  })

  it("has one bound for hundreds of maps", () => {
    const cache = new ReadCache(100_000)
    const tables = Array.makeBy(300, (): Table => new Map())
    for (const table of tables) {
      const entries = makeEntries(2)
      for (let round = 0; round < 3; round++) readAll(cache, table, entries)
    }
    assert.strictEqual(tables.reduce((rows, { size }) => rows + size, 0), 10)
  })

  it("keeps its rows in a loop over more entries than fit, and then follows another set of entries", () => {
    const [cache, table, many, few] = [new ReadCache(100_000), new Map(), makeEntries(100), makeEntries(8)]
    assert.deepStrictEqual(Array.makeBy(5, () => readAll(cache, table, many)), [0, 0, 10, 10, 10])
    assert.strictEqual(Array.makeBy(10, () => readAll(cache, table, few)).at(-1), 8)
  })

  it("keeps no instance of a class, and no value that is larger than the cache", () => {
    const [cache, table] = [new ReadCache(100_000), new Map()]
    for (const decoded of [[new URL("https://example.com")], "x".repeat(100_000)]) {
      const entries = makeEntries(1)
      assert.deepStrictEqual(Array.makeBy(3, () => readAll(cache, table, entries, decoded)), [0, 0, 0])
    }
  })
})
