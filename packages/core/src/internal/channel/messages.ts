/**
 * The messages of channels. A channel carries a stream of bytes in each direction between two members.
 *
 * Each of the two members chooses a random number for the channel. Each message contains the number that its receiver
 * has chosen. These random numbers prevent an old or forged message from matching a channel.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { ClusterName, NodeId, Uint32 } from "../base/fields.ts"

/** Maximum number of bytes in one {@link ChannelData}. */
export const maxPieceSize = 1024 * 1024

/** The name of an endpoint, with the same limits as the name of a cluster. */
export const EndpointName = ClusterName

/**
 * The reason why a member refuses or ends a channel:
 *
 * - `Stranger`: the receiver does not know the sender as a live member yet;
 * - `NotServed`: the receiver does not serve the endpoint;
 * - `TooMany`: the sender has opened too many channels;
 * - `Unknown`: the channel does not exist, because the receiver has ended it or has restarted.
 */
export const ResetReason = Schema.Literals(["Stranger", "NotServed", "TooMany", "Unknown"])

/** @since 0.1.0 */
export type ResetReason = typeof ResetReason.Type

/** Asks a member to open a channel. */
export const ChannelOpen = Schema.TaggedStruct("ChannelOpen", {
  /** The sender's number for the channel. */
  sender: Uint32.pipe(fieldId(1)),
  member: NodeId.pipe(fieldId(2)),
  endpoint: EndpointName.pipe(fieldId(3))
})

/**
 * Accepts a {@link ChannelOpen}. This message is sent to the address that the opener advertises, and not to the source
 * address of its datagram.
 */
export const ChannelAccept = Schema.TaggedStruct("ChannelAccept", {
  channel: Uint32.pipe(fieldId(1)),
  /** The sender's number for the channel. */
  sender: Uint32.pipe(fieldId(2))
})

/** Carries a piece of the stream. */
export const ChannelData = Schema.TaggedStruct("ChannelData", {
  channel: Uint32.pipe(fieldId(1)),
  sender: Uint32.pipe(fieldId(2)),
  /**
   * Position of the piece in the stream. The first piece has the number 1. Piece numbers wrap around to 0.
   */
  number: Uint32.pipe(fieldId(3)),
  /**
   * Acknowledges pieces that the receiver has sent. This field has the same meaning as `number` of {@link ChannelAck}.
   */
  ack: Uint32.pipe(fieldId(4)),
  /** Empty if the sender only checks whether the channel still exists. */
  bytes: Schema.Uint8Array.check(
    Schema.makeFilter((bytes: Uint8Array) => bytes.length <= maxPieceSize || `at most ${maxPieceSize} bytes`)
  ).pipe(fieldId(5)),
  /** Whether the sender closes the channel after this piece. */
  end: Schema.optionalKey(Schema.Boolean).pipe(fieldId(6))
})

/** Acknowledges {@link ChannelData}. */
export const ChannelAck = Schema.TaggedStruct("ChannelAck", {
  channel: Uint32.pipe(fieldId(1)),
  /** All pieces up to and including this number have arrived. */
  number: Uint32.pipe(fieldId(2))
})

/** Refuses or ends a channel. */
export const ChannelReset = Schema.TaggedStruct("ChannelReset", {
  channel: Uint32.pipe(fieldId(1)),
  /**
   * The number that the sender of this message has chosen for the channel. 0 if the sender has not accepted the
   * channel.
   */
  sender: Uint32.pipe(fieldId(2)),
  reason: ResetReason.pipe(fieldId(3))
})

/** The union of all messages in this module. */
export const Message = Schema.Union([ChannelOpen, ChannelAccept, ChannelData, ChannelAck, ChannelReset])

export type Message = typeof Message.Type
