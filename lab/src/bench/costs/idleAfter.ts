/** The main effect of an idle process. It answers each order with the costs of the process so far. */
import * as Core from "@effect-gossip/core"
import { Effect, Schedule } from "effect"
import type { Usage } from "./idle.ts"

const report = () => {
  const { system, user } = process.cpuUsage()
  const usage: Usage = { at: performance.now(), cpu: (system + user) / 1000, memory: process.memoryUsage.rss() / 1e6 }
  process.send!(usage)
}

/** Waits for the other members, runs `start`, and then idles. */
export const idleAfter = Effect.fnUntraced(function*<E, R>(start: Effect.Effect<void, E, R>) {
  const { members } = yield* Core.Membership.Membership
  const size = Number(process.env["PROCESSES"])
  yield* Effect.repeat(members, { until: ({ length }) => length === size, schedule: Schedule.spaced(100) })
  yield* start
  process.on("message", report).on("disconnect", () => process.exit())
  return yield* Effect.never
}, Effect.scoped)
