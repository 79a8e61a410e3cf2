/**
 * Limits how many entities of one type run tasks at once. A running task keeps its entity in memory, and can take minutes.
 *
 * Each such entity has a **place**. An entity whose tasks find no free place still runs its timers, and then waits
 * without being in memory. A place that becomes free goes to the entity that has waited longest. While any entity waits,
 * the further tasks of an entity with a place queue behind it. Tasks that overlap would otherwise keep their place forever.
 *
 * A row has one due time for its timers and tasks, so each poll finds the waiting entities again. The queue therefore
 * has the time of each entity's next timer, before which a wake-up would load the entity in vain.
 */
import { wakeAtOnce } from "../../store/wakeTime.ts"

interface Options {
  readonly maxPlaces: number
  /** An entity that does not fit into the queue is loaded by each poll, until it gets a place. */
  readonly maxWaiting: number
  /** Gets the number of places that are taken, after each change. */
  readonly onCount: (taken: number) => void
  /** Must wake an entity that has got a place after waiting, and then call `release`. */
  readonly onGranted: (key: string) => void
}

export class TaskPlaces {
  readonly #options: Options
  /** For each entity with a place, the number of wake-ups that use this place. */
  readonly #users = new Map<string, number>()
  /** The waiting entities in the order of their arrival, each with the time of its next timer. */
  readonly #queue = new Map<string, number>()
  /** The entities whose turn has come, until they start their tasks. */
  readonly #granted = new Set<string>()

  constructor(options: Options) {
    this.#options = options
  }

  hasRoomFor(key: string): boolean {
    return this.#granted.has(key) || (this.#queue.size === 0 && this.#fits(key))
  }

  #fits(key: string): boolean {
    return this.#users.has(key) || this.#users.size < this.#options.maxPlaces
  }

  /** Takes a place, or shares the one that the entity has. Ask `hasRoomFor` first. */
  take(key: string): void {
    this.#queue.delete(key)
    this.#granted.delete(key)
    this.#users.set(key, (this.#users.get(key) ?? 0) + 1)
    this.#options.onCount(this.#users.size)
  }

  release(key: string): void {
    const users = this.#users.get(key) ?? 0
    if (users > 1) {
      this.#users.set(key, users - 1)
      return
    }
    this.#users.delete(key)
    this.#granted.delete(key)
    for (const next of this.#queue.keys()) {
      if (!this.#fits(next)) break
      this.take(next)
      this.#granted.add(next)
      this.#options.onGranted(next)
    }
    this.#options.onCount(this.#users.size)
  }

  /** Lets an entity wait for a place. `nextTimer` is `Infinity` if it has no timer. */
  enqueue(key: string, nextTimer: number): void {
    if (this.#queue.has(key) || this.#queue.size < this.#options.maxWaiting) this.#queue.set(key, nextTimer)
  }

  dequeue(key: string): void {
    this.#queue.delete(key)
  }

  /** Returns when to wake an entity whose row has this due time. */
  wakeTimeOf(key: string, due: number): number {
    return Math.max(due, this.#queue.get(key) ?? due)
  }

  /** Lets the next poll load the waiting entities again, because their rows may have timers that the queue lacks. */
  forgetTimers(): void {
    for (const key of this.#queue.keys()) this.#queue.set(key, wakeAtOnce)
  }
}
