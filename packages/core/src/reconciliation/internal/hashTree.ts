/**
 * A hash tree in which each node has 16 children. The first bits of an item's position (a hash of its key) select the
 * path to its leaf. The hash of a node is the XOR of all items below it, so a write changes only one node on each
 * level.
 *
 * The top levels of the tree are stored in arrays. The leaves on the last stored level hold 1 to 16 items on average.
 * Deeper nodes are calculated from the items of their leaf.
 *
 * `../README.md` defines items and ranges. The items below one node of the tree form a range, which a `Path` identifies.
 */
import { type Hashes, nibble, PartKind, partsPerRange, type Path } from "../messages.ts"

const none = -1

/**
 * Maximum depth of the levels that are stored in arrays. Level 5 needs 16 MiB, and only exists if the set has more than
 * a million items.
 */
const maxLevel = 5

/** The items, stored as parallel arrays. The slot of an item is its index in these arrays. */
export interface Slots {
  readonly positions: Uint32Array
  readonly highs: Uint32Array
  readonly lows: Uint32Array
  /** For each slot, the next slot in the same leaf, or -1 if there is none. */
  readonly nexts: Int32Array
  /** For each slot, the previous slot in the same leaf, or -1. With it, removal is fast even in a crowded leaf. */
  readonly previous: Int32Array
}

interface Level {
  /** The number of items below each node. */
  readonly counts: Uint32Array
  /** The XOR of the items below each node. Node `n` has its upper 32 bits at `2 * n`, and the rest at `2 * n + 1`. */
  readonly sums: Uint32Array
}

/** Returns the number of nodes in a level. */
const width = (depth: number): number => 1 << (4 * depth)

const level = (depth: number): Level => ({
  counts: new Uint32Array(width(depth)),
  sums: new Uint32Array(2 * width(depth))
})

/** Returns the index of the tree node that covers `position` at the given depth. */
const nodeAt = (position: number, depth: number): number => depth === 0 ? 0 : position >>> (32 - 4 * depth)

export class HashTree {
  /** Number of items that queries have visited so far. */
  visits = 0
  readonly #slots: () => Slots
  #levels: ReadonlyArray<Level> = [level(0)]
  /** The first slot of each leaf, or -1. */
  #heads = new Int32Array(1).fill(none)

  /** @param slots returns the arrays of the items. It is a function, because the arrays are replaced when they grow */
  constructor(slots: () => Slots) {
    this.#slots = slots
  }

