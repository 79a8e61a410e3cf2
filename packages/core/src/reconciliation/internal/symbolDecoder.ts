/**
 * The peeling decoder of Rateless IBLT (invertible Bloom lookup table; Yang et al. 2024, §3 and §4). It calculates the
 * items that only one of two sets has. An _item_ is a 64-bit hash of an entry, and a _coded symbol_ is the XOR of a
 * subset of the items (see `symbols.ts`).
 *
 * The decoder subtracts the symbols of this node's set from the symbols of the peer's set, so that the common items
 * cancel out. A symbol in which one item remains is _pure_, and reveals that item. The decoder removes the item from
 * all symbols, which can make further symbols pure. This is called _peeling_.
 *
 * An attacker cannot make the decoder run for a long time, because each symbol and each change can yield at most one
 * item.
 */
import { keyOf } from "../../internal/collections/idMap.ts"
import { check } from "../items.ts"
import type { Symbols } from "../messages.ts"
import { Mapping } from "./symbols.ts"

/** An item that only one of the sets has. */
export interface Found {
  readonly high: number
  readonly low: number
  readonly checked: number
  /** 1 if only the peer has the item, and -1 if only this node has it. */
  readonly side: number
  /**
   * Enumerates the symbols to which the item belongs. The current index of the mapping is the first symbol that this
   * node has not received yet.
   */
  readonly mapping: Mapping
}

const walk = new Mapping()

export class SymbolDecoder {
  /** The items found so far. */
  readonly found = new Map<string, Found>()
  /** Number of received symbols. */
  size = 0
  /** Whether the symbols contradict each other. */
  isInconsistent = false
  #sums = new Uint32Array(64)
  #checks = new Uint32Array(32)
  #counts = new Int32Array(32)
  #changes = 0
  /** The inputs of `estimate`: the count in the first symbol, and the sum of the squared deviations of the others. */
  #first = 0
  #squares = 0
  /** The indices of the symbols that may be pure, because their count is 1 or -1. */
  readonly #pure: Array<number> = []

  /**
   * Whether all differences were found. The first symbol is the sum of all remaining differences, so it is zero when
   * none remain.
   */
  get isDecoded(): boolean {
    return this.size > 0 && this.#sums[0] === 0 && this.#sums[1] === 0 && this.#checks[0] === 0 && this.#counts[0] === 0
  }

  /** Adds the next symbols of the peer. `own` contains all symbols of this node, beginning with the first. */
  add(theirs: Symbols, own: Symbols): void {
    const start = this.size
    const end = start + theirs.checks.length
    this.#reserve(end)
    const [sums, checks, counts] = [this.#sums, this.#checks, this.#counts]
    for (let i = start; i < end; i++) {
      sums[2 * i] = theirs.sums[2 * (i - start)]! ^ own.sums[2 * i]!
      sums[2 * i + 1] = theirs.sums[2 * (i - start) + 1]! ^ own.sums[2 * i + 1]!
      checks[i] = theirs.checks[i - start]! ^ own.checks[i]!
      counts[i] = theirs.counts[i - start]! - own.counts[i]!
    }
    this.size = end
    this.#measure(start)
    for (const item of this.found.values()) this.#subtract(item)
    for (let i = start; i < end; i++) this.#notice(i)
    this.#peel()
  }

  /**
   * Corrects the symbols after one of the sets has changed. `side` is 1 for the peer's set, and -1 for this node's set.
   * `sign` is 1 if an item was added, and -1 if it was removed.
   */
  change(high: number, low: number, side: number, sign: number): void {
    const known = this.found.get(keyOf(high, low))
    if (known !== undefined && known.high === high && known.side === -side * sign) {
      this.found.delete(keyOf(high, low))
      return
    }
    this.#changes++
    this.#toggle(high, low, check(high, low), side * sign)
    this.#peel()
  }

  /**
   * Estimates the number of differences from the variance of the symbols' counts. Each difference adds 1 or -1 to the
   * count of each symbol to which it belongs. All differences belong to the first symbol, whose count is called s here.
   *
   * A difference belongs to a later symbol with a known probability ρ. So the count of that symbol has the mean ρs, and
   * the variance dρ(1 - ρ), where d is the number of differences. Each symbol thus gives an estimate of d: its squared
   * deviation from ρs, divided by ρ(1 - ρ). The average of m such estimates has a relative standard deviation of
   * √(2/m).
   */
  get estimate(): number {
    return Math.max(this.size < 2 ? 0 : this.#squares / (this.size - 1), Math.abs(this.#first), this.found.size)
  }

  #measure(start: number): void {
    const counts = this.#counts
    if (start === 0) this.#first = counts[0]!
    for (let i = Math.max(start, 1); i < this.size; i++) {
      const chance = 2 / (i + 2)
      const deviation = counts[i]! - chance * this.#first
      this.#squares += deviation * deviation / (chance * (1 - chance))
    }
  }

  #toggle(high: number, low: number, checked: number, sign: number): void {
    const [sums, checks, counts] = [this.#sums, this.#checks, this.#counts]
    walk.reset(high, low)
    for (; walk.index < this.size; walk.next()) {
      const { index } = walk
      sums[2 * index]! ^= high
      sums[2 * index + 1]! ^= low
      checks[index]! ^= checked
      counts[index]! += sign
      this.#notice(index)
    }
  }

  #notice(index: number): void {
    const count = this.#counts[index]!
    if (count === 1 || count === -1) this.#pure.push(index)
  }

  #peel(): void {
    const [sums, checks, counts, pure] = [this.#sums, this.#checks, this.#counts, this.#pure]
    for (let index = pure.pop(); index !== undefined; index = pure.pop()) {
      const side = counts[index]!
      if (side !== 1 && side !== -1) continue
      const [high, low, checked] = [sums[2 * index]!, sums[2 * index + 1]!, checks[index]!]
      if (check(high, low) !== checked) continue
      const key = keyOf(high, low)
      if (this.found.has(key) || this.found.size >= this.size + this.#changes) {
        this.isInconsistent = true
        pure.length = 0
        return
      }
      const item = { high, low, checked, side, mapping: new Mapping() }
      item.mapping.reset(high, low)
      this.found.set(key, item)
      this.#subtract(item)
    }
  }

  /** Removes an item from the symbols, beginning at the current index of its mapping. */
  #subtract({ checked, high, low, mapping, side }: Found): void {
    const [sums, checks, counts] = [this.#sums, this.#checks, this.#counts]
    for (; mapping.index < this.size; mapping.next()) {
      const { index } = mapping
      sums[2 * index]! ^= high
      sums[2 * index + 1]! ^= low
      checks[index]! ^= checked
      counts[index]! -= side
      this.#notice(index)
    }
  }

  #reserve(size: number): void {
    if (size <= this.#checks.length) return
    const capacity = Math.max(size, 2 * this.#checks.length)
    const [sums, checks, counts] = [this.#sums, this.#checks, this.#counts]
    this.#sums = new Uint32Array(2 * capacity)
    this.#checks = new Uint32Array(capacity)
    this.#counts = new Int32Array(capacity)
    this.#sums.set(sums)
    this.#checks.set(checks)
    this.#counts.set(counts)
  }
}
