/**
 * Decides how soon a process that waits for a lease reads the lease table again. The table lists the holder of each
 * lease, and the queue of its waiters. The store does not announce a release, so a waiter asks often while its queue
 * moves, and less often the longer the queue stands still.
 *
 * The pause is a quarter of the time since the waiter got its place, multiplied by that place. For example, if the
 * holder works for 40 ms, the first waiter is at most 10 ms late.
 *
 * @pure
 */
import type { LeaseTable } from "./leaseTable.ts"

/** The shortest pause, in milliseconds. */
const minPause = 5

/** After this many milliseconds at the same place, a waiter reads the table only at the regular interval. */
const maxEagerTime = 2000

export class QueuePolling {
  /** The place of this process in the queue of each lease. The first place is 1. */
  #places = new Map<string, { readonly place: number; readonly since: number }>()

  /** @param ownSession the key under which the table lists this process, or `undefined` if its session has expired */
  observe({ waiters }: LeaseTable, ownSession: string | undefined, now: number): void {
    const before = this.#places
    this.#places = new Map()
    const lengths = new Map<string, number>()
    for (const { name, session } of waiters) {
      const place = (lengths.get(name) ?? 0) + 1
      lengths.set(name, place)
      if (session !== ownSession) continue
      const known = before.get(name)
      this.#places.set(name, known?.place === place ? known : { place, since: now })
    }
  }

  /** Returns the pause before the next read in milliseconds. It is `regularPause` if no queue needs an earlier read. */
  pause(now: number, regularPause: number): number {
    let shortest = regularPause
    for (const { place, since } of this.#places.values()) {
      const waited = now - since
      const pause = place * Math.max(minPause, waited / 4)
      if (waited + pause < maxEagerTime) shortest = Math.min(shortest, Math.ceil(pause))
    }
    return shortest
  }
}