  get #depth(): number {
    return this.#levels.length - 1
  }

  get size(): number {
    return this.#levels[0]!.counts[0]!
  }

  /** The upper 32 bits of the XOR of all items. */
  get high(): number {
    return this.#levels[0]!.sums[0]!
  }

  /** The lower 32 bits of the XOR of all items. */
  get low(): number {
    return this.#levels[0]!.sums[1]!
  }

  add(slot: number): void {
    this.#toggle(slot, 1)
    this.#link(slot)
    const areLeavesCrowded = this.size > partsPerRange * width(this.#depth)
    if (areLeavesCrowded) this.#rebuild(this.#depth + 1)
  }

  remove(slot: number): void {
    this.#toggle(slot, -1)
    const { nexts, positions, previous } = this.#slots()
    const leaf = nodeAt(positions[slot]!, this.#depth)
    const before = previous[slot]!
    const after = nexts[slot]!
    if (before === none) this.#heads[leaf] = after
    else nexts[before] = after
    if (after !== none) previous[after] = before
    const areLeavesMostlyEmpty = 4 * this.size < width(this.#depth)
    if (areLeavesMostlyEmpty) this.#rebuild(this.#depth - 1)
  }

  /** Returns the number of items in a range. */
  count(path: Path): number {
    if (path.depth <= this.#depth) return this.#levels[path.depth]!.counts[nodeAt(path.position, path.depth)]!
    let count = 0
    this.#forEachOfLeaf(path, () => count++)
    return count
  }

  /** Returns the hashes of the 16 parts of a range. */
  hashes(path: Path): Hashes {
    const kinds = new Uint8Array(partsPerRange)
    const sums = new Uint32Array(2 * partsPerRange)
    if (path.depth < this.#depth) {
      const below = this.#levels[path.depth + 1]!
      const first = nodeAt(path.position, path.depth) * partsPerRange
      for (let child = 0; child < partsPerRange; child++) {
        kinds[child] = Math.min(below.counts[first + child]!, PartKind.several)
      }
      sums.set(below.sums.subarray(2 * first, 2 * (first + partsPerRange)))
    } else {
      const { highs, lows, positions } = this.#slots()
      this.#forEachOfLeaf(path, (slot) => {
        const [high, low] = [highs[slot]!, lows[slot]!]
        const child = nibble({ depth: path.depth, position: positions[slot]!, high, low }, path.depth)
        kinds[child] = kinds[child] === PartKind.empty ? PartKind.single : PartKind.several
        sums[2 * child]! ^= high
        sums[2 * child + 1]! ^= low
      })
    }
    return { _tag: "Hashes", path, kinds, sums }
  }

  /** Calls `f` with the slots of all items in a range. */
  forEachIn(path: Path, f: (slot: number) => void): void {
    if (path.depth >= this.#depth) return this.#forEachOfLeaf(path, f)
    const { nexts } = this.#slots()
    this.visits += this.count(path)
    const leaves = width(this.#depth - path.depth)
    const first = nodeAt(path.position, path.depth) * leaves
    for (let leaf = first; leaf < first + leaves; leaf++) {
      for (let slot = this.#heads[leaf]!; slot !== none; slot = nexts[slot]!) f(slot)
    }
  }

  #forEachOfLeaf(path: Path, f: (slot: number) => void): void {
    const { highs, lows, nexts, positions } = this.#slots()
    // A path runs through three words of 32 bits, each of which covers 8 levels: `position`, `high` and `low`.
    const [forPosition, forHigh, forLow] = [mask(path.depth), mask(path.depth - 8), mask(path.depth - 16)]
    for (let slot = this.#heads[nodeAt(path.position, this.#depth)]!; slot !== none; slot = nexts[slot]!) {
      this.visits++
      const isInRange = ((positions[slot]! ^ path.position) & forPosition) === 0 &&
        ((highs[slot]! ^ path.high) & forHigh) === 0 &&
        ((lows[slot]! ^ path.low) & forLow) === 0
      if (isInRange) f(slot)
    }
  }

  /** Updates the count and the hash of each tree node above an item that was added (1) or removed (-1). */
  #toggle(slot: number, change: number): void {
    const { highs, lows, positions } = this.#slots()
    const [position, high, low] = [positions[slot]!, highs[slot]!, lows[slot]!]
    for (let depth = 0; depth < this.#levels.length; depth++) {
      const { counts, sums } = this.#levels[depth]!
      const node = nodeAt(position, depth)
      counts[node]! += change
      sums[2 * node]! ^= high
      sums[2 * node + 1]! ^= low
    }
  }

  #link(slot: number): void {
    const { nexts, positions, previous } = this.#slots()
    const leaf = nodeAt(positions[slot]!, this.#depth)
    const head = this.#heads[leaf]!
    nexts[slot] = head
    previous[slot] = none
    if (head !== none) previous[head] = slot
    this.#heads[leaf] = slot
  }

  /** Adds or removes the deepest level. */
  #rebuild(depth: number): void {
    if (depth < 0 || depth > maxLevel) return
    const { highs, lows, nexts, positions } = this.#slots()
    const heads = this.#heads
    const added = depth > this.#depth ? level(depth) : undefined
    this.#levels = added === undefined ? this.#levels.slice(0, depth + 1) : [...this.#levels, added]
    this.#heads = new Int32Array(width(depth)).fill(none)
    for (const head of heads) {
      for (let slot = head; slot !== none;) {
        const next = nexts[slot]!
        if (added !== undefined) {
          const node = nodeAt(positions[slot]!, depth)
          added.counts[node]! += 1
          added.sums[2 * node]! ^= highs[slot]!
          added.sums[2 * node + 1]! ^= lows[slot]!
        }
        this.#link(slot)
        slot = next
      }
    }
  }
}

/** Returns a mask for the first `nibbles` groups of 4 bits. */
const mask = (nibbles: number): number => {
  if (nibbles <= 0) return 0
  return nibbles >= 8 ? -1 : -1 << (32 - 4 * nibbles)
}
