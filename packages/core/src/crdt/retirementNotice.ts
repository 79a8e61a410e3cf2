/**
 * The retirement notice in a CRDT state. `README.md` defines retirement and its notice.
 * `../replication/internal/collection/retirement.ts` describes the protocol.
 */
import type { Reader, Writer } from "../internal/encoding/bytes.ts"

export interface RetirementNotice {
  /** A notice replaces all notices of earlier rounds. */
  readonly round: number
  /** Replicas with a lower incarnation must stop writing. */
  readonly below: number
  /**
   * A hash of all writes of these replicas. A node uses the hash to check whether it has exactly the same writes as the
   * node that made the notice.
   */
  readonly digest: number
  /** How long running nodes have known this notice, in milliseconds. */
  readonly age: number
}

/** Orders notices, and ignores their ages. */
export const compareNotices = (a: RetirementNotice, b: RetirementNotice): number =>
  a.round - b.round || a.below - b.below || a.digest - b.digest

/** Returns the later notice, or `a` itself if both are equal. */
export const joinNotices = (
  a: RetirementNotice | undefined,
  b: RetirementNotice | undefined
): RetirementNotice | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  return (compareNotices(a, b) || a.age - b.age) < 0 ? b : a
}

export const isSameNotice = (a: RetirementNotice | undefined, b: RetirementNotice | undefined): boolean =>
  joinNotices(a, b) === a && joinNotices(b, a) === b

export const writeNotice = (writer: Writer, notice: RetirementNotice | undefined): void => {
  if (notice === undefined) writer.varint(0)
  else writer.varint(notice.round).varint(notice.below).uint32(notice.digest).varint(notice.age)
}

export const readNotice = (reader: Reader): RetirementNotice | undefined => {
  const round = reader.varint()
  return round === 0 ? undefined : { round, below: reader.varint(), digest: reader.uint32(), age: reader.varint() }
}
