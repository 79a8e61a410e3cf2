/**
 * Keeps the latest events of a node for its status document. Each kind of event has its own list, so that frequent
 * events of one kind do not displace those of other kinds.
 */
import { RecentMap } from "../../internal/recentMap.ts"
import type { Event } from "../Status.ts"

const maxEvents = 256
const maxPerKind = 64
const maxKinds = 32

export class EventLog {
  readonly #kinds = new RecentMap<string, Array<readonly [number: number, event: Event]>>(maxKinds)
  #count = 0

  add(event: Event): void {
    const events = this.#kinds.get(event.kind) ?? []
    this.#kinds.set(event.kind, events)
    if (events.push([this.#count++, event]) > maxPerKind) events.shift()
  }

  /** Returns at most 256 events, oldest first. */
  latest(): Array<Event> {
    return [...this.#kinds.values()]
      .flatMap((events) => events.map(([number, event], index) => ({ number, event, rank: events.length - index })))
      .sort((a, b) => a.rank - b.rank)
      .slice(0, maxEvents)
      .sort((a, b) => a.number - b.number)
      .map(({ event }) => event)
  }
}
