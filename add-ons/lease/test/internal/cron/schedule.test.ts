import { assert, it } from "@effect/vitest"
import * as Cron from "effect/Cron"
import * as Result from "effect/Result"
import { type Parsed, parseSchedule } from "../../../src/internal/cron/schedule.ts"

const problemOf = (parsed: Parsed): string => Result.isFailure(parsed) ? parsed.failure : "accepted"

it.each([
  ["@yearly", "2031-01-01T00:00:00.000Z"],
  ["@annually", "2031-01-01T00:00:00.000Z"],
  ["@monthly", "2030-02-01T00:00:00.000Z"],
  ["@weekly", "2030-01-06T00:00:00.000Z"],
  [" @Daily\n", "2030-01-02T00:00:00.000Z"],
  ["@MIDNIGHT", "2030-01-02T00:00:00.000Z"],
  ["@hourly", "2030-01-01T01:00:00.000Z"]
])("%j is next due at %s", (nickname, expected) => {
  const cron = Result.getOrThrow(parseSchedule(nickname))
  assert.strictEqual(Cron.next(cron, "2030-01-01T00:00Z").toISOString(), expected)
})

it.each([
  ["@reboot", "names no time"],
  ["@every 5m", "is none of @yearly"],
  ["", "has 0"],
  ["0 3 * *", "has 4"],
  ["60 * * * * *", "field second is \"60\""],
  ["60 * * * *", "field minute"],
  ["0 24 * * *", "field hour"],
  ["0 0 L * *", "field day of month"],
  ["0 0 1 13 *", "field month"],
  ["0 0 * * MON#2", "field day of week"],
  ["0 0 * * * UTC", "option `timeZone`"],
  ["0 0 0 * * * Europe/Berlin", "option `timeZone`"],
  ["@daily +05:30", "option `timeZone`"],
  ["CRON_TZ=Asia/Tokyo 0 0 * * *", "option `timeZone`"],
  ["0 0 30 2 *", "day of month and month"]
])("refuses %j, and says why", (schedule, cause) => assert.include(problemOf(parseSchedule(schedule)), cause))

it.each(["BST", "bst", "IST", "CST", "EST", "MST", "PST"])("refuses the abbreviation %s, also in a `Cron`", (zone) => {
  assert.include(problemOf(parseSchedule("0 3 * * *", zone)), "IANA name")
  assert.include(problemOf(parseSchedule(Cron.parseUnsafe("0 3 * * *", zone))), "IANA name")
})

it.each(["CEST", "Europe/Atlantis"])("refuses the unknown time zone %s", (zone) => {
  assert.include(problemOf(parseSchedule("0 3 * * *", zone)), `"${zone}" is unknown`)
})

it.each(["UTC", "utc", "GMT", "+05:30", "CET", "Japan", "EST5EDT", "Etc/GMT+5", "Asia/Dhaka", "America/Panama"])(
  "accepts the time zone %s",
  (zone) => assert.strictEqual(problemOf(parseSchedule("0 3 * * *", zone)), "accepted")
)
