/**
 * Encodes the two bytes with which a node refuses a connection because the two ends do not agree on sealing (see
 * `../../transport/README.md`). The first byte is `sealedMagic`. The second one has the reason, and a flag that says
 * whether the refusing node has been ready.
 *
 * Nodes with and without keys send and read these bytes, so they are not authenticated. Anyone could forge them, so a
 * refusal is allowed only one effect: it can keep a starting node from becoming ready.
 */

/** The first byte in each direction of a sealed connection. */
export const sealedMagic = 0xe7

/** The version of the sealing protocol. The node that opens a sealed connection sends it as its second byte. */
export const sealedVersion = 1

/**
 * The reasons for a refusal. The code of a reason is its index plus 1. `UnencryptedPeer` means that the connecting node does
 * not encrypt. `NoKey` means that the accepting node has no key.
 */
const reasons = ["UnknownKey", "ForeignVersion", "UnencryptedPeer", "NoKey"] as const

/** This bit is set in the second byte if `hasBeenReady` is false. */
const notBeenReady = 0x80

export interface SealRefusal {
  readonly reason: typeof reasons[number]
  /** Whether the refusing node has been ready, and has not left since. */
  readonly hasBeenReady: boolean
}

export const packRefusal = ({ hasBeenReady, reason }: SealRefusal): Uint8Array =>
  Uint8Array.of(sealedMagic, (reasons.indexOf(reason) + 1) | (hasBeenReady ? 0 : notBeenReady))

export const unpackRefusal = ([first, second = 0]: Iterable<number>): SealRefusal | undefined => {
  const reason = first === sealedMagic ? reasons[(second & ~notBeenReady) - 1] : undefined
  return reason && { reason, hasBeenReady: second < notBeenReady }
}
