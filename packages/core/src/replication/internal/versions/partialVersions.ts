/**
 * Shortens the version vectors in session messages. A vector has one row for each replica that has written. Most rows
 * belong to processes that have ended, and are equal at all nodes.
 *
 * A partial vector contains the rows that may differ, and the hash of the whole vector. The receiver takes the other
 * rows from its own vector. It uses the result only if the hash matches.
 */
import type { ReplicaClock } from "../clock/replicaClock.ts"
import { isAfter, type Time } from "../clock/timestamp.ts"
import { type Dot, packDots, VersionVector } from "./versionVector.ts"

/** A replica that has written within this many milliseconds may have writes in transit. */
const activeTime = 60_000

/**
 * Minimum number of omitted rows. If fewer rows can be omitted, the whole vector is sent. The small saving would not be
 * worth the second request that is needed if the receiver cannot complete a partial vector.
 */
const minOmitted = 8

/** The fields of a message that contain a version vector. */
export interface PackedVersions {
  readonly versions: Uint8Array
  /** The hash of the whole vector. Present only if `versions` is partial. */
  readonly versionsHash?: number
}

/**
 * Encodes a vector, as a partial vector if that omits enough rows.
 *
 * @param theirs the vector of the receiver. If it is unknown, this function assumes that it equals `own`
 */
export const packVersions = (own: VersionVector, clock: ReplicaClock, theirs = own): PackedVersions => {
  if (theirs.size < minOmitted) return { versions: own.pack() }
  const activeSince = clock.ago(activeTime)
  const mayDiffer = (row: Dot) => {
    if (isAfter(row, activeSince)) return true
    const other = theirs.get(row.replica.key)
    return isAfter(row, other) || isAfter(other, row)
  }
  const rows = [...own.rows()].filter(mayDiffer)
  const omitsEnough = own.size - rows.length >= minOmitted
  if (!omitsEnough) return { versions: own.pack() }
  const canReceiverComplete = theirs === own || combine(own.prunedUpTo, rows, theirs).hash === own.hash
  return canReceiverComplete
    ? { versions: packDots(rows, own.prunedUpTo), versionsHash: own.hash }
    : { versions: own.pack() }
}

/** Returns the whole vector of a peer, or `undefined` if the omitted rows differ from those in `own`. */
export const completeVersions = (
  received: VersionVector,
  hash: number | undefined,
  own: VersionVector
): VersionVector | undefined => {
  if (hash === undefined) return received
  const whole = combine(received.prunedUpTo, [...received.rows()], own)
  return whole.hash === hash ? whole : undefined
}

const combine = (
  prunedUpTo: Time,
  rows: ReadonlyArray<Dot>,
  others: VersionVector
): VersionVector => {
  const whole = new VersionVector()
  whole.pruneUpTo(prunedUpTo)
  whole.raiseAll(rows)
  whole.raiseAll([...others.rows()].filter(({ replica }) => whole.replica(replica.key) === undefined))
  return whole
}
