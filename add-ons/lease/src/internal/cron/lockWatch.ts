/**
 * Lets a job sleep between its runs, and wakes it when a lock of another process waits for its lease. One fiber watches
 * for all jobs of the node, so that an idle job needs no fast timer of its own.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"

/** Sleeps for `millis`, or until a lock wants the lease `name`. Only the holder of that lease may call it. */
export type SleepUntilWanted = (name: string, millis: number) => Effect.Effect<void>

/** `interval` is the time between two checks, in milliseconds. */
export const makeLockWatch = Effect.fnUntraced(function*(
  isWantedAsLock: (name: string) => boolean,
  interval: number
): Effect.fn.Return<SleepUntilWanted, never, Scope.Scope> {
  const sleepers = new Map<string, Latch.Latch>()
  const hasSleepers = Latch.makeUnsafe()

  const check = Effect.sync(() => {
    if (sleepers.size === 0) hasSleepers.closeUnsafe()
    for (const [name, wanted] of Array.from(sleepers)) {
      if (isWantedAsLock(name)) wanted.openUnsafe()
    }
  })
  yield* Effect.forkScoped(Effect.forever(hasSleepers.whenOpen(Effect.delay(check, interval))))

  return (name, millis) =>
    Effect.suspend(() => {
      const wanted = Latch.makeUnsafe()
      sleepers.set(name, wanted)
      return hasSleepers.open.pipe(
        Effect.andThen(Effect.timeoutOption(wanted.await, millis)),
        Effect.ensuring(Effect.sync(() => sleepers.delete(name))),
        Effect.asVoid
      )
    })
})
