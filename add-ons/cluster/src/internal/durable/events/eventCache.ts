/**
 * The recent events of one entity, decoded once for all its followers in this process. `../README.md` defines the terms
 * _follower_, _cursor_ and _page_.
 *
 * The cache maps each cursor to the event after it, so the events form a chain. For example, the key `abc-16` leads to
 * the event with the cursor `abc-17`, which is the key of the next event.
 */
import * as Arr from "effect/Array"
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type { Page } from "../../messages/protocol.ts"
import { startCursor } from "./history.ts"

/** The limits of the cache, in events and in characters. The newest page is cached even if it exceeds them. */
const maxCached = 1024
const maxCachedLength = 2_000_000

interface Entry<A> {
  readonly cursor: string
  /** The number of characters of the stored event. */
  readonly length: number
  readonly decoded: Exit.Exit<A, PersistenceError>
}

export class EventCache<A> {
  readonly #entries = new Map<string, Entry<A>>()
  #length = 0

  /** Whether the cache has the event after a cursor. */
  has(cursor: string): boolean {
    return this.#entries.has(cursor)
  }

  /** Adds a page of consecutive events. `decoded` has one result for each of them. */
  add({ after, events }: Page, decoded: ReadonlyArray<Entry<A>["decoded"]>): void {
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size < maxCached && this.#length < maxCachedLength) break
      this.#drop(oldest)
    }
    let previous = after
    for (const [index, { cursor, value }] of events.entries()) {
      this.#drop(previous)
      this.#entries.set(previous, { cursor, length: value.length, decoded: decoded[index]! })
      this.#length += value.length
      previous = cursor
    }
  }

  /**
   * Returns the cached events after a cursor, or `undefined` if there are none. The result ends before an event that
   * does not decode. If that is the first event, the effect fails.
   */
  after(cursor: string): Effect.Effect<Arr.NonEmptyReadonlyArray<A>, PersistenceError> | undefined {
    const first = this.#entries.get(cursor)
    if (first === undefined) return undefined
    if (Exit.isFailure(first.decoded)) return Effect.failCause(first.decoded.cause)
    const events = Arr.of(first.decoded.value)
    let next = this.#entries.get(first.cursor)
    while (next !== undefined && Exit.isSuccess(next.decoded)) {
      events.push(next.decoded.value)
      next = this.#entries.get(next.cursor)
    }
    return Effect.succeed(events)
  }

  /**
   * Drops all events that lead to a cursor. Call it if the entity's history does not continue at this cursor.
   *
   * For example, the database has lost the events 16 and 17. A follower at 17 is refused, and starts again with the
   * stored state, at 15. The cache would otherwise lead it to 17 again, where it would be refused once more.
   */
  dropUpTo(cursor: string): void {
    const previousOf = new Map(Array.from(this.#entries, ([previous, entry]) => [entry.cursor, previous]))
    for (let previous = previousOf.get(cursor); previous !== undefined; previous = previousOf.get(previous)) {
      this.#drop(previous)
    }
  }

  /**
   * Drops the event after `startCursor`, the cursor at which every history begins. Call this method whenever a follower
   * may start there. The store may have replaced the entity's row, so the cached event may belong to a former history.
   */
  dropStart(): void {
    this.#drop(startCursor)
  }

  clear(): void {
    this.#entries.clear()
    this.#length = 0
  }

  #drop(cursor: string): void {
    this.#length -= this.#entries.get(cursor)?.length ?? 0
    this.#entries.delete(cursor)
  }
}
