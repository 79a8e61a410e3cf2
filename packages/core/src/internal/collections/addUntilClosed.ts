import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"

/** Keeps an element in a set until the scope closes. */
export const addUntilClosed = <A>(set: Set<A>, element: A): Effect.Effect<void, never, Scope.Scope> =>
  Effect.acquireRelease(
    Effect.sync(() => {
      set.add(element)
    }),
    () => Effect.sync(() => set.delete(element))
  )
