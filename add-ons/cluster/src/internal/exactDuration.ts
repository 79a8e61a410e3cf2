import { OptionSchema } from "@effect-gossip/core/AddOn"

/** A duration of any length, also a negative or an infinite one. It decodes to milliseconds, unless it is inexact. */
export const ExactDuration = OptionSchema.requiredDuration({ minimum: -Infinity, maximum: Infinity })
