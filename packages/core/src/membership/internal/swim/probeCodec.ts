/**
 * A fast codec for pings and acks, the most frequent messages of an idle cluster. This codec is ten times faster than
 * schema-based encoding.
 *
 * This codec writes the same bytes as the codec that is derived from the schema `Message`. It leaves rare forms, such
 * as a ping with a very long name, to that codec.
 *
 * ```text
 *  length  envelope  variant  kind     nonce        target              table
 *  ....    0x20      0x0a     4 bytes  0x09 varint  0x10 length ASCII   0x19 varint    Ping
 *  ....    0x20      0x0a     4 bytes  0x09 varint                      0x11 varint    Ack, its table optional
 * ```
 *
 * A varint has 7 bits per byte, the lowest bits first. The least significant bit is the sign, so the encoded value is
 * twice the number.
 */
import { envelope, kindAt, kindOf, variant } from "../../../internal/codec.ts"
import type { Message } from "../protocol.ts"
import type { Ack, Ping } from "./messages.ts"

const pingKind = kindOf("Ping")
const ackKind = kindOf("Ack")
const nonceField = 0x09
const targetField = 0x10
const pingTableField = 0x19
const ackTableField = 0x11

/** Number of bytes before the nonce. */
const headSize = 8

/**
 * Maximum length of a target's name. With this limit, each length fits into one byte. The codec of `Message` handles
 * longer names, and names that are not ASCII.
 */
const maxTargetSize = 96

// This check also rejects -0, because the codec of `Message` encodes -0 differently from 0.
const isUint32 = (value: unknown): value is number => typeof value === "number" && Object.is(value, value >>> 0)

const isPrintable = (code: number): boolean => code >= 0x21 && code <= 0x7e

// -----------------------------------------------------------------------------
// encoding
// -----------------------------------------------------------------------------

const scratch = new Uint8Array(128)

/** Encodes a ping or an ack. Returns `undefined` for messages that need the codec of `Message`. */
export const encode = (message: Message): Uint8Array | undefined => {
  switch (message._tag) {
    case "Ping":
      return encodePing(message)
    case "Ack":
      return encodeAck(message)
    default:
      return undefined
  }
}

const encodePing = ({ nonce, table, target }: typeof Ping.Type): Uint8Array | undefined => {
  if (!isUint32(nonce) || !isUint32(table) || typeof target !== "string") return undefined
  const size = target.length
  if (size === 0 || size > maxTargetSize) return undefined
  let at = writeUint32(writeHead(pingKind), nonce)
  scratch[at++] = targetField
  scratch[at++] = size
  for (let i = 0; i < size; i++) {
    const code = target.charCodeAt(i)
    if (!isPrintable(code)) return undefined
    scratch[at++] = code
  }
  scratch[at++] = pingTableField
  return written(writeUint32(at, table))
}

const encodeAck = (message: typeof Ack.Type): Uint8Array | undefined => {
  const { nonce, table } = message
  if (!isUint32(nonce)) return undefined
  const at = writeUint32(writeHead(ackKind), nonce)
  // a field that is present but `undefined` is invalid, and the codec of `Message` reports that
  if (table === undefined) return "table" in message ? undefined : written(at)
  if (!isUint32(table)) return undefined
  scratch[at] = ackTableField
  return written(writeUint32(at + 1, table))
}

const writeHead = (kind: number): number => {
  scratch[1] = envelope
  scratch[2] = variant
  scratch[3] = kind
  scratch[4] = kind >>> 8
  scratch[5] = kind >>> 16
  scratch[6] = kind >>> 24
  scratch[7] = nonceField
  return headSize
}

const writeUint32 = (start: number, value: number): number => {
  let at = start
  let byte = (value & 0x3f) << 1
  for (let rest = value >>> 6; rest > 0; rest >>>= 7) {
    scratch[at++] = byte | 0x80
    byte = rest & 0x7f
  }
  scratch[at++] = byte
  return at
}

const written = (size: number): Uint8Array => {
  scratch[0] = size - 1
  return scratch.slice(0, size)
}

// -----------------------------------------------------------------------------
// decoding
// -----------------------------------------------------------------------------

/** The position after the last value that was read. */
let position = 0

/** Decodes the message from `start` to `end`. Returns `undefined` if it needs the codec of `Message`. */
export const decode = (bytes: Uint8Array, start: number, end: number): Message | undefined => {
  if (bytes[start] !== end - start - 1 || bytes[start + 7] !== nonceField) return undefined
  switch (kindAt(bytes, start)) {
    case pingKind:
      return decodePing(bytes, start + headSize, end)
    case ackKind:
      return decodeAck(bytes, start + headSize, end)
    default:
      return undefined
  }
}

const decodePing = (bytes: Uint8Array, start: number, end: number): typeof Ping.Type | undefined => {
  const nonce = readUint32(bytes, start, end)
  if (nonce < 0 || bytes[position] !== targetField) return undefined
  const target = readName(bytes, position + 1, end)
  if (target === "" || bytes[position] !== pingTableField) return undefined
  const table = readUint32(bytes, position + 1, end)
  return table < 0 || position !== end ? undefined : { _tag: "Ping", nonce, target, table }
}

const decodeAck = (bytes: Uint8Array, start: number, end: number): typeof Ack.Type | undefined => {
  const nonce = readUint32(bytes, start, end)
  if (nonce < 0) return undefined
  if (position === end) return { _tag: "Ack", nonce }
  if (bytes[position] !== ackTableField) return undefined
  const table = readUint32(bytes, position + 1, end)
  return table < 0 || position !== end ? undefined : { _tag: "Ack", nonce, table }
}

// returns -1 if the bytes at `start` are not a 32-bit number in its shortest form
const readUint32 = (bytes: Uint8Array, start: number, end: number): number => {
  let value = 0
  let factor = 0.5
  for (let at = start; at < end && at < start + 5; at++) {
    const byte = bytes[at]!
    value += (byte & 0x7f) * factor
    factor *= 128
    if (byte >= 0x80) continue
    position = at + 1
    return isUint32(value) && (byte > 0 || at === start) ? value : -1
  }
  return -1
}

// returns an empty string if the bytes at `start` are not a short ASCII name
const readName = (bytes: Uint8Array, start: number, end: number): string => {
  const size = bytes[start]!
  position = start + 1 + size
  if (size > maxTargetSize || position > end) return ""
  let name = ""
  for (let at = start + 1; at < position; at++) {
    const code = bytes[at]!
    if (!isPrintable(code)) return ""
    name += String.fromCharCode(code)
  }
  return name
}
