/**
 * Rateless reconciliation (Yang et al. 2024) finds the differences between the sets of two nodes. A set consists of
 * _items_, which are 64-bit hashes of entries. A _coded symbol_ is the XOR of a subset of the items (see `symbols.ts`).
 *
 * The peer sends coded symbols of its set until this node can decode the differences. The peer must send about 1.35
 * symbols of 14 bytes for each difference, however large the sets are.
 *
 * ```text
 * this node                           peer
 *   CompareSets: a checksum      ->
 *                                <-   CodedSymbols 0 to 8
 *   GetSymbols from 9            ->   (repeated until the differences are decoded)
 *                                <-   CodedSymbols from 9, and the changes since the last response
 * ```
 *
 * Both sets may change between two responses, which makes the symbols received so far outdated. So each response lists
 * the latest changes to the peer's set, and this node corrects the earlier symbols. One XOR adds an item to a symbol,
 * or removes it.
 */
import { type ItemIndex, logCapacity } from "../itemIndex.ts"
import { forEachItem } from "../items.ts"
import {
  itemSize,
  maxSymbolSize,
  type SessionRequest,
  type SessionResponse,
  unpackItems,
  unpackSymbols
} from "../messages.ts"
import type { Comparison, Found } from "../ranges.ts"
import { headSize } from "../reconcilable.ts"
import { SymbolDecoder } from "./symbolDecoder.ts"

/**
 * The node first requests about this many symbols per estimated difference. That is a little less than the 1.35 that
 * decoding needs, and the node requests the rest in small batches.
 */
const symbolsPerItem = 1.2

/**
 * Chooses how many symbols the next request asks for, depending on the fraction of the differences that are decoded so
 * far. A row applies while that fraction is below `found`. The request then asks for at least `share` times the number
 * of symbols received. For example, with 1000 symbols received and 20% of the differences decoded, the second row
 * applies, and the next batch has at least 60 symbols.
 *
 * At first many symbols are missing, so batches are large. Near the end batches are small, so that the peer sends few
 * unnecessary symbols.
 */
const batches = [
  { found: 0.15, share: 0.1 },
  { found: 0.25, share: 0.06 },
  { found: 0.4, share: 0.03 },
  { found: Infinity, share: 0.02 }
] as const

const minBatch = 3

/**
 * Maximum factor by which one batch increases the number of symbols. The limit is necessary, because an estimate from
 * only a few symbols is not exact.
 */
const maxGrowth = 16

/** Maximum size of the list of changes in a response. A peer's change log cannot hold more than this. */
const maxChangesSize = logCapacity * itemSize

const none = new Uint8Array(0)

export class Rateless<Key> implements Comparison {
  readonly #index: ItemIndex<Key>
  readonly #found: Found
  readonly #maxSymbols: number
  readonly #maxBatch: number
  readonly #decoder = new SymbolDecoder()
  #instance = 0
  #theirSequence = 0
  #ownSequence: number
  #hasFailed = false
  /** Maximum number of symbols in the next response. */
  #asked: number

  /**
   * @param maxSymbols maximum number of symbols. If more are necessary, the comparison fails
   * @param maxBytes maximum size of a message
   */
  constructor(index: ItemIndex<Key>, found: Found, maxSymbols: number, maxBytes: number) {
    this.#index = index
    this.#found = found
    this.#maxSymbols = maxSymbols
    this.#maxBatch = Math.max(1, Math.floor((maxBytes - headSize) / maxSymbolSize))
    this.#ownSequence = index.sequence
    this.#asked = maxSymbols
  }

  /** The number of received symbols. */
  get symbols(): number {
    return this.#decoder.size
  }

  next(): SessionRequest | "Done" | "Failed" {
    const decoder = this.#decoder
    if (this.#hasFailed || !this.#applyOwnChanges() || decoder.isInconsistent) return "Failed"
    if (decoder.isDecoded) {
      for (const { high, low, side } of decoder.found.values()) {
        if (side === 1) this.#found.lacking(high, low)
        else this.#found.surplus(high, low)
      }
      return "Done"
    }
    const wanted = this.#wanted()
    if (wanted > this.#maxSymbols || this.#isHopeless()) return "Failed"
    this.#asked = Math.min(wanted - decoder.size, this.#maxBatch)
    return {
      _tag: "GetSymbols",
      instance: this.#instance,
      sequence: this.#theirSequence,
      from: decoder.size,
      count: this.#asked
    }
  }

  receive(response: SessionResponse): boolean {
    if (response._tag === "SymbolsExpired") {
      this.#hasFailed = true
      return true
    }
    if (response._tag !== "CodedSymbols" || response.sequence < this.#theirSequence) return false
    const { added = none, count, instance, removed = none, sequence } = response
    if (added.length + removed.length > maxChangesSize) return false
    // correct the earlier symbols first, because the new ones are compared with the current set of this node
    if (!this.#applyOwnChanges()) {
      this.#hasFailed = true
      return true
    }
    this.#instance = instance
    this.#theirSequence = sequence
    forEachItem(unpackItems(added), (high, low) => this.#decoder.change(high, low, 1, 1))
    forEachItem(unpackItems(removed), (high, low) => this.#decoder.change(high, low, 1, -1))
    const { size } = this.#decoder
    const symbols = unpackSymbols(response.symbols, size, count)
    const received = symbols?.checks.length ?? 0
    if (symbols === undefined || received === 0 || received > this.#asked) return false
    this.#decoder.add(symbols, this.#index.symbols(size + received)!)
    return true
  }

  /** Returns the total number of symbols that this node should have after the next batch. */
  #wanted(): number {
    const { estimate, found, size } = this.#decoder
    const { share } = batches.find((batch) => found.size < batch.found * estimate) ?? batches[3]
    // Aim a little below the estimate, because it is imprecise: its relative standard deviation is √(2/size).
    const expected = symbolsPerItem * estimate * (1 - 0.7 / Math.sqrt(size))
    return Math.floor(Math.min(Math.max(size + Math.max(minBatch, size * share), expected), maxGrowth * size))
  }

  /** Returns whether there are almost certainly too many differences to decode. */
  #isHopeless(): boolean {
    const { estimate, found, size } = this.#decoder
    // Also limit the number of decoded items. It grows with each change that the peer reports, and an attacker can
    // report many changes.
    return found.size > this.#maxSymbols ||
      (size >= 64 && symbolsPerItem * estimate * (1 - 3 * Math.sqrt(2 / size)) > this.#maxSymbols)
  }

  /**
   * Corrects the symbols after this node's own set has changed. Returns `false` if the index no longer knows all of
   * these changes.
   */
  #applyOwnChanges(): boolean {
    const index = this.#index
    if (!index.remembers(this.#ownSequence)) return false
    index.forEachSince(this.#ownSequence, (high, low, sign) => this.#decoder.change(high, low, -1, sign))
    this.#ownSequence = index.sequence
    return true
  }
}
