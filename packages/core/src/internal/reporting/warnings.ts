/** Logs warnings with a rate limit. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { RecentMap } from "../collections/recentMap.ts"
import { monotonicMillis } from "../time/monotonicTime.ts"

/** Milliseconds between two warnings about the same subject. */
const interval = 60_000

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
    const warnedAt = new RecentMap<string, number>(maxSubjects)
    return (subject: string, text: string): void => {
      const now = monotonicMillis(clock)
      if (now < (warnedAt.get(subject) ?? -Infinity) + interval) return
      warnedAt.set(subject, now)
      fork(Effect.annotateLogs(log(text), annotations))
    }
  }
)
