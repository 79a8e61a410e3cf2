/** Messages between the demo and a process, as lines of JSON on the standard streams of the process. */
import { Address } from "@effect-gossip/core/Address"
import { Status } from "@effect-gossip/core/Membership"
import * as Schema from "effect/Schema"

/** The node is running at this address. */
export const Ready = Schema.TaggedStruct("Ready", { address: Address })

/** The state of a member, as the process sees it. */
export const View = Schema.Struct({ id: Schema.String, status: Status, incarnation: Schema.Int })

export type View = typeof View.Type

/** Members whose state has changed since the last message. */
export const Saw = Schema.TaggedStruct("Saw", { members: Schema.Array(View) })

/** A peer has told the process the rumor, and the process now spreads it. */
export const Heard = Schema.TaggedStruct("Heard", { from: Address, round: Schema.Int })

/**
 * A peer has told the process the rumor, but the process had it already. If the first copy arrived in the same round,
 * both copies count as news, so neither sender loses interest.
 */
export const HeardAgain = Schema.TaggedStruct("HeardAgain", {
  from: Address,
  round: Schema.Int,
  isInSameRound: Schema.Boolean
})

/** The process has stopped spreading the rumor at the end of this round. */
export const LostInterest = Schema.TaggedStruct("LostInterest", { round: Schema.Int })

/** Anti-entropy has brought the rumor to the process. */
export const Repaired = Schema.TaggedStruct("Repaired", { round: Schema.Int })

export const RumorEvent = Schema.Union([Heard, HeardAgain, LostInterest, Repaired])

export type RumorEvent = typeof RumorEvent.Type

/**
 * The demo's write has reached this process's copy of the replicated map. `repairedEntries` counts the entries that
 * anti-entropy has brought to this process.
 */
export const Has = Schema.TaggedStruct("Has", { repairedEntries: Schema.Int })

/** A message from a process. */
export const Report = Schema.Union([Ready, Saw, RumorEvent, Has])

export type Report = typeof Report.Type

/** A message to a process: publish the rumor, or write to the map. */
export const Order = Schema.Literals(["Publish", "Write"])

export type Order = typeof Order.Type
