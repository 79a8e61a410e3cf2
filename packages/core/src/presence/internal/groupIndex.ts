/**
 * Sorts the entries of one presence service into groups, such as the users in each room. `../README.md` defines the
 * terms _slot_ and _owner_.
 *
 * A group shows each key once. If several owners have the key, it shows the entry of the owner with the lowest name, so
 * that all nodes show the same entry.
 */
import { entryId, type SlotChange } from "./presenceChanges.ts"
import type { Slot } from "./slot.ts"

/** Called after the entry that a group shows for a key has changed. */
export type OnGroupChange<G> = (group: G, change: SlotChange) => void

const byOwner = (a: Slot, b: Slot): number => a.owner < b.owner ? -1 : 1

export class GroupIndex<G> {
  /** The slots of each group by key, sorted by owner. Neither a group nor a key is ever empty. */
  readonly #groups = new Map<G, Map<string, ReadonlyArray<Slot>>>()
  /**
   * The group of each entry, by the entry's owner and key. With this map, `apply` finds the former group of a changed
   * entry without calling `groupOf` again.
   */
  readonly #placed = new Map<string, G>()
  readonly #groupOf: (slot: Slot) => G | undefined
  readonly #onChange: OnGroupChange<G>

  constructor(groupOf: (slot: Slot) => G | undefined, onChange: OnGroupChange<G>) {
    this.#groupOf = groupOf
    this.#onChange = onChange
  }

  get isEmpty(): boolean {
    return this.#groups.size === 0 && this.#placed.size === 0
  }

  /** Returns the number of keys in a group. */
  count(group: G): number {
    return this.#groups.get(group)?.size ?? 0
  }

  /** Returns one slot for each key of a group. */
  slots(group: G): Array<Slot> {
    return Array.from(this.#groups.get(group)?.values() ?? [], (slots) => slots[0]!)
  }

  apply({ after, before }: SlotChange): void {
    const slot = (after ?? before)!
    const id = entryId(slot)
    const from = this.#placed.get(id)
    const to = after && this.#groupOf(after)
    if (to === undefined) this.#placed.delete(id)
    else this.#placed.set(id, to)
    if (from !== undefined && from !== to) this.#replace(from, slot, undefined)
    if (to !== undefined) this.#replace(to, slot, after)
  }

  #replace(group: G, { key, owner }: Slot, replacement: Slot | undefined): void {
    const keys = this.#groups.get(group) ?? new Map<string, ReadonlyArray<Slot>>()
    const held = keys.get(key) ?? []
    const others = held.filter((slot) => slot.owner !== owner)
    const slots = replacement === undefined ? others : [...others, replacement].sort(byOwner)
    if (slots.length === 0) keys.delete(key)
    else keys.set(key, slots)
    if (keys.size === 0) this.#groups.delete(group)
    else this.#groups.set(group, keys)
    if (held[0] !== slots[0]) this.#onChange(group, { before: held[0], after: slots[0] })
  }
}
