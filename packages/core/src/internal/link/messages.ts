/**
 * Messages that test whether datagrams reach a peer, and a message that carries other messages over a stream.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Address } from "../../Address.ts"
import { Uint32 } from "../base/fields.ts"

/** Maximum size of the messages in one {@link Tunnel}, in bytes. */
export const maxTunnelSize = 65_536

const bytes = Schema.Uint8Array.check(
  Schema.makeFilter((bytes: Uint8Array) => bytes.length <= maxTunnelSize || `at most ${maxTunnelSize} bytes`)
)

/** The address that the sender advertises. The datagrams of the sender may come from a different address. */
const sender = Address.pipe(fieldId(1))

/** Tests whether a datagram of this size arrives. The answer also shows which node has received it. */
export const PathProbe = Schema.TaggedStruct("PathProbe", {
  sender,
  /** A random number that the {@link PathAck} echoes. */
  nonce: Uint32.pipe(fieldId(2)),
  /** Zeros that fill the datagram up to the size that the node wants to test. */
  padding: Schema.optionalKey(bytes).pipe(fieldId(3))
})

/** Answers a {@link PathProbe}. */
export const PathAck = Schema.TaggedStruct("PathAck", { sender, nonce: Uint32.pipe(fieldId(2)) })

/** Carries messages over a stream if datagrams do not reach the peer. The answer has the same form. */
export const Tunnel = Schema.TaggedStruct("Tunnel", {
  sender,
  /** Encoded messages in the same format as in a frame, but without the header. */
  messages: bytes.pipe(fieldId(2))
})
