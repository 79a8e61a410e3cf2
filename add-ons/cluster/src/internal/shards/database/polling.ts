/** Repeats a query in the background. */
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Latch from "effect/Latch"
import { makeWarnOnFailure } from "../../warnOnFailure.ts"

/** Minimum time between two runs, in milliseconds. */
const minPause = 100

/** Maximum time until a failed run is repeated, in milliseconds. */
const retryPause = 1000

/** Runs `query` every `interval` milliseconds until the scope closes. Returns an effect that requests an early run. */
export const poll = Effect.fnUntraced(function*<E>(query: Effect.Effect<void, E>, interval: number) {
  const earlyRun = yield* Latch.make()
  const warnOnFailure = makeWarnOnFailure("a query of the runner storage has failed. Check the database")
  yield* Effect.gen(function*() {
    yield* earlyRun.close
    const exit = yield* Effect.exit(warnOnFailure(query))
    const pause = Exit.isSuccess(exit) ? interval : Math.min(interval, retryPause)
    yield* Effect.sleep(minPause)
    yield* Effect.timeoutOption(earlyRun.await, pause - minPause)
  }).pipe(Effect.forever, Effect.forkScoped)
  return { runSoon: Effect.asVoid(earlyRun.open) }
})
