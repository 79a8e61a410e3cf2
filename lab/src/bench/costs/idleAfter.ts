/** The main effect of an idle process. It answers each order with the costs of the process so far. */
import * as Core from "@effect-gossip/core"
import { Effect, Schedule } from "effect"
import { readUsage } from "../../shared/usage.ts"

/** Waits for the other members, runs `start`, and then idles. */
export const idleAfter = Effect.fnUntraced(function*<E, R>(start: Effect.Effect<void, E, R>) {
  const { members } = yield* Core.Membership.Membership
  const size = Number(process.env["PROCESSES"])
  yield* Effect.repeat(members, { until: ({ length }) => length === size, schedule: Schedule.spaced(100) })
  yield* start
  process.on("message", () => process.send!(readUsage())).on("disconnect", () => process.exit())
  return yield* Effect.never
}, Effect.scoped)
