/**
 * Keeps the entries of a map sorted by their encoded keys, so that a read by prefix costs one binary search and its result.
 *
 * The entries lie in sorted chunks, so that a write moves only the entries of one chunk. The index has no tombstones,
 * because a read would otherwise pay for each key that was recently deleted under its prefix.
 *
 * Sorting a million keys takes seconds. So a new index sorts the existing entries in slices, and follows the writes
 * between these slices.
 */
import { canHavePrefix, compareKeys, hasPrefix } from "../../../internal/encoding/keyPrefix.ts"

interface Indexed {
  readonly encodedKey: string
  readonly isTombstone: boolean
}

const maxChunkSize = 512

/** Number of entries to sort before other fibers can run, which takes a few milliseconds. */
const sliceSize = 1024

/** Returns the first index at which `isBefore` is false, or `length`. */
const search = (length: number, isBefore: (index: number) => boolean): number => {
  let low = 0
  let high = length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBefore(middle)) low = middle + 1
    else high = middle
  }
  return low
}

export class PrefixIndex<Entry extends Indexed> {
  /** No chunk is empty. */
  readonly #chunks: Array<Array<Entry>> = []
  /** The keys that separate the chunks: `#bounds[i]` is above the keys of chunk `i`, and not above those of the next one. */
  readonly #bounds: Array<string> = []
  /** The entries from before the index that it has not sorted yet. Some may have been deleted or added since. */
  readonly #unsorted: Array<Entry>

  constructor(existing: Iterable<Entry>) {
    this.#unsorted = Array.from(existing)
  }

  /** Adds an entry, unless the index has it already. */
  add(entry: Entry): void {
    if (!canHavePrefix(entry.encodedKey)) return
    const { at, chunk, index } = this.#locate(entry.encodedKey)
    if (chunk[index] === entry) return
    chunk.splice(index, 0, entry)
    if (chunk.length === 1) this.#chunks.push(chunk)
    if (chunk.length <= maxChunkSize) return
    const upperHalf = chunk.splice(maxChunkSize / 2)
    this.#chunks.splice(at + 1, 0, upperHalf)
    this.#bounds.splice(at, 0, upperHalf[0]!.encodedKey)
  }

  delete(entry: Entry): void {
    if (!canHavePrefix(entry.encodedKey)) return
    const { at, chunk, index } = this.#locate(entry.encodedKey)
    if (chunk[index] !== entry) return
    chunk.splice(index, 1)
    if (chunk.length > 0) return
    this.#chunks.splice(at, 1)
    this.#bounds.splice(Math.max(0, at - 1), 1)
  }

  /** Returns the entries with a prefix. A new index first sorts one slice in each call, and returns `Sorting`. */
  find(prefix: string): ReadonlyArray<Entry> | "Sorting" {
    if (this.#unsorted.length > 0) this.#sortSlice()
    if (this.#unsorted.length > 0) return "Sorting"

    const found: Array<Entry> = []
    let { at, index } = this.#locate(prefix)
    for (; at < this.#chunks.length; at++) {
      const chunk = this.#chunks[at]!
      for (; index < chunk.length; index++) {
        const entry = chunk[index]!
        if (!hasPrefix(entry.encodedKey, prefix)) return found
        found.push(entry)
      }
      index = 0
    }
    return found
  }

  #sortSlice(): void {
    for (const entry of this.#unsorted.splice(-sliceSize)) {
      if (!entry.isTombstone) this.add(entry)
    }
  }

  /** Returns the chunk to which a key belongs, and the index of its first entry that is not before that key. */
  #locate(key: string): { readonly at: number; readonly chunk: Array<Entry>; readonly index: number } {
    const at = search(this.#bounds.length, (index) => compareKeys(this.#bounds[index]!, key) <= 0)
    const chunk = this.#chunks[at] ?? []
    return { at, chunk, index: search(chunk.length, (index) => compareKeys(chunk[index]!.encodedKey, key) < 0) }
  }
}
