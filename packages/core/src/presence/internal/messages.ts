/** The messages with which nodes compare and repair their copies of presence lists. */
import { fieldId } from "effect/encoding/SchemaBinary"
import * as Schema from "effect/Schema"
import { NodeId, Uint32 } from "../../internal/fields.ts"

/** The largest list id, version and number of changes. */
export const maxNumber = 2 ** 48 - 1

/** Maximum number of lists in a message. */
export const maxLists = 1024

const Whole = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: maxNumber }))

/** A hash of the sender's lists. A receiver with another hash answers with `PresenceVersions`. */
const PresenceDigest = Schema.TaggedStruct("PresenceDigest", { hash: Uint32.pipe(fieldId(1)) })

/** For some lists: the fingerprint in 4 bytes, and the number of changes that the sender has in LEB128. */
const PresenceVersions = Schema.TaggedStruct("PresenceVersions", { counts: Schema.Uint8Array.pipe(fieldId(1)) })

const Wanted = Schema.Struct({
  owner: NodeId.pipe(fieldId(1)),
  id: Whole.pipe(fieldId(2)),
  after: Whole.pipe(fieldId(3))
})

/** Requests the slots whose version is above `after`. */
export const PresencePull = Schema.TaggedStruct("PresencePull", {
  lists: Schema.Array(Wanted).check(Schema.isMaxLength(maxLists)).pipe(fieldId(1))
})

export const Part = Schema.Struct({
  /** The number of changes that the sender has. Absent if the sender has not loaded the list. */
  count: Schema.optionalKey(Whole).pipe(fieldId(1)),
  /** Packed slots in the order of their versions. */
  slots: Schema.Uint8Array.pipe(fieldId(2)),
  hasMore: Schema.Boolean.pipe(fieldId(3))
})

/** One part for each requested list, in the same order. A full response leaves out the last lists. */
const PresenceDelta = Schema.TaggedStruct("PresenceDelta", {
  parts: Schema.Array(Part).check(Schema.isMaxLength(maxLists)).pipe(fieldId(1)),
  /** Whether the first sync of the sender has ended. */
  isSynced: Schema.Boolean.pipe(fieldId(2))
})

export const Message = Schema.Union([PresenceDigest, PresenceVersions, PresencePull, PresenceDelta])

export type Message = typeof Message.Type
