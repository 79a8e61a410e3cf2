import { Effect, Exit, Scope } from "effect"
import { afterAll, beforeAll } from "vitest"

/** Runs one server for all tests of the current group. */
export const shareServer = <A, E>(start: Effect.Effect<A, E, Scope.Scope>): Effect.Effect<A> => {
  const scope = Scope.makeUnsafe()
  let server: A
  beforeAll(async () => {
    server = await Effect.runPromise(Scope.provide(start, scope))
  }, 180_000)
  afterAll(() => Effect.runPromise(Scope.close(scope, Exit.void)), 60_000)
  return Effect.sync(() => server)
}
