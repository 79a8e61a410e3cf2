/**
 * The presence lists at a node. The table has the node's own list, and a copy of the list of each live owner. The table
 * survives a restart of the protocol. `../README.md` defines the terms _owner_, _list_ and _slot_.
 */
import { List, type OnEntry, OwnList, slotOverhead } from "./list.ts"
import type { Slot } from "./slot.ts"

export interface Limits {
  readonly maxEntries: number
  readonly maxBytes: number
}

export const defaultLimits: Limits = { maxEntries: 1_000_000, maxBytes: 256 * 1024 * 1024 }

/** A presence service that is open at this node. */
export interface OpenService extends Limits {
  readonly onChange: OnEntry
}

export interface Size {
  readonly entries: number
  /** The size of all keys and values. */
  readonly bytes: number
}

const capacityOf = ({ maxBytes, maxEntries }: Limits): number => maxBytes + maxEntries * slotOverhead

export class PresenceTable {
  readonly own: OwnList
  /** All lists, by owner. */
  readonly lists = new Map<string, List>()
  /** New lists that the state machine has not requested yet. */
  readonly added = new Set<List>()
  /** Number of entries in all lists. */
  entries = 0
  /** Whether the first sync has ended, in which a new node loads the lists of all members. */
  isSynced = false
  readonly #services = new Map<string, OpenService>()
  readonly #sizes = new Map<string, Size>()
  /**
   * Number of bytes by which the copies may still grow. Each open service adds its own limits. The initial amount is
   * for the entries of services that only other nodes have opened.
   */
  #room = capacityOf(defaultLimits)

  constructor(self: string, id: number) {
    this.own = new OwnList(self, id, this.#onEntry)
    this.lists.set(self, this.own)
  }

  readonly #onEntry: OnEntry = (before, after) => {
    if (before !== undefined) this.#count(before, -1)
    if (after !== undefined) this.#count(after, 1)
    this.#services.get((after ?? before)!.service)?.onChange(before, after)
  }

  #count({ key, service, value }: Slot, sign: 1 | -1): void {
    const { bytes, entries } = this.size(service)
    this.entries += sign
    if (entries + sign === 0) this.#sizes.delete(service)
    else this.#sizes.set(service, { entries: entries + sign, bytes: bytes + sign * (key.length + value.length) })
  }

  /** Returns the size of a service across all owners. */
  size(service: string): Size {
    return this.#sizes.get(service) ?? { entries: 0, bytes: 0 }
  }

  /** Returns the entries of a service across all owners. */
  slots(service: string): Array<Slot> {
    return [...this.lists.values()].flatMap((list) => list.entries(service))
  }

  /** Returns `false` if the service is open already. */
  open(service: string, options: OpenService): boolean {
    if (this.#services.has(service)) return false
    this.#services.set(service, options)
    this.#room += capacityOf(options)
    return true
  }

  close(service: string): void {
    this.#room -= capacityOf(this.#services.get(service)!)
    this.#services.delete(service)
  }

  /**
   * Records the id of the list that a member announces. If the id has changed, the function drops the copy of the
   * former list, and starts an empty copy of the new one. `id` is undefined if the member has no list, or is not live.
   */
  setOwner(owner: string, id: number | undefined): void {
    const before = this.lists.get(owner)
    if (before === this.own || before?.id === id) return
    if (before !== undefined) {
      this.lists.delete(owner)
      this.added.delete(before)
      this.#room += before.bytes
      before.end()
    }
    if (id === undefined) return
    const list = new List(owner, id, this.#onEntry)
    this.lists.set(owner, list)
    this.added.add(list)
  }

  /** Merges slots into a copy. Returns `false` if some of them do not fit. */
  merge(list: List, slots: ReadonlyArray<Slot>): boolean {
    const limit = list.bytes + this.#room
    const refused = slots.filter((slot) => !list.merge(slot, limit - list.bytes))
    this.#room = limit - list.bytes
    return refused.length === 0
  }
}
