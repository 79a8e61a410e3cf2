/**
 * Messages by which a node checks that a new member exists. All membership protocols use them.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Uint32 } from "../base/fields.ts"
import { Alive } from "./messages.ts"

/** Maximum number of members in one {@link Verify}. */
export const maxVerified = 30

/** Asks the receiver which of the listed members it knows. The receiver itself can be one of them. */
export const Verify = Schema.TaggedStruct("Verify", {
  /** An unpredictable number that the answer must echo. */
  nonce: Uint32.pipe(fieldId(1)),
  /** The name and the address of each member, with a space between them. */
  members: Schema.Array(Schema.String).check(Schema.isMaxLength(maxVerified)).pipe(fieldId(2)),
  /**
   * `true` if the sender is checking a request that claims to come from the receiver. The receiver then answers only if
   * it has a request in progress.
   */
  isRequester: Schema.optionalKey(Schema.Boolean).pipe(fieldId(3))
})

/** Answers a {@link Verify}, or accepts an {@link Introduction}. */
export const Verified = Schema.TaggedStruct("Verified", {
  nonce: Uint32.pipe(fieldId(1)),
  /** One bit for each member, the lowest bit first. The bit is set if the sender knows the member. */
  known: Uint32.pipe(fieldId(2))
})

/**
 * Answers a `Cookie` over a new stream. This lets a node answer even if it cannot receive datagrams or incoming
 * connections.
 */
export const Introduction = Schema.TaggedStruct("Introduction", {
  cookie: Uint32.pipe(fieldId(1)),
  self: Alive.pipe(fieldId(2))
})

export const admissionMessages = [Verify, Verified, Introduction] as const
