/** Options that all membership protocols share. */
import { duration, integer } from "../../internal/options/optionSchema.ts"

/**
 * Upper bound for the time between two attempts to reach a dead member or an absent seed, 100 ms to 24 h. Default: 30
 * s. At first the node makes an attempt each second. The node looks up the host names of seeds at the same intervals.
 */
export const reconnectInterval = duration("30 seconds", { minimum: "100 millis", maximum: "24 hours" })

/**
 * How long members that are dead or have left stay in the list, 1 s to 365 d. Default: 24 h. After that time the node
 * still tries to reach the last 32 dead members, so that partitions of any length heal.
 */
export const deadRetention = duration("24 hours", { minimum: "1 second", maximum: "365 days" })

/**
 * Maximum number of known members, dead ones included, 1 to 1,000,000. Default: 16,384. If there are more members, the
 * node drops those that have been dead for the longest time. If no member has died or left, it refuses the new member.
 */
export const maxMembers = integer(16_384, { minimum: 1, maximum: 1_000_000 })
