/**
 * A _lease session_ is the record in a lease store with which a process shows that it is running. The process rewrites
 * the record regularly. If it stops doing so, other processes delete the record, and can then take its leases.
 */
import { Address } from "@effect-gossip/core/Address"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { NodeId } from "../fields.ts"

/** The key of a session is this prefix and a random id. */
export const sessionPrefix = "session-"

export const SessionKey = Schema.String.check(Schema.isPattern(/^session-[a-z0-9]{1,32}$/))

/** The longest duration of a lease, in milliseconds. */
export const maxDuration = 600_000

const SessionRecord = Schema.fromJsonString(Schema.Struct({
  node: NodeId,
  address: Address,
  /**
   * The lease duration of this process, in milliseconds. Other processes use this value, and not their own, to decide
   * when the session has expired. So a rolling deploy can change the duration.
   */
  duration: Schema.Number.check(Schema.isBetween({ minimum: 0, maximum: maxDuration })),
  /**
   * Counts the renewals, so that each one writes a different value. Kubernetes keeps the version of a record if a write
   * changes nothing, and other processes would then miss the renewal.
   */
  renewal: Schema.Int,
  /**
   * True if this process keeps losing the compare-and-set on the lease table. The other processes then pause their own
   * writes to the table for a moment.
   */
  isStarving: Schema.optionalKey(Schema.Boolean)
}))

export const encodeSession = Schema.encodeSync(SessionRecord)

const decode = Schema.decodeOption(SessionRecord)

/** Returns `undefined` if the record is not a session, or is malformed. */
export const decodeSession = ({ key, value }: { readonly key: string; readonly value: string }) =>
  key.startsWith(sessionPrefix) ? Option.getOrUndefined(decode(value)) : undefined
