/** Checks the results of a `timeToLive` function before Effect reads them, because it would read a month as zero. */
import { OptionSchema } from "@effect-gossip/core/AddOn"
import { GossipError, InvalidOption } from "@effect-gossip/core/Gossip"
import type * as Duration from "effect/Duration"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"

const decode = Schema.decodeUnknownResult(OptionSchema.requiredDuration({ minimum: -Infinity, maximum: Infinity }))

/** Returns the duration in milliseconds. Throws an `InvalidOption` if it cannot be read exactly. */
export const exactMillis = (option: string, input: Duration.Input): number =>
  Result.getOrThrowWith(
    decode(input),
    ({ message }) => new GossipError({ reason: new InvalidOption({ option, problem: message }) })
  )

/** Returns `exactMillis` for one option. It remembers the last text, because a function mostly returns the same one. */
export const makeExactMillis = (option: string): (input: Duration.Input) => number => {
  let last: { readonly text: string; readonly millis: number } | undefined
  return (input) => {
    if (typeof input !== "string") return exactMillis(option, input)
    if (last?.text !== input) last = { text: input, millis: exactMillis(option, input) }
    return last.millis
  }
}
