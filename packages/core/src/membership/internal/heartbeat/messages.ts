/**
 * Messages of `Heartbeat`: digests of heartbeat counters.
 *
 * A digest is short, so that a datagram can contain the digests of many members. A digest identifies a member by a
 * 48-bit hash.
 *
 * ```text
 *  fingerprint  generation  heartbeat
 *  6 bytes      6 bytes     varint     13 to 17 bytes
 * ```
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Uint32 } from "../../../internal/encoding/messageFields.ts"
import { admissionMessages } from "../joining/admissionMessages.ts"
import { gossipMessages } from "../messages.ts"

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
  /** Identifies the process of the member. The heartbeat counter starts again at 0 in each generation. */
  readonly generation: number
  readonly heartbeat: number
}

const minDigestSize = 13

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
    if (!(heartbeat <= maxUint32)) return undefined
    digests.push({ fingerprint, generation, heartbeat })
  }
  return digests
}

const varintSize = (value: number): number => {
  let size = 1
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size++
  return size
}

/** Size of an encoded digest in bytes. */
export const digestSize = ({ heartbeat }: Digest): number => 12 + varintSize(heartbeat)

export const packDigests = (digests: ReadonlyArray<Digest>): Uint8Array => {
  const bytes = new Uint8Array(digests.reduce((size, digest) => size + digestSize(digest), 0))
  const view = new DataView(bytes.buffer)
  let at = 0
  const varint = (value: number) => {
    let rest = value
    for (; rest >= 128; rest = Math.floor(rest / 128)) bytes[at++] = rest % 128 + 128
    bytes[at++] = rest
  }
  for (const { fingerprint, generation, heartbeat } of digests) {
    view.setUint16(at, Math.floor(fingerprint / twoTo32))
    view.setUint32(at + 2, fingerprint % twoTo32)
    view.setUint16(at + 6, Math.floor(generation / twoTo32))
    view.setUint32(at + 8, generation % twoTo32)
    at += 12
    varint(heartbeat)
  }
  return bytes
}

const Digests = Schema.Uint8Array.check(
  Schema.makeFilter((bytes: Uint8Array) => unpackDigests(bytes) !== undefined || "packed digests")
)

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

/** Asks a member for newer heartbeats: Cassandra's SYN. */
export const HeartbeatRequest = Schema.TaggedStruct("HeartbeatRequest", fields)

/** Answers a {@link HeartbeatRequest}: Cassandra's ACK. */
export const HeartbeatResponse = Schema.TaggedStruct("HeartbeatResponse", fields)

/** The messages of Heartbeat. */
export const Message = Schema.Union([HeartbeatRequest, HeartbeatResponse, ...gossipMessages, ...admissionMessages])

export type Message = typeof Message.Type
