/**
 * The queue of updates that a node still has to gossip: memberlist's `TransmitLimitedQueue`.
 *
 * Each update is sent a limited number of times. Updates that were sent least often come first. The queue holds one
 * update for each subject, which is the member that the update describes. A new update replaces the old one.
 */

/** The search for updates ends once more than this many have failed to fit, because most have a similar size. */
const maxSkipped = 8

interface Entry {
  readonly subject: string
  readonly bytes: Uint8Array
  transmits: number
}

export class TransmitQueue {
  readonly #bySubject = new Map<string, Entry>()
  // the entries at index `i` were sent `i` times, so that the queue needs no sorting
  readonly #byTransmits: Array<Set<Entry>> = []

  get size(): number {
    return this.#bySubject.size
  }

  /** Adds an encoded update, and drops the previous update about the same subject. */
  add(subject: string, bytes: Uint8Array): void {
    this.remove(subject)
    const entry = { subject, bytes, transmits: 0 }
    this.#bySubject.set(subject, entry)
    this.#entriesAt(0).add(entry)
  }

  has(subject: string): boolean {
    return this.#bySubject.has(subject)
  }

  remove(subject: string): void {
    const entry = this.#bySubject.get(subject)
    if (entry === undefined) return
    this.#bySubject.delete(subject)
    this.#byTransmits[entry.transmits]!.delete(entry)
  }

  /** Drops all updates except those about the given subjects. */
  clear(...except: ReadonlyArray<string>): void {
    for (const subject of [...this.#bySubject.keys()]) if (!except.includes(subject)) this.remove(subject)
  }

  /**
   * Returns updates with a total size of at most `budget` bytes. Updates that were sent least often come first. Each
   * returned update counts as sent, and leaves the queue after `limit` transmits.
   *
   * @param urgent the subject whose update comes before all others
   */
  take(budget: number, limit: number, urgent?: string): Array<Uint8Array> {
    const taken = this.#select(budget, urgent === undefined ? undefined : this.#bySubject.get(urgent))
    for (const entry of taken) {
      this.#byTransmits[entry.transmits]!.delete(entry)
      entry.transmits++
      if (entry.transmits >= limit) this.#bySubject.delete(entry.subject)
      else this.#entriesAt(entry.transmits).add(entry)
    }
    return taken.map((entry) => entry.bytes)
  }

  #select(budget: number, urgent: Entry | undefined): Array<Entry> {
    const taken = urgent !== undefined && urgent.bytes.length <= budget ? [urgent] : []
    let room = budget - (taken[0]?.bytes.length ?? 0)
    let skippedAsTooLarge = 0
    for (const entries of this.#byTransmits) {
      for (const entry of entries) {
        if (entry === urgent) continue
        if (entry.bytes.length > room) {
          skippedAsTooLarge++
          if (skippedAsTooLarge > maxSkipped) return taken
          continue
        }
        room -= entry.bytes.length
        taken.push(entry)
      }
    }
    return taken
  }

  #entriesAt(transmits: number): Set<Entry> {
    while (this.#byTransmits.length <= transmits) this.#byTransmits.push(new Set())
    return this.#byTransmits[transmits]!
  }
}
