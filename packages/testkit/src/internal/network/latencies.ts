/** Draws random latencies from their distributions, and encodes the distributions as JSON. */
import { Durations } from "@effect-gossip/core/internal"
import * as Duration from "effect/Duration"
import * as Predicate from "effect/Predicate"
import type * as Random from "effect/Random"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { constant, type Input, type Latency } from "../../Latency.ts"
import { millis } from "../faults/faultFields.ts"
import { findUnknownOption, type OptionNames } from "../optionNames.ts"
import { exp, ln } from "./math.ts"

/** Maximum latency, in milliseconds: a day. The limit keeps sums of latencies exact. */
const maxMillis = 86_400_000

const Millis = Schema.Finite.check(Schema.isBetween({ minimum: 0, maximum: maxMillis }))

/** A latency as JSON, with durations in milliseconds. */
export const Encoded = Schema.Union([
  Millis,
  Schema.TaggedStruct("Uniform", { min: Millis, max: Millis }),
  Schema.TaggedStruct("LogNormal", { median: Millis, p99: Millis }),
  Schema.TaggedStruct("Exponential", { mean: Millis, min: Millis })
])

export type Encoded = typeof Encoded.Type

/** Draws a random latency of at most one day. The result is in milliseconds, rounded to whole microseconds. */
export type Sampler = (random: Random.Random) => number

/**
 * Returns a function that draws random latencies. If the input is invalid, returns an error message instead. A constant
 * latency uses no randomness.
 */
export const sampler = (input: Input): Result.Result<Sampler, string> =>
  Result.gen(function*() {
    const problem = describeUnknownField(input)
    if (problem !== undefined) return yield* Result.fail(problem)
    const latency = isLatency(input) ? input : constant(input as Duration.Input)
    switch (latency._tag) {
      case "Constant": {
        const duration = round(yield* toMillis("duration", latency.duration))
        return () => duration
      }
      case "Uniform": {
        const min = yield* toMillis("min", latency.min)
        const max = yield* toMillis("max", latency.max)
        if (max < min) return yield* Result.fail(`max is ${max} ms, below min, which is ${min} ms`)
        return (random: Random.Random) => round(min + (max - min) * random.nextDoubleUnsafe())
      }
      case "LogNormal": {
        const median = yield* toMillis("median", latency.median)
        const p99 = yield* toMillis("p99", latency.p99)
        if (!(median > 0)) return yield* Result.fail("median must be above 0")
        if (p99 < median) return yield* Result.fail(`p99 is ${p99} ms, below the median, which is ${median} ms`)
        const sigma = ln(p99 / median) / normalP99
        return (random: Random.Random) => round(median * exp(sigma * normal(random)))
      }
      case "Exponential": {
        const min = yield* toMillis("min", latency.min)
        const mean = yield* toMillis("mean", latency.mean)
        if (mean < min) return yield* Result.fail(`mean is ${mean} ms, below min, which is ${min} ms`)
        return (random: Random.Random) => round(min - (mean - min) * ln(1 - random.nextDoubleUnsafe()))
      }
      default:
        return yield* Result.fail(`unknown distribution ${String((latency as { readonly _tag: unknown })._tag)}`)
    }
  })

/** Converts a latency to JSON. Durations become milliseconds. Throws a `RangeError` for an unknown field. */
export const encode = (input: Input): Encoded => {
  const problem = describeUnknownField(input)
  if (problem !== undefined) throw new RangeError(`latency, ${problem}`)
  if (!isLatency(input)) return millis(input as Duration.Input)
  switch (input._tag) {
    case "Constant":
      return millis(input.duration)
    case "Uniform":
      return { _tag: "Uniform", min: millis(input.min), max: millis(input.max) }
    case "LogNormal":
      return { _tag: "LogNormal", median: millis(input.median), p99: millis(input.p99) }
    case "Exponential":
      return { _tag: "Exponential", mean: millis(input.mean), min: millis(input.min) }
  }
}

/** 99th percentile of the standard normal distribution. */
const normalP99 = 2.3263478740408408

const isLatency = (input: Input): input is Latency => Predicate.hasProperty(input, "_tag")

const fieldNames: { readonly [Distribution in Latency as Distribution["_tag"]]: OptionNames<Distribution> } = {
  Constant: { _tag: true, duration: true },
  Uniform: { _tag: true, min: true, max: true },
  LogNormal: { _tag: true, median: true, p99: true },
  Exponential: { _tag: true, mean: true, min: true }
}

/** Describes a field that a distribution does not have. */
const describeUnknownField = (input: Input): string | undefined => {
  // The callers deal with an unknown distribution.
  if (!isLatency(input) || !Object.hasOwn(fieldNames, input._tag)) return undefined
  const unknown = findUnknownOption(input, fieldNames[input._tag])
  return unknown === undefined ? undefined : `option ${unknown.option}: ${unknown.problem}`
}

const toMillis = (name: string, input: Duration.Input): Result.Result<number, string> => {
  const duration = Durations.read(input)
  if (Result.isFailure(duration)) return Result.fail(`${name}: ${duration.failure}`)
  const millis = Duration.toMillis(duration.success)
  return Number.isFinite(millis) && millis >= 0
    ? Result.succeed(millis)
    : Result.fail(`${name}: expected a finite duration of 0 or more, received ${String(input)}`)
}

const round = (millis: number): number => Math.round(Math.min(millis, maxMillis) * 1000) / 1000

/** Draws from the standard normal distribution by Marsaglia's polar method. */
const normal = (random: Random.Random): number => {
  while (true) {
    const x = 2 * random.nextDoubleUnsafe() - 1
    const y = 2 * random.nextDoubleUnsafe() - 1
    const square = x * x + y * y
    if (square > 0 && square < 1) return x * Math.sqrt((-2 * ln(square)) / square)
  }
}
