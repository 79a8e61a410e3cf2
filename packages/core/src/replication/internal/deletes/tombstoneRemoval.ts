/**
 * Decides whether a node may remove a tombstone. `tombstoneCollector.ts` carries the decision out, and `remains.ts`
 * decides what the node remembers afterwards.
 *
 * A node that has removed a tombstone reports the write as deleted, and its peers then drop that write. So the tombstone
 * of an expired write must stay while the write may be alive at a peer. For example, a session has 30 minutes left, and
 * a node loads it from its store with a wall clock that is an hour ahead. The session expires at once at this node, but
 * the tombstone must stay for 30 minutes.
 *
 * That wait must not begin anew at each start. Otherwise weekly deploys would never free sessions of 30 days.
 *
 * @pure
 */
import { isAfter, type Time } from "../clock/timestamp.ts"
import type { Lifetime } from "../collection/expiry.ts"

export interface Tombstone extends Time {
  /** The lifetime of the expired write, or `undefined` for a delete. */
  readonly lifetime: Lifetime | undefined
}

/** The regular removal of old tombstones. Times are in milliseconds. */
export interface Sweep {
  readonly _tag: "Sweep"
  readonly maxTombstoneAge: number
  /** The cluster time of `maxTombstoneAge` ago. It is rounded, so that all nodes select the same tombstones. */
  readonly cutoff: number
  /** The start of the retention period. */
  readonly oldest: Time
  /** The present time on the monotonic clock. */
  readonly now: number
  /** The time at which the node opened the map, on the monotonic clock. */
  readonly openedAt: number
  /** The most by which this node's wall clock has been ahead of a member's. Undefined if it has compared with none. */
  readonly aheadBy: number | undefined
  /** Whether the node has only just opened the map, or is still in its first sync. */
  readonly isStarting: boolean
}

/** The reason why the node wants to remove a tombstone. */
export type Occasion =
  | Sweep
  /** The map needs room. It is the last resort if the map has no settled tombstone. */
  | { readonly _tag: "Full"; readonly isLastResort: boolean }
  /** A peer has sent a tombstone with the same version, and without a time to live. */
  | { readonly _tag: "Reported" }

/**
 * Returns whether a tombstone may go. The first rule that applies decides.
 *
 * @param isSettled whether the version vector covers both the tombstone and the write that it has replaced
 */
export const mayRemove = (tombstone: Tombstone, isSettled: boolean, occasion: Occasion): boolean => {
  const { lifetime, millis } = tombstone

  // 1. A full map does not wait, because it would have to refuse writes meanwhile.
  if (occasion._tag === "Full") return isSettled || occasion.isLastResort

  // 2. The peer has already removed the expired write, so waiting protects nothing. But if the tombstone stands for a
  // delete, the peer has only sent the same delete again.
  if (occasion._tag === "Reported") return lifetime !== undefined && isSettled

  const { cutoff, maxTombstoneAge, now } = occasion

  // 3. A young tombstone stays, so that it can reach all members.
  if (millis >= cutoff) return false

  // 4. The time to live must also have ended by the rounded cluster time, so that all nodes sweep together.
  if (lifetime !== undefined && millis + lifetime.timeToLive >= cutoff + maxTombstoneAge) return false

  // Only a write that comes from a store has `settledAt`, and only such a write can have expired too early.
  if (lifetime?.settledAt !== undefined) {
    // 5. The node does not trust its wall clock for the time between the last stored write and its start. It skips the
    // end of this wait, so that a short restart does not make it sweep later than its peers.
    if (lifetime.settledAt > now + maxTombstoneAge) return false

    // 6. The write must also have expired by the wall clock of each member. A starting node waits until it knows such a
    // clock, and later assumes that it is alone. Whatever the clocks say, a full time to live is long enough.
    const aheadBy = occasion.aheadBy ?? (occasion.isStarting ? Infinity : 0)
    const expiresAtPeers = Math.min(lifetime.expiresAt + aheadBy, occasion.openedAt + lifetime.timeToLive)
    if (expiresAtPeers > now) return false
  }

  // 7. An unsettled tombstone stays for the retention period, because the vector would not recognize the deleted write.
  return isSettled || isAfter(occasion.oldest, tombstone)
}
