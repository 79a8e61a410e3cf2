/** Makes the `InvalidOption` errors of `LeaseNode`. */
import { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"

export const invalid = (option: string, problem: string): GossipError<InvalidOption> =>
  new GossipError({ reason: new InvalidOption({ option, problem }) })

/** Returns a function that turns any failure into an `InvalidOption` for this option, and appends `advice`. */
export const toInvalidOption = (option: string, advice: string) => (cause: unknown): GossipError<InvalidOption> =>
  invalid(option, `${cause instanceof Error ? cause.message : String(cause)}. ${advice}`)
