/**
 * Coded symbols of Rateless IBLT (invertible Bloom lookup table; Yang, Gilad, Alizadeh 2024, "Practical Rateless Set
 * Reconciliation", arXiv 2402.02668).
 *
 * A set consists of _items_, which are 64-bit hashes of entries. It has an infinite list of symbols, and each symbol is
 * the sum (XOR) of some of its items. Subtracting one set's symbols from another's gives the symbols that encode the
 * differences between the sets. About 1.35 symbols for each difference are enough to decode all differences (§4.2).
 *
 * Each item belongs to the first symbol, and to the symbol at index i with a probability of 1 / (1 + i/2) (§4.1).
 */
import { check } from "../items.ts"
import type { Symbols } from "../messages.ts"

const twoTo16 = 0x1_0000

/**
 * Enumerates the indices of the symbols to which an item belongs. The first index is 0.
 *
 * Draws the gap to the next symbol by inverse transform sampling (Yang et al. 2024, §4.3). The gap is (i + 1.5) · (1 /
 * √u - 1), rounded up. u is a random number in (0, 1). The random numbers come from the generator xoroshiro64*
 * (Blackman, Vigna 2018), and the item is its initial state. Because the item seeds the generator, all nodes calculate
 * the same indices for it.
 */
export class Mapping {
  index = 0
  #s0 = 0
  #s1 = 0

  reset(high: number, low: number): void {
    this.index = 0
    this.#s0 = high | 0
    // the state of the generator must not be zero
    this.#s1 = high === 0 && low === 0 ? 1 : low | 0
  }

  /** Moves to the next index. */
  next(): void {
    const draw = Math.imul(this.#s0, 0x9e3779bb) >>> 0
    const s1 = this.#s1 ^ this.#s0
    this.#s0 = ((this.#s0 << 26) | (this.#s0 >>> 6)) ^ s1 ^ (s1 << 9)
    this.#s1 = (s1 << 13) | (s1 >>> 19)
    this.index += Math.ceil((this.index + 1.5) * (twoTo16 / Math.sqrt(draw + 0.5) - 1))
  }
}

const mapping = new Mapping()

/** The first coded symbols of a set, which are updated whenever the set changes. Each symbol needs 16 bytes. */
export class Prefix implements Symbols {
  sums = new Uint32Array(0)
  checks = new Uint32Array(0)
  counts = new Int32Array(0)
  size = 0

  /** Adds an item (`sign` is 1), or removes it (`sign` is -1). */
  toggle(high: number, low: number, sign: number): void {
    const { checks, counts, size, sums } = this
    const checked = check(high, low)
    mapping.reset(high, low)
    for (; mapping.index < size; mapping.next()) {
      const { index } = mapping
      sums[2 * index]! ^= high
      sums[2 * index + 1]! ^= low
      checks[index]! ^= checked
      counts[index]! += sign
    }
  }

  /**
   * Calculates more symbols. The function is slow, because it visits all items of the set. To keep calls rare, at least
   * double the size each time.
   */
  grow(size: number, forEach: (f: (high: number, low: number) => void) => void): void {
    this.size = size
    this.sums = new Uint32Array(2 * size)
    this.checks = new Uint32Array(size)
    this.counts = new Int32Array(size)
    forEach((high, low) => this.toggle(high, low, 1))
  }
}
