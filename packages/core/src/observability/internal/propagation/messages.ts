/**
 * The messages that measure the propagation time. They tell the origin when its canary has reached each member.
 * `../../README.md` defines the terms _canary_ and _origin_. `machine.ts` shows the exchange.
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { attempt, Writer } from "../../../internal/encoding/bytes.ts"
import { NodeId, Uint32 } from "../../../internal/encoding/messageFields.ts"

/** The topic of the rumors that carry canaries. */
export const canaryTopic = "@canary"

export interface Canary {
  /** A random number of 32 bits. */
  readonly id: number
  /** Whether the origin has sent the canary because of its `canaryInterval`. */
  readonly isPeriodic: boolean
}

export const packCanary = ({ id, isPeriodic }: Canary): Uint8Array =>
  new Writer(5).uint32(id).byte(isPeriodic ? 1 : 0).done()

/** Returns `undefined` if the payload is too short. Later releases may add bytes and flags. */
export const unpackCanary = (payload: Uint8Array): Canary | undefined =>
  attempt(payload, (reader) => ({ id: reader.uint32(), isPeriodic: (reader.byte() & 1) === 1 }))

/** Tells the origin that its canary has arrived at this moment. */
export const CanaryAck = Schema.TaggedStruct("CanaryAck", { canary: Uint32.pipe(fieldId(1)) })

const route = {
  /** The node that has sent the canary. */
  origin: NodeId.pipe(fieldId(1)),
  /** The member that the origin asks. Any other receiver is a relay between these two nodes. */
  member: NodeId.pipe(fieldId(2)),
  nonce: Uint32.pipe(fieldId(3))
}

/** Asks a member for how long it has had a canary. */
export const CanaryQuery = Schema.TaggedStruct("CanaryQuery", { ...route, canary: Uint32.pipe(fieldId(4)) })

export type CanaryQuery = typeof CanaryQuery.Type

/** Answers {@link CanaryQuery} immediately. */
export const CanaryReply = Schema.TaggedStruct("CanaryReply", {
  ...route,
  /** Microseconds since the canary has arrived, by the clock of the member. Absent if it has not arrived. */
  held: Schema.optionalKey(Uint32).pipe(fieldId(4))
})

export type CanaryReply = typeof CanaryReply.Type

export const Message = Schema.Union([CanaryAck, CanaryQuery, CanaryReply])

export type Message = typeof Message.Type
