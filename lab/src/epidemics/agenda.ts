/**
 * The event queue of an experiment. All events scheduled for the same time share a bucket, and a heap sorts the buckets
 * by time. With a constant latency, thousands of events share a bucket, so the heap stays small.
 */
export interface Bucket<A> {
  /** Events that run in the order in which they were added. */
  readonly inOrder: Array<A>
  /** Events that run in random order. */
  readonly shuffled: Array<A>
}

export class Agenda<A> {
  readonly #buckets = new Map<number, Bucket<A>>()
  readonly #moments: Array<number> = []

  /** Time of the next event, or `Infinity`. */
  get next(): number {
    return this.#moments.length === 0 ? Infinity : this.#moments[0]!
  }

  /** Returns the bucket for a time. */
  at(moment: number): Bucket<A> {
    let bucket = this.#buckets.get(moment)
    if (bucket === undefined) {
      bucket = { inOrder: [], shuffled: [] }
      this.#buckets.set(moment, bucket)
      this.#push(moment)
    }
    return bucket
  }

  /** Removes and returns the bucket with the earliest time. */
  take(): Bucket<A> {
    const moment = this.#moments[0]!
    const bucket = this.#buckets.get(moment)!
    this.#buckets.delete(moment)
    const last = this.#moments.pop()!
    if (this.#moments.length > 0) this.#sift(last)
    return bucket
  }

  #push(moment: number): void {
    const moments = this.#moments
    let index = moments.length
    while (index > 0) {
      const parent = (index - 1) >> 1
      if (moments[parent]! <= moment) break
      moments[index] = moments[parent]!
      index = parent
    }
    moments[index] = moment
  }

  /** Replaces the root of the heap, and restores the heap order. */
  #sift(moment: number): void {
    const moments = this.#moments
    const size = moments.length
    let index = 0
    while (true) {
      let child = 2 * index + 1
      if (child >= size) break
      if (child + 1 < size && moments[child + 1]! < moments[child]!) child++
      if (moments[child]! >= moment) break
      moments[index] = moments[child]!
      index = child
    }
    moments[index] = moment
  }
}
