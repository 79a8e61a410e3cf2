/**
 * Messages by which a node checks that a new member exists. All membership protocols use them.
 *
 * @since 0.1.0
 */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { Uint32 } from "../../../internal/encoding/messageFields.ts"

/** Maximum number of members in one {@link VerifyRequest}. */
export const maxVerified = 30

/** Asks the receiver which of the listed members it knows. The receiver itself can be one of them. */
export const VerifyRequest = Schema.TaggedStruct("VerifyRequest", {
  /** An unpredictable number that the answer must echo. */
  nonce: Uint32.pipe(fieldId(1)),
  /** The name and the address of each member, with a space between them. */
  members: Schema.Array(Schema.String).check(Schema.isMaxLength(maxVerified)).pipe(fieldId(2))
})

/** Answers a {@link VerifyRequest}. */
export const VerifyResponse = Schema.TaggedStruct("VerifyResponse", {
  nonce: Uint32.pipe(fieldId(1)),
  /** One bit for each member, the lowest bit first. The bit is set if the sender knows the member. */
  known: Uint32.pipe(fieldId(2))
})

export const admissionMessages = [VerifyRequest, VerifyResponse] as const
