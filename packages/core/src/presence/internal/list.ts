/**
 * A presence _list_ holds the entries that one process has published, for all its presence services. That process is
 * the _owner_. Only the owner changes its list, and other nodes hold copies.
 *
 * Each entry occupies a numbered _slot_. A delete frees the slot, and a later entry uses it again, so a list needs no
 * garbage collection. The _revision_ of a slot counts its changes. A copy of any age can be updated, because the slot
 * with the higher revision wins.
 *
 * The _version_ of the list counts the changes of all slots, and each slot records the version of its last change. Each
 * change raises both the version and one revision by 1. So the revisions of a complete copy add up to its highest
 * version, and a smaller sum shows that the copy has missed a change. For example:
 *
 * ```text
 * change         slot  revision  version
 * set alice      0     1         1
 * set bob        1     1         2
 * delete alice   0     2         3
 * ```
 *
 * A copy that has missed the second change has the highest version 3, but its revisions add up to 2. It has a _hole_.
 */
import { IdMap } from "../../internal/collections/idMap.ts"
import { fnv1a, mix } from "../../internal/numbers/hash.ts"
import { maxNumber } from "./messages.ts"
import { type Content, free, type Slot } from "./slot.ts"

/** Called after an entry was added, replaced or removed. */
export type OnEntry = (before: Slot | undefined, after: Slot | undefined) => void

/** Number of bytes that each slot counts towards the memory limit, in addition to its content. */
export const slotOverhead = 256

const sizeOf = (slot: Slot | undefined): number =>
  slot === undefined ? 0 : slotOverhead + slot.service.length + slot.key.length + slot.value.length

/**
 * How far a node has come with its copy of a list. Only `pulls.ts` changes the stage, and never back.
 *
 * - `Loading`: each copy begins here. The first sync waits for such a list.
 * - `Unavailable`: the node cannot expect to load the list, so the first sync no longer waits for it. Either the list
 *   exceeds the memory limit, or a peer that should have the list has answered without it. The owner should have the
 *   list, and so should every peer that has completed its first sync. The node keeps trying, so `Loaded` can follow.
 * - `Loaded`: the node has received the whole list once. The copy can still fall behind later.
 */
export type Stage = "Loading" | "Unavailable" | "Loaded"

export class List {
  readonly owner: string
  readonly id: number
  /** A 32-bit hash of `owner` and `id`, which identifies the list when nodes compare their copies. */
  readonly fingerprint: number
  /** The number of changes that this copy contains: the sum of its revisions. */
  count = 0
  /** The version up to which this copy has no hole. */
  completeUpTo = 0
  bytes = 0
  stage: Stage = "Loading"
  #version = 0
  readonly #slots = new IdMap<Slot>()
  /** The occupied slots, by service and key. */
  readonly #entries = new Map<string, Map<string, Slot>>()
  readonly #onEntry: OnEntry

  constructor(owner: string, id: number, onEntry: OnEntry) {
    this.owner = owner
    this.id = id
    this.fingerprint = mix(fnv1a(owner), id)
    this.#onEntry = onEntry
  }

  find(service: string, key: string): Slot | undefined {
    return this.#entries.get(service)?.get(key)
  }

  entries(service: string): Array<Slot> {
    return [...this.#entries.get(service)?.values() ?? []]
  }

  /** Returns the slots that have changed after a version, the oldest first. */
  after(version: number): Array<Slot> {
    return [...this.#slots.values()].filter((slot) => slot.version > version).sort((a, b) => a.version - b.version)
  }

  /**
   * Stores a slot if its revision is higher than the stored one. Returns `false`, and changes nothing, if the list
   * would grow by more than `room` bytes.
   */
  merge(slot: Slot, room: number): boolean {
    const held = this.#slots.get(slot.index)
    const changes = slot.revision - (held?.revision ?? 0)
    if (changes <= 0) return true
    const growth = sizeOf(slot) - sizeOf(held)
    if (growth > Math.max(0, room)) return false
    this.#slots.set(slot.index, slot)
    this.bytes += growth
    this.count = Math.min(maxNumber, this.count + changes)
    this.#version = Math.max(this.#version, slot.version)
    if (this.count === this.#version) this.completeUpTo = this.count
    if (slot.service !== free.service) this.#addEntry(slot)
    if (held !== undefined) this.#removeEntry(held)
    return true
  }

  /** Removes all entries, because this node drops the list. */
  end(): void {
    for (const slot of this.#slots.values()) this.#removeEntry(slot)
  }

  #addEntry(slot: Slot): void {
    const entries = this.#entries.get(slot.service) ?? new Map<string, Slot>()
    const before = entries.get(slot.key)
    // Keep the newer slot if two slots have the same key. This happens if the owner has deleted the key and has set it
    // again in another slot, and this copy has missed the delete.
    if (before !== undefined && before.version > slot.version) return
    entries.set(slot.key, slot)
    this.#entries.set(slot.service, entries)
    this.#onEntry(before, slot)
  }

  #removeEntry(slot: Slot): void {
    const entries = this.#entries.get(slot.service)
    if (entries?.get(slot.key) !== slot) return
    entries.delete(slot.key)
    if (entries.size === 0) this.#entries.delete(slot.service)
    this.#onEntry(slot, undefined)
  }
}

/** The list of this node. */
export class OwnList extends List {
  override stage: Stage = "Loaded"
  /** The changed slots that this node has not broadcast yet, by index. */
  readonly unpublished = new Map<number, Slot>()
  readonly #free: Array<Slot> = []
  #length = 0

  set(content: Content): void {
    const held = this.find(content.service, content.key)
    if (held?.value !== content.value) this.#write(held ?? this.#free.pop(), content)
  }

  delete(service: string, key: string): void {
    const held = this.find(service, key)
    if (held !== undefined) this.#free.push(this.#write(held, free))
  }

  #write(held: Slot | undefined, content: Content): Slot {
    const index = held?.index ?? this.#length++
    const revision = (held?.revision ?? 0) + 1
    const slot = { owner: this.owner, index, revision, version: this.count + 1, ...content }
    this.merge(slot, Infinity)
    this.unpublished.set(index, slot)
    return slot
  }
}
