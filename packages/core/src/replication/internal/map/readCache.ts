/**
 * Keeps the decoded values of the entries that an application reads often. All maps of a node share one cache, and so
 * one bound. A row holds plain data, and each read gets a copy, because a caller may change its value.
 *
 * A map calls `forget` when an entry changes, expires or goes, so no deleted value stays in memory.
 *
 * Filling a row costs time, so a value gets one only if that is likely to pay:
 *
 * 1. The value has been read before. So a single pass over a map fills nothing.
 * 2. In a full cache, the row that it would evict has not been read since that earlier read. So a loop over more entries
 *    than fit keeps its rows, instead of evicting each one before its next use.
 */
import { copy, memoryOf } from "../../../internal/encoding/plainData.ts"
import { neverRead, type StoredEntry } from "../collection/entries.ts"

/** The bound of the estimated memory of all rows of a node. The last row may exceed it. */
const maxCacheSize: number = 32 * 1024 * 1024

/** The memory of a row and of its places in the tables, in bytes. */
const rowSize = 260

/** The count of reads wraps around here, because V8 stores a larger number in an object of its own. */
const maxReads = 2 ** 30 - 1

export interface Row {
  readonly table: Table
  readonly name: unknown
  readonly entry: StoredEntry
  readonly value: unknown
  readonly size: number
  /** The position of the row in the cache's list. */
  index: number
}

/** The rows of one kind of read of one map. A name is a primitive key, or else the entry itself. */
export type Table = Map<unknown, Row>

/** V8 stores a part of a text as a view of the whole, so a key from a request would keep all of that request in memory. */
const detach = (name: unknown): unknown => typeof name === "string" ? JSON.parse(JSON.stringify(name)) : name

export class ReadCache {
  readonly #maxSize: number
  readonly #rows: Array<Row> = []
  /** An entry can have a row under its key, and one under itself, in each table of its map. */
  readonly #rowsOf = new Map<object, ReadonlyArray<Row>>()
  /** The index of the next row to consider for eviction. */
  #hand = 0
  #size = 0
  #reads = neverRead

  constructor(maxSize: number = maxCacheSize) {
    this.#maxSize = maxSize
  }

  /** Returns the row with this name, and counts that as a read. The caller must copy the value. */
  find(table: Table, name: unknown): Row | undefined {
    const row = table.get(name)
    if (row === undefined) return undefined
    this.#countRead(row.entry)
    return row
  }

  /** Counts a read for which `find` had no row. Returns whether the caller should `add` its value. */
  admit(entry: StoredEntry): boolean {
    const formerRead = entry.readAt
    this.#countRead(entry)
    if (formerRead === neverRead) return false
    while (this.#size >= this.#maxSize) {
      this.#hand = (this.#hand + 1) % this.#rows.length
      const victim = this.#rows[this.#hand]!
      if (this.#ageOf(victim.entry.readAt) < this.#ageOf(formerRead)) return false
      this.#remove(victim)
    }
    return true
  }

  /** Keeps a copy of the entry's decoded value, unless that value is not plain data or is larger than the cache. */
  add(table: Table, name: unknown, entry: StoredEntry, value: unknown): void {
    const size = rowSize + (name === entry ? 0 : memoryOf(name)) + memoryOf(value)
    if (size > this.#maxSize) return
    const row: Row = {
      table,
      name: detach(name),
      entry,
      value: copy(value),
      size,
      index: this.#rows.length
    }
    table.set(row.name, row)
    this.#rows.push(row)
    this.#rowsOf.set(entry, [row].concat(this.#rowsOf.get(entry) ?? []))
    this.#size += size
  }

  forget(entry: object): void {
    for (const row of this.#rowsOf.get(entry) ?? []) this.#remove(row)
  }

  clear(table: Table): void {
    for (const row of table.values()) this.#remove(row)
  }

  #countRead(entry: StoredEntry): void {
    this.#reads = this.#reads % maxReads + 1
    entry.readAt = this.#reads
  }

  #ageOf(readAt: number): number {
    return readAt === neverRead ? Infinity : (this.#reads - readAt + maxReads) % maxReads
  }

  #remove(row: Row): void {
    const last = this.#rows.pop()!
    if (last !== row) {
      last.index = row.index
      this.#rows[row.index] = last
    }
    const others = this.#rowsOf.get(row.entry)!.filter((other) => other !== row)
    if (others.length > 0) this.#rowsOf.set(row.entry, others)
    else this.#rowsOf.delete(row.entry)
    row.table.delete(row.name)
    this.#size -= row.size
  }
}
