/**
 * The check of every duration that a user passes. Effect reads whatever it does not understand as zero: `NaN`, a `Date`,
 * the `day` of `{ day: 30 }`, and the months of a `Temporal.Duration`. A periodic timer would then run without a pause.
 */
import * as Duration from "effect/Duration"
import * as Predicate from "effect/Predicate"
import * as Result from "effect/Result"
import { shorten } from "../encoding/valueCodec.ts"
import { describeValue } from "./hideSecrets.ts"

/** Each unit of a `Duration.DurationObject`, with its spellings in a text such as `1h 30m`. */
const spellings: Record<keyof Duration.DurationObject, ReadonlyArray<string>> = {
  weeks: ["w", "week", "weeks"],
  days: ["d", "day", "days"],
  hours: ["h", "hr", "hrs", "hour", "hours"],
  minutes: ["m", "min", "mins", "minute", "minutes"],
  seconds: ["s", "sec", "secs", "second", "seconds"],
  milliseconds: ["ms", "msec", "msecs", "milli", "millis", "millisecond", "milliseconds"],
  microseconds: [],
  nanoseconds: []
}

const units: ReadonlyArray<string> = Object.keys(spellings)

/** Returns the length of a unit such as `min`, or `undefined` if no unit has this spelling. */
export const millisOfUnit = (spelling: string): number | undefined => {
  const unit = Object.entries(spellings).find(([, all]) => all.includes(spelling))?.[0]
  return unit === undefined ? undefined : Duration.toMillis({ [unit]: 1 })
}

/** The sum is `NaN` if an amount is, and also for infinities with opposite signs. */
const findBadAmount = (amounts: ReadonlyArray<unknown>): string | undefined =>
  amounts.every(Predicate.isNumber) && !Number.isNaN(amounts.reduce((sum, amount) => sum + amount, 0))
    ? undefined
    : "an amount is not a number"

const findMistakeInObject = (input: { readonly [unit: string]: unknown }): string | undefined => {
  const hasAmount = (unit: string): boolean => input[unit] !== undefined && input[unit] !== 0
  // The fields of a `Temporal.Duration` are getters, which `Object.keys` does not list.
  if (hasAmount("years") || hasAmount("months")) return "months and years have no fixed length"
  const unknown = Object.keys(input).find((unit) => hasAmount(unit) && !units.includes(unit))
  if (unknown !== undefined) return `the unit ${shorten(describeValue(unknown))} is none of ${units.join(", ")}`
  const amounts = units.map((unit) => input[unit]).filter(Predicate.isNotUndefined)
  return amounts.length === 0 ? `the object has none of the units ${units.join(", ")}` : findBadAmount(amounts)
}

const findMistake = (input: unknown): string | undefined => {
  if (Duration.isDuration(input)) return undefined
  if (Array.isArray(input)) return findBadAmount(Array.from(input))
  if (Predicate.isObject(input)) return findMistakeInObject(input)
  return Number.isNaN(input) ? "NaN is not a duration" : undefined
}

/** Reads any form of `Duration.Input`. Fails with the reason if the result would differ from what the input says. */
export const read = (input: unknown): Result.Result<Duration.Duration, string> => {
  const mistake = findMistake(input)
  if (mistake !== undefined) return Result.fail(mistake)
  return Result.fromOption(
    Duration.fromInput(input as Duration.Input),
    () => `${shorten(describeValue(input))} is not a duration such as "5 seconds"`
  )
}
