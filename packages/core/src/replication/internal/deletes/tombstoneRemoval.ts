/**
 * Decides whether a node may remove a tombstone. `tombstoneCollector.ts` carries the decision out, and `recordAfterRemoval.ts`
 * decides what the node remembers afterwards.
 *
 * A node that has removed a tombstone reports the write as deleted, and its peers then drop that write. So the tombstone
 * of an expired write must stay while the write may be alive at a peer. `../expiry/lifetime.ts` decides how long that is.
 *
 * @pure
 */
import { isAfter, type Time } from "../clock/timestamp.ts"
import { type Lifetime, mayLiveAtPeers, type SweepTimes } from "../expiry/lifetime.ts"

export interface Tombstone extends Time {
  /** The lifetime of the expired write, or `undefined` for a delete. */
  readonly lifetime: Lifetime | undefined
}

/** The regular removal of old tombstones. */
export interface Sweep extends SweepTimes {
  readonly _tag: "Sweep"
  /** The cluster time minus `maxOfflineTime`. */
  readonly offlineCutoff: Time
}

/** The reason why the node wants to remove a tombstone. */
export type Occasion =
  | Sweep
  /** The map needs room. It is the last resort if the map has no covered tombstone. */
  | { readonly _tag: "Full"; readonly isLastResort: boolean }
  /** A peer has sent a tombstone with the same version, and without a time to live. */
  | { readonly _tag: "Reported" }

/**
 * Returns whether a tombstone may go. The first rule that applies decides.
 *
 * @param isCovered whether the version vector covers both the tombstone and the write that it has replaced
 */
export const mayRemove = (tombstone: Tombstone, isCovered: boolean, occasion: Occasion): boolean => {
  const { lifetime, millis } = tombstone

  // 1. A full map does not wait, because it would have to refuse writes meanwhile.
  if (occasion._tag === "Full") return isCovered || occasion.isLastResort

  // 2. The peer has already removed the expired write, so waiting protects nothing. But if the tombstone stands for a
  // delete, the peer has only sent the same delete again.
  if (occasion._tag === "Reported") return lifetime !== undefined && isCovered

  // 3. A young tombstone stays, so that it can reach all members.
  if (millis >= occasion.cutoff) return false

  // 4. The tombstone of an expired write stays until that write has expired at all nodes.
  if (lifetime !== undefined && mayLiveAtPeers(lifetime, millis, occasion)) return false

  // 5. An uncovered tombstone stays for the maximum offline time, because the vector would not recognize the deleted write.
  return isCovered || isAfter(occasion.offlineCutoff, tombstone)
}
