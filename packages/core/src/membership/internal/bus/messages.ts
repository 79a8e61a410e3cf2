/**
 * The messages of `ClusterBus`. They have the names of those on the Redis Cluster bus: MEET, PING, PONG and FAIL.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Address } from "../../../Address.ts"
import { ClockOnRefusal, Incarnation, NodeId, Uint32 } from "../../../internal/encoding/messageFields.ts"
import { admissionMessages } from "../joining/admissionMessages.ts"
import { Alive, Dead, Left, maxMemberUpdates, MemberUpdate } from "../messages.ts"

/** Maximum number of gossip entries in a ping or pong. A datagram has no space for more. */
export const maxGossipEntries = 4096

/**
 * Describes another member, as the sender of a ping or pong sees it: Redis's `clusterMsgDataGossip`.
 *
 * A gossip entry gives the age of the member's last answer instead of its time, so that the clocks of the nodes need
 * not agree. It also gives the member's uptime at that answer. The uptime identifies the answer, so a receiver notices
 * if it hears about the same answer twice.
 */
export const GossipEntry = Schema.Struct({
  id: NodeId.pipe(fieldId(1)),
  address: Address.pipe(fieldId(2)),
  incarnation: Incarnation.pipe(fieldId(3)),
  /** Milliseconds since the member last answered a ping. Absent if it does not answer the sender (Redis: PFAIL). */
  pong: Schema.optionalKey(Uint32).pipe(fieldId(4)),
  /** The `uptime` in the member's last {@link BusPong}, in tenths of a second. */
  uptime: Schema.optionalKey(Uint32).pipe(fieldId(5))
})

/** @since 0.1.0 */
export type GossipEntry = typeof GossipEntry.Type

const gossip = Schema.Array(GossipEntry).check(Schema.isMaxLength(maxGossipEntries))

/** MEET: asks a node to accept the sender as a member, and for a {@link BusPong} that lists all members. */
export const Meet = Schema.TaggedStruct("Meet", {
  /** The sender. */
  self: Alive.pipe(fieldId(1))
})

/** PING: asks a member for a {@link BusPong}. */
export const BusPing = Schema.TaggedStruct("BusPing", {
  self: Alive.pipe(fieldId(1)),
  /** A random number that the pong echoes. */
  nonce: Uint32.pipe(fieldId(2)),
  gossip: gossip.pipe(fieldId(3))
})

/** PONG: answers a {@link BusPing} or a {@link Meet}. */
export const BusPong = Schema.TaggedStruct("BusPong", {
  self: Alive.pipe(fieldId(1)),
  /** The nonce of the ping. 0 in the answer to a MEET, which returns on the same connection. */
  nonce: Uint32.pipe(fieldId(2)),
  gossip: gossip.pipe(fieldId(3)),
  /** Time since the start of the sender's process, in tenths of a second. */
  uptime: Uint32.pipe(fieldId(4)),
  /**
   * The other members, only in the answer to a MEET. A `Suspect` stands for a member that does not answer the sender.
   */
  members: Schema.optionalKey(Schema.Array(MemberUpdate).check(Schema.isMaxLength(maxMemberUpdates))).pipe(fieldId(5)),
  clock: ClockOnRefusal.pipe(fieldId(6))
})

/** FAIL: tells a node that a member is dead, because a majority of the voters cannot reach that member. */
export const Fail = Schema.TaggedStruct("Fail", {
  update: Dead.pipe(fieldId(1))
})

/** The messages of ClusterBus. */
export const Message = Schema.Union([Meet, BusPing, BusPong, Fail, Alive, Left, ...admissionMessages])

export type Message = typeof Message.Type
