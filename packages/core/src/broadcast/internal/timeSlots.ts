/** The length of a slot, in milliseconds. It changes only how many needless items `around` returns. */
const slotLength = 250

const slotOf = (time: number): number => Math.floor(time / slotLength)

/**
 * A set whose items each have a fixed time. It groups the items into slots of time, so that it can find those of a period
 * without visiting the others. Unlike a queue, it takes items in any order, and can delete each of them at once.
 */
export class TimeSlots<A> {
  readonly #slots = new Map<number, Set<A>>()

  add(time: number, item: A): void {
    const items = this.#slots.get(slotOf(time))
    if (items === undefined) this.#slots.set(slotOf(time), new Set([item]))
    else items.add(item)
  }

  delete(time: number, item: A): void {
    const items = this.#slots.get(slotOf(time))
    items?.delete(item)
    if (items?.size === 0) this.#slots.delete(slotOf(time))
  }

  /** Returns all items from the time `from` to the time `to`, and some that are slightly outside of this period. */
  around(from: number, to: number): Array<A> {
    const found: Array<A> = []
    for (const [slot, items] of this.#slots) {
      if (slot < slotOf(from) || slot > slotOf(to)) continue
      for (const item of items) found.push(item)
    }
    return found
  }
}
