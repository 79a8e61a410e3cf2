/**
 * A buffer of membership events. A subscriber that falls behind gets only the latest event for each member.
 *
 * @pure
 */
import type { MembershipEvent } from "./membershipEvent.ts"

const subjectOf = (event: MembershipEvent): string =>
  event._tag === "Conflict" ? `conflict ${event.id}` : event.member.id

export class EventBuffer {
  readonly #capacity: number
  #events: Array<MembershipEvent>
  /** Members that the subscriber knows, because it has already taken an event about them. */
  readonly #known = new Set<string>()
  #sizeAfterCompaction = 0

  /** @param present events for the current members; the capacity does not limit them */
  constructor(capacity: number, present: ReadonlyArray<MembershipEvent>) {
    this.#capacity = capacity
    this.#events = [...present]
  }

  get size(): number {
    return this.#events.length
  }

  add(event: MembershipEvent): void {
    this.#events.push(event)
    // Remove outdated events only when the buffer is over its capacity and has doubled in size since the last
    // compaction. So the average cost per event stays constant.
    if (this.size > Math.max(this.#capacity, 2 * this.#sizeAfterCompaction)) this.#compact()
  }

  take(): ReadonlyArray<MembershipEvent> {
    const taken = this.#events
    this.#events = []
    this.#sizeAfterCompaction = 0
    for (const event of taken) {
      if (event._tag === "Reaped") this.#known.delete(event.member.id)
      else if (event._tag !== "Conflict") this.#known.add(event.member.id)
    }
    return taken
  }

  /**
   * Keeps the latest event for each member, in order. Drops all events about a member that was removed from the table
   * before the subscriber learned of it. Afterwards the buffer holds at most one event for each member in the table,
   * and one for each member that the subscriber knows.
   */
  #compact(): void {
    const last = new Map<string, MembershipEvent>()
    for (const event of this.#events) {
      const subject = subjectOf(event)
      last.delete(subject)
      last.set(subject, event)
    }
    this.#events = [...last.values()].filter((event) => event._tag !== "Reaped" || this.#known.has(event.member.id))
    this.#sizeAfterCompaction = this.size
  }
}
