import { IdSet } from "./idMap.ts"

/**
 * Remembers the most recently added ids. The ids are divided into two generations. When the newer generation is full,
 * the filter forgets the older one.
 */
export class DuplicateFilter {
  readonly #capacity: number
  #newer = new IdSet()
  #older = new IdSet()

  /**
   * @param capacity maximum number of ids in a generation. The filter remembers at least the last
   *   `capacity` ids, and at most the last `2 * capacity`
   */
  constructor(capacity: number) {
    this.#capacity = capacity
  }

  get size(): number {
    return this.#newer.size + this.#older.size
  }

  /** Whether the next id will start a new generation. */
  get isFull(): boolean {
    return this.#newer.size >= this.#capacity
  }

  has(id: number): boolean {
    return this.#newer.has(id) || this.#older.has(id)
  }

  add(id: number): void {
    if (this.isFull) this.startGeneration()
    this.#newer.add(id)
  }

  /** Forgets the older generation. Returns whether that generation contained any ids. */
  startGeneration(): boolean {
    const hasForgotten = this.#older.size > 0
    this.#older = this.#newer
    this.#newer = new IdSet()
    return hasForgotten
  }
}
