/**
 * Messages of `Heartbeat`: digests of heartbeat counters, and key-values that the receiver lacks.
 *
 * A digest is short, so that a datagram can contain the digests of many members. A digest identifies a member by a
 * 48-bit hash.
 *
 * ```text
 *  fingerprint  generation  heartbeat  version
 *  6 bytes      6 bytes     varint     varint     14 to 22 bytes
 * ```
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Incarnation, Signature, Uint32 } from "../../base/fields.ts"

// -----------------------------------------------------------------------------
// digests
// -----------------------------------------------------------------------------

/**
 * Summarizes the newest data that a node has received about a member. If the node has received no data, all numbers
 * except the fingerprint are 0.
 */
export interface Digest {
  /** Hash of the member's name and address. */
  readonly fingerprint: number
  /** Identifies the process of the member. Heartbeats and versions are reset in each generation. */
  readonly generation: number
  readonly heartbeat: number
  /** The node has all key-values of the member up to this version. */
  readonly version: number
}

const minDigestSize = 14

/** Maximum number of digests in a message. */
export const maxDigests = 65_536

const maxUint32 = 0xffff_ffff
const twoTo32 = 0x1_0000_0000

/** Decodes digests. Returns undefined if the bytes are malformed. */
export const unpackDigests = (bytes: Uint8Array): ReadonlyArray<Digest> | undefined => {
  const digests: Array<Digest> = []
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  let at = 0
  const varint = (): number => {
    let value = 0
    let factor = 1
    for (let end = Math.min(bytes.length, at + 5); at < end; factor *= 128) {
      const byte = bytes[at++]!
      value += (byte & 0x7f) * factor
      if (byte < 0x80) return value
    }
    return Number.NaN
  }
  while (at < bytes.length) {
    if (bytes.length - at < minDigestSize || digests.length === maxDigests) return undefined
    const fingerprint = view.getUint16(at) * twoTo32 + view.getUint32(at + 2)
    const generation = view.getUint16(at + 6) * twoTo32 + view.getUint32(at + 8)
    at += 12
    const heartbeat = varint()
    const version = varint()
    if (!(heartbeat <= maxUint32 && version <= maxUint32)) return undefined
    digests.push({ fingerprint, generation, heartbeat, version })
  }
  return digests
}

const varintSize = (value: number): number => {
  let size = 1
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size++
  return size
}

/** Size of an encoded digest in bytes. */
export const digestSize = ({ heartbeat, version }: Digest): number => 12 + varintSize(heartbeat) + varintSize(version)

export const packDigests = (digests: ReadonlyArray<Digest>): Uint8Array => {
  const bytes = new Uint8Array(digests.reduce((size, digest) => size + digestSize(digest), 0))
  const view = new DataView(bytes.buffer)
  let at = 0
  const varint = (value: number) => {
    let rest = value
    for (; rest >= 128; rest = Math.floor(rest / 128)) bytes[at++] = rest % 128 + 128
    bytes[at++] = rest
  }
  for (const { fingerprint, generation, heartbeat, version } of digests) {
    view.setUint16(at, Math.floor(fingerprint / twoTo32))
    view.setUint32(at + 2, fingerprint % twoTo32)
    view.setUint16(at + 6, Math.floor(generation / twoTo32))
    view.setUint32(at + 8, generation % twoTo32)
    at += 12
    varint(heartbeat)
    varint(version)
  }
  return bytes
}

const Digests = Schema.Uint8Array.check(
  Schema.makeFilter((bytes: Uint8Array) => unpackDigests(bytes) !== undefined || "packed digests")
)

// -----------------------------------------------------------------------------
// key-values
// -----------------------------------------------------------------------------

/** Maximum size of a key in bytes of UTF-8. */
export const maxKeySize = 128

/** Maximum size of a value in bytes of UTF-8. */
export const maxValueSize = 512

/** Maximum number of keys per member. */
export const maxKeyValues = 64

const utf8 = new TextEncoder()

/** Returns the size of a string in UTF-8 bytes. */
export const utf8Size = (text: string): number => utf8.encode(text).length

const text = (minimum: number, maximum: number) =>
  Schema.String.check(
    Schema.makeFilter((text: string) =>
      // check the number of characters first, because it is fast: a character has at least one byte
      text.length >= minimum && text.length <= maximum && utf8Size(text) <= maximum ||
      `a text of ${minimum} to ${maximum} bytes of UTF-8`
    )
  )

export const Key = text(1, maxKeySize)
export const Value = text(0, maxValueSize)

/** A value that a member has set. */
export const KeyValue = Schema.Struct({
  key: Key.pipe(fieldId(1)),
  value: Value.pipe(fieldId(2)),
  version: Uint32.pipe(fieldId(3)),
  /** Whether the member has removed the key. */
  removed: Schema.optionalKey(Schema.Boolean).pipe(fieldId(4)),
  /** The member's signature, if the cluster uses identities. */
  signature: Schema.optionalKey(Signature).pipe(fieldId(5))
})

/** @since 0.1.0 */
export type KeyValue = typeof KeyValue.Type

/** The key-values of one member that the receiver lacks (Scuttlebutt's delta). */
export const KeyValueDelta = Schema.Struct({
  fingerprint: Incarnation.pipe(fieldId(1)),
  generation: Incarnation.pipe(fieldId(2)),
  /** The receiver already has all key-values up to this version. */
  since: Uint32.pipe(fieldId(3)),
  /** After the receiver has merged this delta, it has all key-values up to this version. */
  version: Uint32.pipe(fieldId(4)),
  /** Ordered by version. */
  keyValues: Schema.Array(KeyValue).check(Schema.isMaxLength(maxKeyValues)).pipe(fieldId(5))
})

/** @since 0.1.0 */
export type KeyValueDelta = typeof KeyValueDelta.Type

// -----------------------------------------------------------------------------
// messages
// -----------------------------------------------------------------------------

const fields = {
  /** A random number that the answer echoes. */
  nonce: Uint32.pipe(fieldId(1)),
  /** The first digest describes the sender itself. */
  digests: Digests.pipe(fieldId(2)),
  /** Hash of the sender's member table. */
  table: Uint32.pipe(fieldId(3))
}

/** Asks a member for newer heartbeats and key-values: Scuttlebutt's digest, Cassandra's SYN. */
export const HeartbeatRequest = Schema.TaggedStruct("HeartbeatRequest", fields)

/** Answers a {@link HeartbeatRequest}: Cassandra's ACK. */
export const HeartbeatResponse = Schema.TaggedStruct("HeartbeatResponse", {
  ...fields,
  deltas: Schema.Array(KeyValueDelta).check(Schema.isMaxLength(maxDigests)).pipe(fieldId(4)),
  /** Whether there are more deltas, which did not fit into the message. */
  hasMore: Schema.Boolean.pipe(fieldId(5))
})

/** Sends key-values that a {@link HeartbeatResponse} has asked for: Cassandra's ACK2. */
export const KeyValueUpdate = Schema.TaggedStruct("KeyValueUpdate", {
  deltas: Schema.Array(KeyValueDelta).check(Schema.isMaxLength(maxDigests)).pipe(fieldId(1))
})
