import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"

/**
 * Starts a background fiber, which lasts until the scope closes. Returns a function that asks this fiber to run `work`.
 * Several calls before the next run begins cause only one run.
 */
export const makeWorker = Effect.fnUntraced(function*(work: Effect.Effect<unknown>) {
  const isDue = yield* Latch.make()
  yield* isDue.await.pipe(Effect.andThen(isDue.close), Effect.andThen(work), Effect.forever, Effect.forkScoped)
  return (): void => {
    isDue.openUnsafe()
  }
})
