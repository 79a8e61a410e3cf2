/** Keeps one stream to each entity open, and never opens it again. Each stream has one element per second. */
import { Effect, Stream } from "effect"
import { entities } from "./callers.ts"
import { Account } from "./setups.ts"

/** How long a stream may take for its next element, in milliseconds. */
const elementTimeout = 3000

export const start = Effect.gen(function*() {
  const account = yield* Account.client
  const latest = new Map<number, { readonly runner: string; readonly receivedAt: number }>()

  const follow = (index: number) =>
    account(`e${index}`).Watch().pipe(
      Stream.runForEach(({ runner }) =>
        Effect.sync(() => latest.set(index, { runner, receivedAt: performance.now() }))
      ),
      Effect.catchCause((cause) => Effect.logError("a stream has failed", cause))
    )
  // the streams end together, because the end of each one takes half a second once its runner is gone
  yield* Effect.forkScoped(Effect.forEach(Array(entities).keys(), follow, { concurrency: "unbounded" }))

  return {
    /** Counts the streams that get no further element from one of these runners. */
    countLost: Effect.fnUntraced(function*(runners: ReadonlyArray<string>) {
      const since = performance.now()
      const lost = () =>
        entities -
        [...latest.values()].filter(({ receivedAt, runner }) => receivedAt > since && runners.includes(runner)).length
      while (lost() > 0 && performance.now() < since + elementTimeout) yield* Effect.sleep("100 millis")
      return lost()
    })
  }
})
