/** A map with a maximum size. When it is full, it drops the least recently set key. */
export class RecentMap<K, V> extends Map<K, V> {
  readonly #capacity: number
  readonly #onDrop: ((value: V) => void) | undefined
  /**
   * An iterator whose next key is the oldest one. The map reuses it, because a new iterator for each eviction would be
   * slow: it would first have to skip all deleted entries.
   */
  #oldest: Iterator<K> | undefined
  #writes = 0

  /** @param onDrop called with each value that the map drops because it is full */
  constructor(capacity: number, onDrop?: (value: V) => void) {
    super()
    this.#capacity = capacity
    this.#onDrop = onDrop
  }

  override set(key: K, value: V): this {
    // Drop the iterator from time to time. When the engine resizes the map, it allocates a new hash table. An iterator
    // that does not advance keeps all the old tables in memory.
    this.#writes++
    if (this.#writes % this.#capacity === 0) this.#oldest = undefined
    this.delete(key)
    if (this.size >= this.#capacity) {
      this.#oldest ??= this.keys()
      const oldest: K = this.#oldest.next().value
      this.#onDrop?.(this.get(oldest)!)
      this.delete(oldest)
    }
    return super.set(key, value)
  }

  // The inherited forms of these two methods would bypass `set`, and with it the maximum size.
  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value)
  }

  override getOrInsertComputed(key: K, compute: (key: K) => V): V {
    if (!this.has(key)) this.set(key, compute(key))
    return this.get(key)!
  }
}
