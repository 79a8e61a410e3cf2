/**
 * An index of the items in a set. An _item_ is a 64-bit hash that represents one entry (see `items.ts`). The index
 * holds all the data that a node needs to compare its set with the set of another node:
 *
 * - A hash table finds the _slot_ of an item, which is its index in the arrays that store the items.
 * - A hash tree gives the hashes of _ranges_ of the set, for the comparison in `ranges.ts`. Each range has 16 parts.
 * - The _coded symbols_ are XOR sums of subsets of the items, for the comparison in `internal/rateless.ts`. That
 *   comparison also needs a log of the latest changes.
 */
import { ChangeLog } from "./internal/changeLog.ts"
import { HashTree, type Slots } from "./internal/hashTree.ts"
import { ItemTable } from "./internal/itemTable.ts"
import { Prefix } from "./internal/symbols.ts"
import { check, type Item } from "./items.ts"
import type { Hashes, Path } from "./messages.ts"

/** Default number of changes that an index remembers. The default is enough for 2048 writes, and takes 36 kB. */
export const logCapacity = 4096

/**
 * Initial number of coded symbols in an index, which is enough for about 180 differences. To calculate more symbols,
 * the index must visit all items, which takes about 30 ms for 100,000 items.
 */
const firstPrefix = 256

/** The range queries for one message may visit at most `maxPasses` * (size of the set) + `spareVisits` items. */
const maxPasses = 4
const spareVisits = 2 ** 18

/**
 * The checksum of a set. `high` and `low` are the XOR of all items, and `checked` is the XOR of a second hash of each
 * item (see `check`). The probability that two different sets have the same checksum is 2^-96.
 */
export interface Checksum {
  readonly count: number
  readonly high: number
  readonly low: number
  readonly checked: number
}

/** The index of a set. A write takes constant time on average. The index needs about 55 bytes for each item. */
export class ItemIndex<Key> {
  /** Distinguishes this index from earlier indexes on the same node. */
  readonly instance: number
  readonly #log: ChangeLog | undefined
  readonly #prefix: Prefix | undefined
  readonly #table: ItemTable
  readonly #tree = new HashTree(() => this.#slots)
  #checked = 0
  #slots = columns(16)
  readonly #keys: Array<Key | undefined> = []
  /** The first free slot, or -1 if there is none. Free slots are linked through `nexts`. */
  #free = -1

  /**
   * @param instance a random number of 32 bits
   * @param salt another random number of 32 bits, which no peer may learn
   * @param logSize number of changes that the index remembers. With 0 the index has no coded symbols, and needs less
   *   memory
   */
  constructor(instance: number, salt: number, logSize = logCapacity) {
    this.instance = instance
    this.#table = new ItemTable(() => this.#slots, salt)
    if (logSize === 0) return
    this.#log = new ChangeLog(logSize)
    this.#prefix = new Prefix()
    this.#prefix.grow(firstPrefix, () => {})
  }

  // ---------------------------------------------------------------------------
  // items
  // ---------------------------------------------------------------------------

  get size(): number {
    return this.#tree.size
  }

