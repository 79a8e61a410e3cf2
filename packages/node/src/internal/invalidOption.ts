import { GossipError, InvalidOption } from "@effect-gossip/core/GossipError"

/** Makes the error for an option that prevents the start. */
export const invalid = (option: string, problem: string): GossipError =>
  new GossipError({ reason: new InvalidOption({ option, problem }) })

/** Returns a function that blames an option for any failure. */
export const blame = (option: string, advice: string) => (cause: unknown): GossipError =>
  invalid(option, `${cause instanceof Error ? cause.message : String(cause)}. ${advice}`)
