/**
 * Messages that test whether datagrams reach a peer, and a message that carries other messages over a stream.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Address } from "../../Address.ts"
import { codecOf } from "../base/codec.ts"
import { ClusterName, NodeId, Uint32 } from "../base/fields.ts"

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

/** Refuses a request from a node that belongs to another cluster. */
export const OtherCluster = Schema.TaggedStruct("OtherCluster", {
  /** The cluster name of the refusing node. */
  cluster: ClusterName.pipe(fieldId(1))
})

/** Refuses a request over a stream until the requester has sent an `Introduction`. */
export const Cookie = Schema.TaggedStruct("Cookie", { cookie: Uint32.pipe(fieldId(1)) })

/**
 * Comes before a request, and limits the size of the answer in bytes. The requester derives the limit from the speed of
 * the link. Only an answer that cannot be divided may be larger.
 */
export const AnswerLimit = Schema.TaggedStruct("AnswerLimit", {
  bytes: Uint32.pipe(fieldId(1)),
  /** The name and the advertised address of the requester. Absent if the protocol accepts anyone. */
  id: Schema.optionalKey(NodeId).pipe(fieldId(2)),
  address: Schema.optionalKey(Address).pipe(fieldId(3))
})

/** The messages of the link layer. */
export const Message = Schema.Union([PathProbe, PathAck, Tunnel, OtherCluster, Cookie, AnswerLimit])

export type Message = typeof Message.Type

/** Encodes a message of the link layer. */
export const encodeMessage = (message: Message): Uint8Array => codecOf(Message).encode(message)