  get checksum(): Checksum {
    return { count: this.size, high: this.#tree.high, low: this.#tree.low, checked: this.#checked }
  }

  /**
   * Adds the item that represents an entry. Returns its slot, or -1 if the set already has the item.
   *
   * @param position a 32-bit hash of the entry's key. It is the same for all versions of the entry
   * @param key identifies the entry in its set
   */
  add({ high, low }: Item, position: number, key: Key): number {
    if (this.has(high, low)) return -1
    const slot = this.#allocate()
    this.#slots.positions[slot] = position
    this.#slots.highs[slot] = high
    this.#slots.lows[slot] = low
    this.#keys[slot] = key
    this.#table.add(slot)
    this.#tree.add(slot)
    this.#changed(high, low, 1)
    return slot
  }

  /** Removes an item. Returns `false` if the set does not have the item. */
  remove({ high, low }: Item): boolean {
    const slot = this.#table.find(high, low)
    if (slot < 0) return false
    this.removeAt(slot)
    return true
  }

  /** Returns the item in a slot. */
  itemAt(slot: number): Item {
    return { high: this.#slots.highs[slot]!, low: this.#slots.lows[slot]! }
  }

  /** Removes the item in a slot. */
  removeAt(slot: number): void {
    const { high, low } = this.itemAt(slot)
    this.#table.remove(slot)
    this.#tree.remove(slot)
    this.#keys[slot] = undefined
    this.#slots.nexts[slot] = this.#free
    this.#free = slot
    this.#changed(high, low, -1)
  }

  has(high: number, low: number): boolean {
    return this.#table.find(high, low) >= 0
  }

  /** Returns the key of the entry that an item represents. */
  get(high: number, low: number): Key | undefined {
    const slot = this.#table.find(high, low)
    return slot < 0 ? undefined : this.#keys[slot]
  }

  /** Updates the checksum, the change log and the coded symbols after an item was added (1) or removed (-1). */
  #changed(high: number, low: number, sign: number): void {
    this.#checked = (this.#checked ^ check(high, low)) >>> 0
    this.#log?.push(high, low, sign)
    this.#prefix?.toggle(high, low, sign)
  }

  #allocate(): number {
    const slot = this.#free
    if (slot >= 0) {
      this.#free = this.#slots.nexts[slot]!
      return slot
    }
    const { length } = this.#keys
    if (length === this.#slots.highs.length) this.#slots = columns(2 * length, this.#slots)
    this.#keys.push(undefined)
    return length
  }

  // ---------------------------------------------------------------------------
  // ranges
  // ---------------------------------------------------------------------------

  /**
   * Starts a budget for the range queries of one message. Returns a function that reports whether the budget is spent.
   * Without a budget, a peer could cause quadratic work: it could repeat a range, or choose keys that share a leaf.
   */
  budget(): () => boolean {
    const limit = this.#tree.visits + maxPasses * this.size + spareVisits
    return () => this.#tree.visits > limit
  }

  /** Returns the number of items in a range. */
  count(path: Path): number {
    return this.#tree.count(path)
  }

  /** Returns the hashes of the 16 parts of a range. */
  hashes(path: Path): Hashes {
    return this.#tree.hashes(path)
  }

  /** Calls `f` with the items in a range. */
  forEachIn(path: Path, f: (high: number, low: number) => void): void {
    const { highs, lows } = this.#slots
    this.#tree.forEachIn(path, (slot) => f(highs[slot]!, lows[slot]!))
  }

  // ---------------------------------------------------------------------------
  // changes
  // ---------------------------------------------------------------------------

  /** The number of changes so far. */
  get sequence(): number {
    return this.#log?.sequence ?? 0
  }

  /** Returns whether the index still remembers every change made after the given sequence number. */
  remembers(sequence: number): boolean {
    return this.#log?.has(sequence) === true
  }

  /**
   * Calls `f` for each item that was added (`sign` is 1) or removed (`sign` is -1) since the given sequence number. The
   * index must still know all these changes.
   */
  forEachSince(sequence: number, f: (high: number, low: number, sign: number) => void): void {
    this.#log?.forEachSince(sequence, f)
  }

  // ---------------------------------------------------------------------------
  // coded symbols
  // ---------------------------------------------------------------------------

  /**
   * Returns the first coded symbols of the set, at least `size` of them. From then on, the index updates them with each
   * write. Each symbol needs 16 bytes. A write changes about 12 out of 256 symbols, or about 22 out of 65,536.
   */
  symbols(size: number): Prefix | undefined {
    const prefix = this.#prefix
    if (prefix !== undefined && size > prefix.size) {
      const { highs, lows } = this.#slots
      let grown = prefix.size
      while (grown < size) grown *= 4
      prefix.grow(grown, (f) => this.#table.forEach((slot) => f(highs[slot]!, lows[slot]!)))
    }
    return prefix
  }
}

/** Allocates the arrays for `capacity` slots, and copies the content of the former arrays into them. */
const columns = (capacity: number, former?: Slots): Slots => {
  const made = {
    positions: new Uint32Array(capacity),
    highs: new Uint32Array(capacity),
    lows: new Uint32Array(capacity),
    nexts: new Int32Array(capacity),
    previous: new Int32Array(capacity)
  }
  if (former !== undefined) {
    made.positions.set(former.positions)
    made.highs.set(former.highs)
    made.lows.set(former.lows)
    made.nexts.set(former.nexts)
    made.previous.set(former.previous)
  }
  return made
}
