/**
 * The messages of all protocols, as schemas. The schemas define everything that nodes send to each other, and the
 * limits of each field.
 *
 * Each message is a `Schema.TaggedStruct` that `SchemaBinary` encodes in its evolvable mode: each field has a number,
 * and the number of a removed field is never used again. A new version can add optional fields, which older nodes skip.
 * If a node does not know the tag of a message, it drops the message and handles the rest of the frame.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Address } from "../../Address.ts"
import {
  Feedback,
  IHave,
  IWant,
  Offer,
  Pull,
  PullRequest,
  PullResponse,
  Rumor,
  RumorDigest
} from "../broadcast/messages.ts"
import * as ChannelMessage from "../channel/messages.ts"
import { LeaseMismatch, LeaseRequest, LeaseResponse } from "../lease/messages.ts"
import { PathAck, PathProbe, Tunnel } from "../link/messages.ts"
import { Cookie, Introduction, Verified, Verify } from "../membership/admissionMessages.ts"
import { BusPing, BusPong, Fail, Meet, Met } from "../membership/bus/messages.ts"
import { RevocationDigest, Revocations } from "../membership/identity/messages.ts"
import { Alive, Dead, Left, maxMemberUpdates, MemberUpdate, Suspect } from "../membership/messages.ts"
import { HeartbeatRequest, HeartbeatResponse } from "../membership/phi/messages.ts"
import * as ReplicationMessage from "../replication/messages.ts"
import { ClusterName, NodeId, refusingClock, Uint32 } from "./fields.ts"

// -----------------------------------------------------------------------------
// fields
// -----------------------------------------------------------------------------

export {
  ClusterName,
  Incarnation,
  maxClusterNameSize,
  maxMetadataSize,
  maxNodeIdSize,
  Metadata,
  NodeId,
  Uint32
} from "./fields.ts"

/** Size of the `buckets` field in {@link SyncRequest}, in bytes. The field holds 64 hashes of 32 bits each. */
export const bucketsSize = 256

// -----------------------------------------------------------------------------
// members
// -----------------------------------------------------------------------------

export { Alive, Dead, Left, maxMemberUpdates, MemberUpdate, Suspect } from "../membership/messages.ts"

/** Refuses a request from a node that belongs to another cluster. */
export const OtherCluster = Schema.TaggedStruct("OtherCluster", {
  /** The cluster name of the refusing node. */
  cluster: ClusterName.pipe(fieldId(1))
})

// -----------------------------------------------------------------------------
// probes
// -----------------------------------------------------------------------------

const tableField = {
  /**
   * Hash of the sender's member table. If the hashes of two nodes stay different for some time, the nodes sync their
   * tables.
   */
  table: Uint32
}

/** Asks the target for an {@link Ack}. */
export const Ping = Schema.TaggedStruct("Ping", {
  /** A random number that identifies the probe. The ack echoes it. */
  nonce: Uint32.pipe(fieldId(1)),
  /**
   * Name of the target, because another node may now have its address. If the cluster uses identities, this field is a
   * hash of the name and the key.
   */
  target: NodeId.pipe(fieldId(2)),
  table: tableField.table.pipe(fieldId(3))
})

/** Asks the receiver to probe the target, and to forward the target's ack: SWIM's ping-req. */
export const PingRequest = Schema.TaggedStruct("PingRequest", {
  nonce: Uint32.pipe(fieldId(1)),
  target: NodeId.pipe(fieldId(2)),
  address: Address.pipe(fieldId(3))
})

/**
 * Answers a {@link Ping}. A node that has received a {@link PingRequest} also forwards the target's answer in this
 * form.
 */
export const Ack = Schema.TaggedStruct("Ack", {
  nonce: Uint32.pipe(fieldId(1)),
  /** Hash of the target's member table. Absent if another node has forwarded the ack. */
  table: Schema.optionalKey(tableField.table).pipe(fieldId(2))
})

/** Tells the sender of a {@link PingRequest} that the target has not answered (Lifeguard's nack). */
export const Nack = Schema.TaggedStruct("Nack", { nonce: Uint32.pipe(fieldId(1)) })

// -----------------------------------------------------------------------------
// sync
// -----------------------------------------------------------------------------

const Buckets = Schema.Uint8Array.check(
  Schema.makeFilter((bytes: Uint8Array) => bytes.length === bucketsSize || `${bucketsSize} bytes`)
)

const syncFields = {
  id: NodeId.pipe(fieldId(1)),
  address: Address.pipe(fieldId(2)),
  table: tableField.table.pipe(fieldId(3)),
  /** Updates that the receiver may lack. Absent if the sender only compares tables. */
  updates: Schema.optionalKey(Schema.Array(MemberUpdate).check(Schema.isMaxLength(maxMemberUpdates))).pipe(
    fieldId(4)
  ),
  /** The hashes of the 64 buckets of the sender's table. The receiver answers only with the buckets that differ. */
  buckets: Schema.optionalKey(Buckets).pipe(fieldId(5))
}

/** Starts a push-pull sync. Contains either the sender's updates, or only the hashes of its table. */
export const SyncRequest = Schema.TaggedStruct("SyncRequest", syncFields)

/** Answers a {@link SyncRequest} with the updates for the members on which the two tables disagree. */
export const SyncResponse = Schema.TaggedStruct("SyncResponse", {
  ...syncFields,
  clock: refusingClock.pipe(fieldId(6))
})

// -----------------------------------------------------------------------------
// exchanges
// -----------------------------------------------------------------------------

/**
 * Comes before a request, and limits the size of the answer in bytes. The requester derives the limit from the speed of
 * the link. Only an answer that cannot be divided may be larger.
 */
export const AnswerLimit = Schema.TaggedStruct("AnswerLimit", {
  bytes: Uint32.pipe(fieldId(1))
})

// -----------------------------------------------------------------------------
// all messages
// -----------------------------------------------------------------------------

/** The union of all messages that a datagram, a request or a response can contain. */
export const Message = Schema.Union([
  Ping,
  PingRequest,
  Ack,
  Nack,
  Alive,
  Suspect,
  Dead,
  Left,
  SyncRequest,
  SyncResponse,
  OtherCluster,
  HeartbeatRequest,
  HeartbeatResponse,
  Meet,
  Met,
  BusPing,
  BusPong,
  Fail,
  Rumor,
  IHave,
  IWant,
  Feedback,
  Offer,
  Pull,
  RumorDigest,
  PullRequest,
  PullResponse,
  PathProbe,
  PathAck,
  Tunnel,
  AnswerLimit,
  Verify,
  Verified,
  Cookie,
  Introduction,
  LeaseRequest,
  LeaseResponse,
  LeaseMismatch,
  RevocationDigest,
  Revocations,
  ...ReplicationMessage.members,
  ...ChannelMessage.members
])

/** @since 0.1.0 */
export type Message = typeof Message.Type

/** The kinds of messages. */
export type Tag = Message["_tag"]

/** The kinds of messages, in a fixed order. */
export const tags: ReadonlyArray<Tag> = Message.members.map((member) => member.fields._tag.ast.literal as Tag)
