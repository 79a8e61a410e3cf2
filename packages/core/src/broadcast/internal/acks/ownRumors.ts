import { RingBuffer } from "../../../internal/ringBuffer.ts"
import type { Environment } from "../environment.ts"
import { maxStreamedSize } from "../messageSizes.ts"
import type { HeldRumor } from "../rumorStore.ts"

/** The fraction of the store that a member may lag behind. The number of rumors also has an absolute limit. */
const lagShare = 1 / 8
const maxLagRumors = 2048

/** The totals of all rumors that this node has published before some position. */
export interface Totals {
  /** The space in the store, where 1 is the most that a member may lag behind. */
  readonly weight: number
  /** The size of the payloads that are small enough for a push. */
  readonly bytes: number
}

/**
 * The rumors that this node has published, and that some member has not acknowledged. A **position** counts the
 * publications of the node.
 */
export class OwnRumors {
  readonly #environment: Environment
  readonly #entries = new RingBuffer<Totals & { readonly id: number }>()
  #totals: Totals = { weight: 0, bytes: 0 }
  /** The position of the first rumor. */
  start = 0

  constructor(environment: Environment) {
    this.#environment = environment
  }

  /** The position of the next rumor. */
  get end(): number {
    return this.start + this.#entries.size
  }

  add(held: HeldRumor): void {
    const { maxBytes, maxRumors } = this.#environment.options
    const { id, payload: { length } } = held.rumor
    const { bytes, weight } = this.#totals
    held.position = this.end
    this.#entries.push({ id, bytes, weight })
    this.#totals = {
      weight: weight + Math.max(1 / Math.min(maxLagRumors, maxRumors * lagShare), length / (maxBytes * lagShare)),
      bytes: bytes + (length <= maxStreamedSize ? length : 0)
    }
  }

  /** Returns the totals of the rumors from a position to the end. */
  since(position: number): Totals {
    const totals = this.#totals
    const { bytes, weight } = this.#entries.at(Math.max(0, position - this.start)) ?? totals
    return { weight: totals.weight - weight, bytes: totals.bytes - bytes }
  }

  /** Returns up to `count` rumors that are still in the store, beginning at a position. */
  from(position: number, count: number): Array<HeldRumor> {
    const rumors: Array<HeldRumor> = []
    for (let at = Math.max(0, position - this.start); at < this.#entries.size && rumors.length < count; at++) {
      const held = this.#environment.store.get(this.#entries.at(at)!.id)
      if (held !== undefined) rumors.push(held)
    }
    return rumors
  }

  /** Removes the rumors before a position, and the first rumors that have left the store. */
  trim(position = 0): void {
    for (let first = this.#entries.at(0); first !== undefined; first = this.#entries.at(0)) {
      if (this.start >= position && this.#environment.store.get(first.id) !== undefined) return
      this.#entries.shift()
      this.start++
    }
  }
}
