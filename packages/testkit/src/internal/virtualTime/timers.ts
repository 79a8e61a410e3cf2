/**
 * The pending timers of virtual time, in a heap. Timers for the same time fire in the order in which they were set.
 *
 * The times are stored in typed arrays, so that comparing them does not require reading the timer objects.
 *
 * Cancelling a timer only marks it. A marked timer is removed when it reaches the top of the heap. In addition, once
 * more than half of the timers in a large heap are marked, one pass removes them all. Cancelling thus takes constant
 * time on average.
 */
import * as Effect from "effect/Effect"
import * as Effectable from "effect/Effectable"
import type * as Latch from "effect/Latch"

/**
 * Function that a timer calls. It takes an argument, so that a sleep can pass the function `resume` of
 * `Effect.callback` directly, without allocating a closure.
 */
export type Task<A> = (argument: A) => void

/**
 * A timer. The object is also an effect, which cancels the timer when it runs. A sleep can therefore return the timer
 * as its finalizer.
 */
export class Timer<A> extends Effectable.Class<void> {
  /** `undefined` after the timer has fired or was cancelled. */
  task: Task<A> | undefined
  /**
   * The latch by which `TestClock.stateUnsafe` identifies a sleeping fiber. It is `undefined` if the timer does not
   * belong to a sleep.
   */
  latch: Latch.Latch | undefined
  readonly #heap: TimerHeap<A>

  constructor(heap: TimerHeap<A>, task: Task<A>) {
    super()
    this.#heap = heap
    this.task = task
    this.latch = undefined
  }

  asEffect(): Effect.Effect<void> {
    this.cancel()
    return Effect.void
  }

  get isPending(): boolean {
    return this.task !== undefined
  }

  cancel(): void {
    if (this.task === undefined) return
    this.task = undefined
    this.#heap.onCancel()
  }
}

// The number of children of each heap node. With four children, the heap is half as deep as a binary heap, and the
// children are adjacent in memory.
const arity = 4

// `sweep` removes all cancelled timers at once. It runs only if the heap has at least this many timers.
const minSweep = 64

export class TimerHeap<A> {
  #times = new Float64Array(256)
  #sequences = new Float64Array(256)
  readonly #timers: Array<Timer<A>> = []
  #cancelled = 0
  #sequence = 0

  /** Number of timers that have neither fired nor been cancelled. */
  get size(): number {
    return this.#timers.length - this.#cancelled
  }

  /** Number of timers in the heap, including the cancelled ones that it has not removed yet. */
  get stored(): number {
    return this.#timers.length
  }

  /** Returns the time of the next timer, or `Infinity`. */
  nextTime(): number {
    while (this.#timers.length > 0) {
      if (this.#timers[0]!.task !== undefined) return this.#times[0]!
      this.#removeFirst()
      this.#cancelled--
    }
    return Infinity
  }

  /** Returns the latches of all pending sleeps with their end times, in chronological order. */
  sleeps(): ReadonlyArray<readonly [time: number, latch: Latch.Latch]> {
    return this.#timers
      .map((timer, index) => ({ timer, time: this.#times[index]!, sequence: this.#sequences[index]! }))
      .sort((a, b) => a.time - b.time || a.sequence - b.sequence)
      .flatMap(({ time, timer: { isPending, latch } }) => isPending && latch !== undefined ? [[time, latch]] : [])
  }

  add(time: number, task: Task<A>): Timer<A> {
    const timer = new Timer(this, task)
    const size = this.#timers.length
    if (size === this.#times.length) this.#grow()
    this.#timers.push(timer)
    this.#siftUp(timer, time, this.#sequence++, size)
    return timer
  }

  /** Removes the next timer and returns its task. Call `nextTime` first. */
  shift(): Task<A> {
    const timer = this.#timers[0]!
    const task = timer.task!
    timer.task = undefined
    this.#removeFirst()
    return task
  }

  onCancel(): void {
    this.#cancelled++
    if (this.#cancelled * 2 > this.#timers.length && this.#timers.length >= minSweep) this.#sweep()
  }

  #removeFirst(): void {
    const last = this.#timers.pop()!
    const size = this.#timers.length
    if (size > 0) this.#siftDown(last, this.#times[size]!, this.#sequences[size]!, 0)
  }

  #siftUp(timer: Timer<A>, time: number, sequence: number, from: number): void {
    const sequences = this.#sequences
    const timers = this.#timers
    const times = this.#times
    let index = from
    while (index > 0) {
      const parent = (index - 1) >> 2
      // the new timer comes after existing timers for the same time
      if (times[parent]! <= time) break
      times[index] = times[parent]!
      sequences[index] = sequences[parent]!
      timers[index] = timers[parent]!
      index = parent
    }
    times[index] = time
    sequences[index] = sequence
    timers[index] = timer
  }

  #siftDown(timer: Timer<A>, time: number, sequence: number, from: number): void {
    const sequences = this.#sequences
    const timers = this.#timers
    const times = this.#times
    const size = timers.length
    let index = from
    while (true) {
      const first = index * arity + 1
      if (first >= size) break
      const end = first + arity < size ? first + arity : size
      let least = first
      let leastTime = times[first]!
      for (let child = first + 1; child < end; child++) {
        const childTime = times[child]!
        if (childTime < leastTime || (childTime === leastTime && sequences[child]! < sequences[least]!)) {
          least = child
          leastTime = childTime
        }
      }
      if (leastTime > time || (leastTime === time && sequences[least]! > sequence)) break
      times[index] = leastTime
      sequences[index] = sequences[least]!
      timers[index] = timers[least]!
      index = least
    }
    times[index] = time
    sequences[index] = sequence
    timers[index] = timer
  }

  #sweep(): void {
    const sequences = this.#sequences
    const timers = this.#timers
    const times = this.#times
    let size = 0
    for (let i = 0; i < timers.length; i++) {
      const timer = timers[i]!
      if (timer.task === undefined) continue
      times[size] = times[i]!
      sequences[size] = sequences[i]!
      timers[size] = timer
      size++
    }
    timers.length = size
    this.#cancelled = 0
    const lastParent = size < 2 ? -1 : ((size - 2) / arity) | 0
    for (let i = lastParent; i >= 0; i--) this.#siftDown(timers[i]!, times[i]!, sequences[i]!, i)
  }

  #grow(): void {
    const size = this.#times.length * 2
    const times = new Float64Array(size)
    const sequences = new Float64Array(size)
    times.set(this.#times)
    sequences.set(this.#sequences)
    this.#times = times
    this.#sequences = sequences
  }
}
