/** Gives an add-on the operations for marks, which are no public part of `Replication`. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type * as Scope from "effect/Scope"
import { Replication } from "../../Replication.ts"
import type { AwaitMarks, WriteObserver } from "./writeMark.ts"

export const findAwaitMarks: Effect.Effect<Option.Option<AwaitMarks>> = Effect.map(
  Effect.serviceOption(Replication),
  Option.map(({ manager }) => manager.awaitMarks)
)

export const observeWrites: (find: () => WriteObserver | undefined) => Effect.Effect<void, never, Scope.Scope> = Effect
  .fnUntraced(
    function*(find) {
      const replication = yield* Effect.serviceOption(Replication)
      if (Option.isNone(replication)) return
      const { observerFinders } = replication.value.manager
      observerFinders.add(find)
      yield* Effect.addFinalizer(() => Effect.sync(() => observerFinders.delete(find)))
    }
  )
