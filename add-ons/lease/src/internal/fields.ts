/** The schemas of fields that the records and the announcements of leases share. */
import * as Gossip from "@effect-gossip/core/Gossip"
import * as Schema from "effect/Schema"

export const NodeId = Gossip.Options.fields.name

export const Uint32 = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 2 ** 32 - 1 }))

/** A whole number that fits into 48 bits, such as a time in milliseconds or a fencing token. */
export const Uint48 = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 2 ** 48 - 1 }))
