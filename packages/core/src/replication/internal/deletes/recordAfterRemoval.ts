/**
 * Decides what a node remembers of an entry that it removes from a map. `keyRecord.ts` defines the terms, and shows
 * the result in its table of transitions.
 *
 * If the node remembers too little, a member that was absent can bring a deleted value back. If it remembers too much,
 * expired entries push the real deletes out of `rememberedDeletes.ts`, whose size is limited.
 *
 * @pure
 */
import type { Lifetime } from "../expiry/lifetime.ts"

/** The occasion on which a node removes an entry. */
export type Removal =
  /** A member has reported that the entry was deleted, so the node drops it. */
  | { readonly _tag: "Reported" }
  /** A dropped entry has expired, was kept for `maxOfflineTime`, or must make room for another one. */
  | { readonly _tag: "NoLongerRestorable" }
  /** The node removes a tombstone because it is old, because the map is full, or because a peer has removed it. */
  | { readonly _tag: "Collected"; readonly isCovered: boolean }
  /** A peer has sent a tombstone that is older than the maximum offline time, so the node does not even store it. */
  | { readonly _tag: "Skipped" }

/** What the node keeps of a removed entry. */
export type RecordAfterRemoval =
  /** The whole entry, which the application can restore (`droppedEntries.ts`). */
  | "Entry"
  /** The key and the version, so that this write and all earlier ones count as deleted (`rememberedDeletes.ts`). */
  | "Version"
  | "Nothing"

/**
 * Returns what the node keeps of a removed entry. The first rule that applies decides.
 *
 * @param lifetime the lifetime of the entry, or `undefined` if it has no time to live
 */
export const recordAfterRemoval = (removal: Removal, lifetime: Lifetime | undefined): RecordAfterRemoval => {
  // 1. A report can be a mistake, so the application gets a chance to restore the entry.
  if (removal._tag === "Reported") return "Entry"

  // 2. A dropped entry can be the node's only record of a delete, even if the entry has a time to live.
  if (removal._tag === "NoLongerRestorable") return "Version"

  // 3. This is the normal case: the tombstone of a delete. The node may never have received the deleted write, and its
  // version vector would then not recognize that write.
  if (lifetime === undefined) return "Version"

  // The remaining rules are about the tombstone of an expired write.

  // 4. A write that the node has never stored has replaced nothing here.
  if (removal._tag === "Skipped") return "Nothing"

  // 5. The write has replaced a delete, or a value without a time to live. Without the version, an old value could
  // return.
  if (lifetime.shadowsPermanent === true) return "Version"

  // 6. The version vector misses either this write or the one that it has replaced. If a peer sent the missing write,
  // the node would take it for a new one.
  if (!removal.isCovered) return "Version"

  // 7. The version vector recognizes the write, and each value that the write has replaced expires by itself.
  return "Nothing"
}

/**
 * Returns whether a write with a time to live replaces something that must outlast the write. The node stores the
 * result as `Lifetime.shadowsPermanent`, for rule 5 above.
 *
 * @param former the value or the tombstone that the key has had until now
 * @param hasDroppedEntry whether the key has a dropped entry, which the write removes. It counts because of rule 2
 */
export const replacesPermanent = (
  former: { readonly lifetime: Lifetime | undefined } | undefined,
  hasDroppedEntry: boolean
): boolean => {
  if (former === undefined) return hasDroppedEntry
  return former.lifetime === undefined || former.lifetime.shadowsPermanent === true
}
