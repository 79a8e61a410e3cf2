/** Runs a scheduled job at the holder of a lease. A new holder continues from the last recorded run. */
import * as Clock from "effect/Clock"
import * as Cron from "effect/Cron"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import { fail, GossipError, InvalidOption, LeaseLost } from "../../GossipError.ts"
import type { Lease } from "../../Lease.ts"
import { type LastRuns, nextRecord } from "../lease/lastRun.ts"

/** How far the last run may be ahead of the wall clock, in milliseconds. A later time comes from a wrong clock. */
const maxAhead = 60_000

/** The longest sleep in milliseconds. A timer does not notice when the wall clock is set. */
const maxSleep = 10_000

const parse = (input: Cron.Cron | string) =>
  Effect.try({
    try: () => {
      const cron = typeof input === "string" ? Cron.parseUnsafe(input, "UTC") : input
      // throws for a date that never comes, such as 30 February
      Cron.next(cron, 0)
      return cron
    },
    catch: (error) => new GossipError({ reason: new InvalidOption({ option: "cron", problem: String(error) }) })
  })

/** Returns the latest scheduled time that is not after `now`. */
const latestTime = (cron: Cron.Cron, now: number): number =>
  Cron.prev(cron, (Math.floor(now / 1000) + 1) * 1000).getTime()

export const make = (
  { holds, withLease }: Pick<Lease["Service"], "holds" | "withLease">,
  lastRuns: LastRuns
): Lease["Service"]["cron"] =>
  Effect.fnUntraced(function*(name, schedule, job) {
    // log the error too, because callers fork this effect
    const cron = yield* Effect.tapError(
      parse(schedule),
      ({ message }) => Effect.logError(`the job ${name} cannot run: ${message}`)
    )
    const startedAt = yield* Clock.currentTimeMillis

    const run = (time: number, token: number) =>
      Effect.suspend(() => typeof job === "function" ? job({ scheduledAt: DateTime.makeUnsafe(time), token }) : job)
        .pipe(
          Effect.catchCause((cause) => Effect.logError(`a run of the job ${name} has failed`, cause))
        )

    const lead = Effect.fnUntraced(function*({ token }: { readonly token: number }) {
      let last = (yield* lastRuns.exchange(name)) ?? nextRecord(undefined, startedAt)
      const record = (time: number) =>
        Effect.suspend(() => {
          last = nextRecord(last, time)
          lastRuns.record(name, last)
          return lastRuns.exchange(name)
        })
      // the last holder may have reached only a minority of the voters, and a new job has no record yet
      yield* record(last.time)
      while (true) {
        const now = yield* Clock.currentTimeMillis
        if (last.time > now + maxAhead) {
          yield* Effect.logWarning(
            `the job ${name} last ran ${last.time - now} ms in the future. Synchronize the clocks`
          )
          yield* record(now)
        }
        const due = Cron.next(cron, last.time).getTime()
        if (now < due) {
          yield* Effect.sleep(Math.min(Math.ceil(due - now), maxSleep))
          continue
        }
        // after a pause, this fiber can wake before the one that watches the lease
        if (!holds(name)) return yield* fail(new LeaseLost({ lease: name }))
        const time = Math.max(due, latestTime(cron, now))
        yield* Effect.andThen(run(time, token), record(time))
      }
    })

    const compete = Effect.retry(withLease(name, lead), { while: ({ reason }) => reason._tag === "LeaseLost" })
    return yield* Effect.raceFirst(compete, lastRuns.preserve(name))
  })
