/// <reference lib="esnext.temporal" />
import { assert, it } from "@effect/vitest"
import * as DateTime from "effect/DateTime"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { decode, requiredDuration } from "../../../src/internal/options/optionSchema.ts"

const Options = Schema.Struct({ delay: requiredDuration({ minimum: -Infinity, maximum: Infinity }) })
const day = 86_400_000

it.effect.each<{ input: unknown; millis: number }>([
  { input: Temporal.Duration.from({ days: 30 }), millis: 30 * day },
  { input: Temporal.Duration.from("-P1WT1.5S"), millis: -7 * day - 1500 },
  { input: Temporal.Duration.from("PT0S"), millis: 0 },
  { input: { months: 0, days: 1, hours: undefined }, millis: day },
  { input: { seconds: 0 }, millis: 0 },
  { input: { days: Infinity }, millis: Infinity },
  { input: Duration.days(2), millis: 2 * day },
  { input: "1.5 seconds", millis: 1500 },
  { input: [1, 500_000], millis: 1000.5 },
  { input: 2_000_000n, millis: 2 },
  { input: -5, millis: -5 },
  { input: Infinity, millis: Infinity }
])(
  "reads an exact duration of $millis ms (%#)",
  ({ input, millis }) =>
    Effect.map(decode(Options, { delay: input as never }), ({ delay }) => assert.strictEqual(delay, millis))
)

it.effect.each<{ input: unknown; cause: string }>([
  { input: Temporal.Duration.from({ months: 1 }), cause: "no fixed length" },
  { input: Temporal.Duration.from("P1M15D"), cause: "no fixed length" },
  { input: Temporal.Duration.from("-P1Y"), cause: "no fixed length" },
  { input: { months: 1, days: 1 }, cause: "no fixed length" },
  { input: { day: 30, hours: 1 }, cause: `the unit "day"` },
  { input: { day: NaN, hours: 1 }, cause: `the unit "day"` },
  { input: {}, cause: "none of the units" },
  { input: { days: undefined }, cause: "none of the units" },
  { input: DateTime.toDate(DateTime.makeUnsafe(5)), cause: "none of the units" },
  { input: Temporal.Instant.fromEpochMilliseconds(5), cause: "none of the units" },
  { input: Temporal.PlainTime.from("01:30"), cause: "none of the units" },
  { input: Temporal.PlainDate.from("2030-01-31"), cause: "none of the units" },
  { input: Promise.resolve(5), cause: "none of the units" },
  { input: NaN, cause: "NaN is not" },
  { input: { days: NaN, hours: 1 }, cause: "not a number" },
  { input: { days: null }, cause: "not a number" },
  { input: { seconds: 1, milliseconds: "5" }, cause: "not a number" },
  { input: { days: Infinity, hours: -Infinity }, cause: "not a number" },
  { input: [NaN, 0], cause: "not a number" },
  { input: [1, NaN], cause: "not a number" },
  { input: "1 month", cause: `got "1 month"` },
  { input: null, cause: "got null" }
])(
  "refuses an inexact duration, and says: $cause (%#)",
  ({ cause, input }) =>
    Effect.map(Effect.flip(decode(Options, { delay: input as never })), ({ message }) => {
      assert.match(message, /^option delay: .*, expected a duration, such as "5 seconds"/)
      assert.include(message, cause)
    })
)
