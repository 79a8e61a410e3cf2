/** The changes of a presence service that one subscriber has not seen yet. */
import { batchSize, type Buffer } from "../../internal/application/subscription.ts"
import type { Slot } from "./slot.ts"

/**
 * The change of one entry. A `Slot` holds the entry in its encoded form. `before` is undefined for a new entry, and
 * `after` is undefined for a deleted one. At least one of them is defined.
 */
export interface SlotChange {
  readonly before: Slot | undefined
  readonly after: Slot | undefined
}

/** Identifies an entry within its service. */
export const entryId = ({ key, owner }: Slot): string => `${owner} ${key}`

/**
 * Combines the changes of each entry, so a slow subscriber gets only its latest state. Changes that cancel each other
 * are left out.
 */
export class ChangedEntries implements Buffer<SlotChange> {
  readonly #changes = new Map<string, SlotChange>()
  readonly #idOf: (slot: Slot) => string

  constructor(present: Iterable<Slot>, idOf = entryId) {
    this.#idOf = idOf
    for (const after of present) this.add({ before: undefined, after })
  }

  get size(): number {
    return this.#changes.size
  }

  add(change: SlotChange): void {
    const { after } = change
    const id = this.#idOf((after ?? change.before)!)
    const { before } = this.#changes.get(id) ?? change
    if (before?.value === after?.value && before?.owner === after?.owner) this.#changes.delete(id)
    else this.#changes.set(id, { before, after })
  }

  take(limit: number = batchSize): ReadonlyArray<SlotChange> {
    const taken: Array<SlotChange> = []
    for (const [id, change] of this.#changes) {
      this.#changes.delete(id)
      taken.push(change)
      if (taken.length === limit) break
    }
    return taken
  }
}
