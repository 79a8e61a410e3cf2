/**
 * Collections for numeric ids that a peer chooses.
 *
 * V8 hashes numbers with a fixed function. A peer can therefore choose ids that share one bucket of a `Map`, so that
 * each operation takes linear time. V8 hashes strings with a random seed, so these collections store ids as strings.
 */

const twoTo16 = 0x1_0000
const twoTo32 = 0x1_0000_0000

/** Returns a key for a `Map` or `Set` that identifies two 32-bit numbers. */
export const keyOf = (high: number, low: number): string => String.fromCharCode(high >>> 16, high, low >>> 16, low)

// Cache the key of the last id. Callers often look up one id in several maps in a row, and V8 calculates the hash only
// once if they use the same string.
let last = { id: -1, key: "" }

const toKey = (id: number): string => {
  if (id !== last.id) last = { id, key: keyOf(id / twoTo32, id) }
  return last.key
}

const wordAt = (key: string, at: number): number => key.charCodeAt(at) * twoTo16 + key.charCodeAt(at + 1)

const toId = (key: string): number => wordAt(key, 0) * twoTo32 + wordAt(key, 2)

/** Like `Map`, for keys that are integers from 0 to 2^53. */
export class IdMap<V> {
  readonly #map: Map<string, V>

  /** @param map stores the entries. Pass a `RecentMap` to limit their number */
  constructor(map = new Map<string, V>()) {
    this.#map = map
  }

  get size(): number {
    return this.#map.size
  }

  has(id: number): boolean {
    return this.#map.has(toKey(id))
  }

  get(id: number): V | undefined {
    return this.#map.get(toKey(id))
  }

  set(id: number, value: V): void {
    this.#map.set(toKey(id), value)
  }

  delete(id: number): boolean {
    return this.#map.delete(toKey(id))
  }

  *keys(): IterableIterator<number> {
    for (const key of this.#map.keys()) yield toId(key)
  }

  values(): IterableIterator<V> {
    return this.#map.values()
  }

  *[Symbol.iterator](): IterableIterator<[id: number, value: V]> {
    for (const [key, value] of this.#map) yield [toId(key), value]
  }
}

/** Like `Set`, for integers from 0 to 2^53. */
export class IdSet {
  readonly #keys = new Set<string>()

  constructor(ids: Iterable<number> = []) {
    for (const id of ids) this.add(id)
  }

  get size(): number {
    return this.#keys.size
  }

  has(id: number): boolean {
    return this.#keys.has(toKey(id))
  }

  add(id: number): void {
    this.#keys.add(toKey(id))
  }

  clear(): void {
    this.#keys.clear()
  }

  *[Symbol.iterator](): IterableIterator<number> {
    for (const key of this.#keys) yield toId(key)
  }
}
