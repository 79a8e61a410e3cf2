/** A queue in a circular array. The queue allocates memory only when it grows. */
export class RingBuffer<A> {
  /** The length is always a power of two, so that `& (length - 1)` wraps an index around. */
  #items: Array<A | undefined> = new Array(256).fill(undefined)
  #head = 0
  size = 0

  push(item: A): void {
    if (this.size === this.#items.length) this.#grow()
    this.#items[(this.#head + this.size) & (this.#items.length - 1)] = item
    this.size++
  }

  /** Removes and returns the oldest item. */
  shift(): A | undefined {
    if (this.size === 0) return undefined
    const item = this.#items[this.#head]
    this.#items[this.#head] = undefined
    this.#head = (this.#head + 1) & (this.#items.length - 1)
    this.size--
    return item
  }

  /** Returns all items, the oldest first. */
  toArray(): Array<A> {
    return Array.from({ length: this.size }, (_, i) => this.#items[(this.#head + i) & (this.#items.length - 1)]!)
  }

  #grow(): void {
    const items = this.toArray()
    this.#items = [...items, ...new Array<undefined>(items.length).fill(undefined)]
    this.#head = 0
  }
}
