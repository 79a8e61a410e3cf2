/**
 * Observes and rewrites everything that a node sends, in datagrams and on connections.
 *
 * **When to use**
 *
 * Use it to record the messages of a node, or to test how its peers handle malformed ones. The node still performs its
 * own handshakes, so its peers accept the rewritten messages as its own.
 *
 * **Gotchas**
 *
 * The interceptor cannot read sealed (encrypted) traffic. To see the messages of a node that encrypts, wrap the
 * transport that does the sealing, so that the interceptor gets each message before it is encrypted.
 */
import type { Address } from "@effect-gossip/core/Address"
import * as Wire from "@effect-gossip/core/internal/testing"
import type { Connection, Transport } from "@effect-gossip/core/Transport"
import { isArrayNonEmpty } from "effect/Array"
import * as Bytes from "effect/Bytes"
import * as Effect from "effect/Effect"
import * as Socket from "effect/socket/Socket"

/**
 * A datagram, or the body of a record. A connection carries a sequence of records, each with a type, a size and a body.
 */
export interface Packet {
  /**
   * `Datagram`, or the type of the record. `Opaque` stands for bytes that are not a known record, for example because
   * they are encrypted.
   */
  readonly kind: "Datagram" | "Opaque" | keyof typeof Wire.RecordType
  /** The receiver. On a connection that the peer has opened, the address has an ephemeral port. */
  readonly to: Address
  /** Do not change these bytes. Copy them if you keep them. */
  readonly bytes: Uint8Array
}

/** Returns the bytes to send in place of a packet. Return `packet.bytes` to change nothing. */
export type Rewrite = (packet: Packet) => Uint8Array

/**
 * Wraps a transport, and passes each outgoing packet through `rewrite`. If a rewritten datagram is too large for the
 * transport, the original is sent.
 */
export const transport = (inner: Transport["Service"], rewrite: Rewrite): Transport["Service"] => ({
  ...inner,
  send: (to, bytes) => {
    const rewritten = rewrite({ kind: "Datagram", to, bytes })
    return inner.send(to, rewritten.length > inner.maxDatagramSize ? bytes : rewritten)
  },
  connect: (to) => Effect.map(inner.connect(to), (connection) => intercept(connection, to, rewrite)),
  accept: (handler, hasBeenReady) =>
    inner.accept((from, connection) => handler(from, intercept(connection, from, rewrite)), hasBeenReady)
})

/**
 * Makes a {@link Rewrite} that replaces each message of the built-in protocols. The messages of your own protocols,
 * handshakes, RPC data and packets that cannot be decoded stay unchanged.
 */
export const messages = (replace: (message: Wire.Message, packet: Packet) => Wire.Message): Rewrite => (packet) => {
  const { bytes, kind } = packet
  const isFrame = (kind === "Datagram" || kind === "Frame") && bytes[0] === Wire.magic
  if (!isFrame && kind !== "Request" && kind !== "Response") return bytes
  const start = isFrame ? Wire.headerSize : 0
  const { dropped, encoded, messages } = Wire.inspectMessages(bytes, start)
  if (dropped.length > 0) return bytes
  const parts = messages.map((message, index) => {
    if (message._tag === "Other") return encoded[index]!
    const replaced = replace(message, packet)
    // copy the message, because the codec reuses its buffer
    return replaced === message ? encoded[index]! : Wire.encodeMessage(replaced).slice()
  })
  return Bytes.concat([bytes.subarray(0, start), ...parts])
}

const kinds = new Map(
  Object.entries<number>(Wire.RecordType).map(([kind, type]) => [type, kind as keyof typeof Wire.RecordType])
)

const encoder = new TextEncoder()

const intercept = (connection: Connection, to: Address, rewrite: Rewrite): Connection => {
  const records = new Wire.RecordReader()
  let isUnencrypted: boolean | undefined

  const rewriteChunk = (chunk: Uint8Array | string): Array<Uint8Array> => {
    const bytes = typeof chunk === "string" ? encoder.encode(chunk) : chunk
    if (bytes.length === 0) return []
    isUnencrypted ??= bytes[0] === Wire.RecordType.Handshake
    if (!isUnencrypted) return [rewrite({ kind: "Opaque", to, bytes })]
    records.push(bytes)
    const output: Array<Uint8Array> = []
    for (let record = records.next(Infinity); typeof record === "object"; record = records.next(Infinity)) {
      const body = rewrite({ kind: kinds.get(record.type) ?? "Opaque", to, bytes: record.body })
      output.push(Wire.recordHeader(record.type, body.length), body)
    }
    return output
  }

  const writer = Effect.map(connection.writer, (inner): Socket.Writer => {
    const writeAll: Socket.Writer["writeAll"] = (chunks) =>
      Effect.suspend(() => {
        const output = chunks.flatMap(rewriteChunk)
        return isArrayNonEmpty(output) ? inner.writeAll(output) : Effect.void
      })
    return { writeAll, write: (chunk) => Socket.isCloseEvent(chunk) ? inner.write(chunk) : writeAll([chunk]) }
  })
  return { ...Socket.make({ reader: connection.reader, writer }), isEncrypted: connection.isEncrypted }
}
