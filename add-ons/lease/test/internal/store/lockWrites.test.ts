import type { WriteMark } from "@effect-gossip/core/AddOn"
import { assert, it } from "vitest"
import {
  decodeTable,
  emptyTable,
  encodeTable,
  type LeaseTable,
  maxRecordSize
} from "../../../src/internal/store/leaseTable.ts"
import { LockWrites } from "../../../src/internal/store/lockWrites.ts"
import { maxTableSize, sizeOf } from "../../../src/internal/store/tableRoom.ts"

const duration = 3000
const owner = { session: "session-a", node: "a" }

const markAt = (millis: number, collection = 1): WriteMark => ({
  collection,
  node: "a",
  incarnation: 7,
  millis,
  counter: 0
})

/** Records one write under each name, at the times 1, 2 and so on. */
const afterLocks = (names: ReadonlyArray<string>, table = emptyTable("store")) => {
  const writes = new LockWrites(duration)
  for (const [index, name] of names.entries()) writes.record(name, [markAt(index + 1)])
  return { writes, ...writes.apply(table, owner, 0) }
}

/** Returns the latest time for which the next holder of a lock waits, or 0. */
const awaitedTime = (table: LeaseTable, name: string): number =>
  Math.max(0, ...new LockWrites(duration).marksOf(table, name).map(({ millis }) => millis))

const range = <A>(length: number, of: (index: number) => A) => Array.from({ length }, (_, index) => of(index))
const wordOf = (index: number) => index.toString(26).replaceAll(/\d/g, (digit) => "qrstuvwxyz"[Number(digit)]!)

it("a table without locked writes stays as it is", () => {
  const table = emptyTable("store")
  assert.strictEqual(afterLocks([], table).table, table)
})

it.each([
  ["orders", range(1000, (index) => `order:${index}`)],
  ["ids", range(1000, (index) => `${(index * 2_654_435_761 % 2 ** 28).toString(16)}0-4562-b3fc`)],
  ["words", range(1000, wordOf)]
])("each of 1,000 locks for %s waits for its write, although the marks take under 1 kB", (_, names) => {
  const { table } = afterLocks(names)
  for (const [index, name] of names.entries()) assert.isAtLeast(awaitedTime(table, name), index + 1)
  assert.isBelow(sizeOf(table), 1000)
})

it("another lock waits neither for many locks with one first word, nor for one lock with many maps", () => {
  const { table, writes } = afterLocks(range(1000, (index) => `order:${index}`))
  writes.record("stock", range(50, (collection) => markAt(2000, collection)))
  assert.strictEqual(awaitedTime(writes.apply(table, owner, 0).table, "migration"), 0)
})

it("a mark for all locks stays old while only one kind of lock writes", () => {
  const { table } = afterLocks([...range(20, wordOf), ...range(1000, (index) => `order:${index}`)])
  assert.isAtMost(awaitedTime(table, "migration"), 20)
})

it("the marks of an ended process stay for one lease duration", () => {
  const { table } = afterLocks(["stock"])
  const other = new LockWrites(duration)
  const tableAt = (now: number) => {
    other.observe(table, [], now)
    return other.apply(table, { session: "session-b", node: "b" }, now).table
  }
  assert.deepInclude(other.marksOf(tableAt(0), "stock")[0], { millis: 1, hasWriterEnded: true })
  assert.lengthOf(other.marksOf(tableAt(duration - 1), "stock"), 1)
  assert.isEmpty(other.marksOf(tableAt(duration), "stock"))
})

it.each([
  ["full", maxTableSize - 10, true],
  ["at the size of the largest record", maxRecordSize - 10, false]
])("the marks never make a table that is %s too large to write", (_, size, hasRoom) => {
  const empty = { ...emptyTable("store"), filling: "" }
  const full = { ...empty, filling: "x".repeat(size - sizeOf(empty)) }
  const result = afterLocks(range(100, wordOf), full)
  assert.strictEqual(result.hasRoom, hasRoom)
  assert.isAtMost(sizeOf(result.table), maxRecordSize)
  assert.strictEqual(awaitedTime(result.table, "any"), hasRoom ? 100 : 0)
})

it("the stored form of a mark does not change", () => {
  const stored = `{"id":"store","token":0,"holders":[],"waiters":[],"runs":[],`
    + `"writes":[{"session":"session-a","node":"a","marks":[[2842415573,1,7,1,0]]}]}`
  assert.strictEqual(encodeTable(afterLocks(["stock"]).table), stored)
  assert.strictEqual(decodeTable(stored)._tag, "Success")
})
