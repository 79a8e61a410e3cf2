/**
 * A set of timers, stored in a binary heap. If several timers have the same time, the one that was set first expires
 * first. A cancelled timer stays in the heap until it is the next one to expire.
 */

class Timed<A> {
  readonly at: number
  readonly sequence: number
  readonly value: A
  isCancelled = false

  constructor(at: number, sequence: number, value: A) {
    this.at = at
    this.sequence = sequence
    this.value = value
  }

  cancel(): void {
    this.isCancelled = true
  }
}

const before = <A>(a: Timed<A>, b: Timed<A>): boolean => a.at < b.at || (a.at === b.at && a.sequence < b.sequence)

export class Timers<A> {
  #heap: Array<Timed<A>> = []
  #sequence = 0

  get size(): number {
    return this.#heap.length
  }

  /** The time of the next timer, or `Infinity`. */
  get next(): number {
    while (this.#heap[0]?.isCancelled === true) this.#removeFirst()
    return this.#heap[0]?.at ?? Infinity
  }

  set(at: number, value: A): { readonly cancel: () => void } {
    const heap = this.#heap
    const added = new Timed(at, this.#sequence++, value)
    let index = heap.length
    heap.push(added)
    while (index > 0) {
      const parent = (index - 1) >>> 1
      if (!before(added, heap[parent]!)) break
      heap[index] = heap[parent]!
      index = parent
    }
    heap[index] = added
    return added
  }

  /** Removes the next expired timer, and returns its value. Returns undefined if no timer has expired. */
  take(now: number): A | undefined {
    // `next` removes cancelled timers
    return this.next <= now && this.#heap.length > 0 ? this.#removeFirst() : undefined
  }

  #removeFirst(): A {
    const heap = this.#heap
    const first = heap[0]!
    const last = heap.pop()!
    if (heap.length > 0) {
      let index = 0
      while (true) {
        let child = 2 * index + 1
        if (child >= heap.length) break
        if (child + 1 < heap.length && before(heap[child + 1]!, heap[child]!)) child++
        if (!before(heap[child]!, last)) break
        heap[index] = heap[child]!
        index = child
      }
      heap[index] = last
    }
    return first.value
  }

  clear(): void {
    this.#heap = []
  }
}
