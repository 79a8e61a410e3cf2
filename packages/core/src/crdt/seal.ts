/**
 * A seal is a marker in a CRDT state. It tells old replicas to stop writing, because they will be retired: the state
 * will stop tracking their writes one by one, to save space. `../replication/internal/collection/retirement.ts`
 * describes the protocol.
 */
import type { Reader, Writer } from "../internal/bytes.ts"

export interface Seal {
  /** A seal replaces all seals of earlier rounds. */
  readonly round: number
  /** Replicas with a lower incarnation must stop writing. */
  readonly below: number
  /**
   * A hash of all writes of these replicas. A node uses the hash to check whether it has exactly the same writes as the
   * node that made the seal.
   */
  readonly digest: number
  /** How long running nodes have known this seal, in milliseconds. */
  readonly age: number
}

/** Orders seals, and ignores their ages. */
export const compareSeals = (a: Seal, b: Seal): number => a.round - b.round || a.below - b.below || a.digest - b.digest

/** Returns the later seal, or `a` itself if both are equal. */
export const joinSeals = (a: Seal | undefined, b: Seal | undefined): Seal | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  return (compareSeals(a, b) || a.age - b.age) < 0 ? b : a
}

export const isSameSeal = (a: Seal | undefined, b: Seal | undefined): boolean =>
  joinSeals(a, b) === a && joinSeals(b, a) === b

export const writeSeal = (writer: Writer, seal: Seal | undefined): void => {
  if (seal === undefined) writer.number(0)
  else writer.number(seal.round).number(seal.below).uint32(seal.digest).number(seal.age)
}

export const readSeal = (reader: Reader): Seal | undefined => {
  const round = reader.number()
  return round === 0 ? undefined : { round, below: reader.number(), digest: reader.uint32(), age: reader.number() }
}
