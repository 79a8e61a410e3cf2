/** Fields that several kinds of messages share. */
import * as Schema from "effect/Schema"
import { toUtf8 } from "./bytes.ts"

/** Maximum size of the name of a node, in bytes of UTF-8. */
export const maxNodeIdSize = 128

/** Maximum size of the name of a cluster, in bytes of UTF-8. */
const maxClusterNameSize = 128

/**
 * Maximum size of the metadata of a member in bytes, as in HashiCorp's memberlist (`MetaMaxSize`). A message that
 * contains the metadata must fit into a datagram.
 */
export const maxMetadataSize = 512

const printableAscii = /^[\x21-\x7e]+$/
const printable = /^[^\s\p{C}]+$/u

// Names are checked in every message, so there is a fast path for ASCII names. The length comes first, because `printable`
// overflows the stack for millions of characters.
const fitsName = (text: string, maxSize: number): boolean =>
  text.length <= maxSize && (printableAscii.test(text) || (printable.test(text) && toUtf8(text).length <= maxSize))

const isName = (maxSize: number) =>
  Schema.makeFilter((text: string) =>
    fitsName(text, maxSize) || `a name of 1 to ${maxSize} bytes of UTF-8, without spaces and control characters`
  )

export const isNodeId = (name: unknown): boolean => typeof name === "string" && fitsName(name, maxNodeIdSize)

/**
 * The name of a node, which is unique in its cluster: 1 to 128 bytes of UTF-8. White space and control characters are
 * not allowed, so that a name can appear in logs without quotes.
 */
export const NodeId = Schema.String.check(isName(maxNodeIdSize))

/** The name of a cluster, with the same limits as a {@link NodeId}. */
export const ClusterName = Schema.String.check(isName(maxClusterNameSize))

/** The name of a zone: like a {@link NodeId}, but at most 64 bytes. That is enough for any Kubernetes label value. */
export const Zone = Schema.String.check(isName(64))

export const maxUint32 = 0xffff_ffff

/** An unsigned 32-bit integer. */
export const Uint32 = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: maxUint32 }))

/** A whole number that fits into 48 bits, such as a time in milliseconds or a sequence number. */
export const Uint48 = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 0xffff_ffff_ffff }))

/**
 * The incarnation of a member, which orders the updates about it. Only the member itself raises its incarnation.
 *
 * The first incarnation of a process is its start time as Unix time in milliseconds, like the generation number in
 * Cassandra. A restarted member therefore has a higher incarnation, although it stores nothing on disk. The maximum is
 * 2^48 - 1, a time after the year 10000.
 */
export const Incarnation = Uint48

/**
 * The sender's current time, in an answer to a joining node. Present only if the sender refuses the join because the
 * joining node's incarnation is too far in the future.
 */
export const ClockOnRefusal = Schema.optionalKey(Uint48)

export const bytesOfSize = (size: number) =>
  Schema.Uint8Array.check(Schema.makeFilter((bytes: Uint8Array) => bytes.length === size || `${size} bytes`))

/** Opaque metadata of a member, at most 512 bytes. */
export const Metadata = Schema.Uint8Array.check(
  Schema.makeFilter((bytes: Uint8Array) =>
    bytes.length <= maxMetadataSize || `metadata of at most ${maxMetadataSize} bytes`
  )
)
