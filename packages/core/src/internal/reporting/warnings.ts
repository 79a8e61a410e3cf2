/** Limits the rate of log lines that can repeat. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { RecentMap } from "../collections/recentMap.ts"
import { monotonicMillis } from "../time/monotonicTime.ts"
import { RateLimit } from "../time/rateLimit.ts"

const minute = 60_000

/** Maximum number of subjects whose last warning is remembered. */
const maxSubjects = 256

/**
 * Returns a function that logs warnings, at most one per minute for each subject. To log at another level, pass a
 * function such as `Effect.logInfo` as `log`.
 */
export const makeWarn = Effect.fnUntraced(
  function*(annotations: Record<string, unknown>, log: (text: string) => Effect.Effect<void> = Effect.logWarning) {
    const clock = yield* Clock.Clock
    const fork = Effect.runForkWith(yield* Effect.context<never>())
    // A full `RateLimit` refuses further keys, so a flood of subjects would hide all other warnings.
    const warnedAt = new RecentMap<string, number>(maxSubjects)
    return (subject: string, text: string): void => {
      const now = monotonicMillis(clock)
      if (now < (warnedAt.get(subject) ?? -Infinity) + minute) return
      warnedAt.set(subject, now)
      fork(Effect.annotateLogs(log(text), annotations))
    }
  }
)

/**
 * Returns a function that runs at most 10 logging effects per minute, so that one failure does not hide a different one.
 * It skips the others. The next line that is logged has the annotation `skippedLines`, which says how many were skipped.
 */
export const makeLogLimit = (): (log: Effect.Effect<void>) => Effect.Effect<void> => {
  const limit = new RateLimit({ limit: 10, period: minute, maxKeys: 1 })
  let skipped = 0
  return (log) =>
    Clock.clockWith((clock) => {
      if (!limit.take("lines", 1, monotonicMillis(clock))) {
        skipped++
        return Effect.void
      }
      const skippedLines = skipped
      skipped = 0
      return skippedLines === 0 ? log : Effect.annotateLogs(log, { skippedLines })
    })
}
