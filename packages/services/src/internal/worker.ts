import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"

/** Returns a function that schedules `work` in a fiber of the scope. All calls before the next run share that run. */
export const makeWorker = Effect.fnUntraced(function*(work: Effect.Effect<unknown>) {
  const isDue = yield* Latch.make()
  yield* isDue.await.pipe(Effect.andThen(isDue.close), Effect.andThen(work), Effect.forever, Effect.forkScoped)
  return (): void => void isDue.openUnsafe()
})
