/**
 * A numbered list of the latest changes to a set of items. An _item_ is a 64-bit hash of an entry's key and version, so
 * an update of an entry removes one item and adds another.
 *
 * The `rateless` strategy compares two sets by _coded symbols_, which are XOR sums of subsets of the items. It uses
 * this list to correct the symbols that were received before a change.
 */
import { keyOf } from "../../internal/collections/idMap.ts"

export class ChangeLog {
  /** The number of changes so far. */
  sequence = 0
  readonly #capacity: number
  readonly #items: Uint32Array
  readonly #signs: Int8Array

  /** @param capacity maximum number of changes in the log. Each change needs 9 bytes, and a write causes two changes */
  constructor(capacity: number) {
    this.#capacity = capacity
    this.#items = new Uint32Array(2 * capacity)
    this.#signs = new Int8Array(capacity)
  }

  /** Records that an item was added (`sign` is 1) or removed (`sign` is -1). */
  push(high: number, low: number, sign: number): void {
    const at = this.sequence++ % this.#capacity
    this.#items[2 * at] = high
    this.#items[2 * at + 1] = low
    this.#signs[at] = sign
  }

  /** Returns whether the log still contains every change made after the given sequence number. */
  has(sequence: number): boolean {
    return sequence <= this.sequence && sequence >= this.sequence - this.#capacity
  }

  /**
   * Calls `f` for each item that was added or removed since the given sequence number. Leaves out items that were added
   * and removed again. The log must still contain all these changes.
   */
  forEachSince(sequence: number, f: (high: number, low: number, sign: number) => void): void {
    const net = new Map<string, { readonly high: number; readonly low: number; sign: number }>()
    for (let i = sequence; i < this.sequence; i++) {
      const at = i % this.#capacity
      const [high, low] = [this.#items[2 * at]!, this.#items[2 * at + 1]!]
      const change = net.get(keyOf(high, low))
      if (change === undefined) net.set(keyOf(high, low), { high, low, sign: this.#signs[at]! })
      else change.sign += this.#signs[at]!
    }
    for (const { high, low, sign } of net.values()) if (sign !== 0) f(high, low, sign)
  }
}
