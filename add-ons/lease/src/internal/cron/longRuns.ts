/**
 * Warns about a run that lasts for a whole period of its schedule. The runs of a job never overlap, so such a run delays
 * the next one. A run that hangs stops the job in the whole cluster, because its node keeps the lease.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"

/** The shortest time between two warnings about one job, in milliseconds. */
const minInterval = 600_000

/** Runs an attempt, and warns if it lasts for at least `period` milliseconds. */
export type WatchRun = <A, E, R>(period: number, attempt: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R>

/** Returns the function that watches the runs of one job. `node` and `name` appear only in the log. */
export const makeWatch = Effect.fnUntraced(function*(node: string, name: string): Effect.fn.Return<WatchRun> {
  const clock = yield* Clock.Clock
  let warnedAt = -Infinity

  const warnIfLong = (period: number, startedAt: number) =>
    Effect.suspend(() => {
      const now = monotonicMillis(clock)
      const duration = now - startedAt
      if (duration < period || now < warnedAt + minInterval) return Effect.void
      warnedAt = now
      const text =
        `a run of the job ${name} has lasted for ${Math.round(duration / 1000)} s, although the job is due every `
        + `${period / 1000} s. The next run waits for it. If the job can hang, give it a timeout`
      return Effect.annotateLogs(Effect.logWarning(text), { node })
    })

  /** Sleeps until the next warning is due, which needs both a whole period of this run and `minInterval` since the last warning. */
  const sleepUntilDue = (period: number, startedAt: number) =>
    Effect.suspend(() => {
      const due = Math.max(startedAt + period, warnedAt + minInterval)
      return Effect.sleep(Math.max(1, Math.ceil(due - monotonicMillis(clock))))
    })

  return (period, attempt) =>
    Effect.suspend(() => {
      const startedAt = monotonicMillis(clock)
      const check = warnIfLong(period, startedAt)
      const watch = Effect.forever(Effect.andThen(sleepUntilDue(period, startedAt), check))
      return Effect.acquireUseRelease(
        Effect.forkChild(watch),
        () => attempt,
        // Check once more at the end, because no timer fires while a run blocks the event loop.
        (watcher) => Effect.andThen(Fiber.interrupt(watcher), check)
      )
    })
})
