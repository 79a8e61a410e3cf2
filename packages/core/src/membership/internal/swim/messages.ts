/** The probes of SWIM. */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Address } from "../../../Address.ts"
import { NodeId, Uint32 } from "../../../internal/encoding/messageFields.ts"
import { admissionMessages } from "../joining/admissionMessages.ts"
import { gossipMessages, TableHash } from "../messages.ts"

/** Asks the target for an {@link Ack}. */
export const Ping = Schema.TaggedStruct("Ping", {
  /** A random number that identifies the probe. The ack echoes it. */
  nonce: Uint32.pipe(fieldId(1)),
  /**
   * Name of the target, because another node may now have its address. If the sender knows several members with this
   * name, the field holds a hash of the target's name and address instead.
   */
  target: NodeId.pipe(fieldId(2)),
  table: TableHash.pipe(fieldId(3))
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
  table: Schema.optionalKey(TableHash).pipe(fieldId(2))
})

/** Tells the sender of a {@link PingRequest} that the target has not answered (Lifeguard's nack). */
export const Nack = Schema.TaggedStruct("Nack", { nonce: Uint32.pipe(fieldId(1)) })

/** The messages of Swim. */
export const Message = Schema.Union([Ping, PingRequest, Ack, Nack, ...gossipMessages, ...admissionMessages])

export type Message = typeof Message.Type
