/**
 * The changes of one entity that have taken effect in memory, but that the store has not confirmed.
 *
 * The changes between two attempts to write form a **group**. A group first collects changes, and is **in flight** once
 * an attempt has begun. If that attempt fails, the next one carries the group again, together with the newer group.
 */
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Deferred from "effect/Deferred"
import type { Receipt, StoredEvent } from "../../EntityStore.ts"

export interface Group {
  /** Succeeds when the group is stored, and fails if the runner gives up the entity before that. */
  readonly done: Deferred.Deferred<void, PersistenceError>
  readonly events: Array<StoredEvent>
  readonly receipts: Array<Receipt>
  /** The approximate number of bytes that the group and its waiting calls occupy in memory. */
  size: number
}

export class UnstoredChanges {
  #inFlight: ReadonlyArray<Group> = []
  #collecting: Group | undefined

  get newest(): Group | undefined {
    return this.#collecting ?? this.#inFlight.at(-1)
  }

  get isEmpty(): boolean {
    return this.newest === undefined
  }

  events(): ReadonlyArray<StoredEvent> {
    return this.#groups().flatMap(({ events }) => events)
  }

  receipts(): ReadonlyArray<Receipt> {
    return this.#groups().flatMap(({ receipts }) => receipts)
  }

  /** Returns the group that collects new changes, and creates it if necessary. */
  openGroup(): Group {
    this.#collecting ??= { done: Deferred.makeUnsafe(), events: [], receipts: [], size: 0 }
    return this.#collecting
  }

  /** Puts all groups in flight, so that later changes go to a new group. */
  beginAttempt(): void {
    this.#inFlight = this.#groups()
    this.#collecting = undefined
  }

  /** Removes and returns the groups of the newest attempt. */
  takeInFlight(): ReadonlyArray<Group> {
    const groups = this.#inFlight
    this.#inFlight = []
    return groups
  }

  /** Removes and returns all groups. */
  takeAll(): ReadonlyArray<Group> {
    const groups = this.#groups()
    this.#inFlight = []
    this.#collecting = undefined
    return groups
  }

  #groups(): ReadonlyArray<Group> {
    return this.#collecting === undefined ? this.#inFlight : [...this.#inFlight, this.#collecting]
  }
}
