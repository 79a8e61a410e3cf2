/** Provides `Readiness`, with the condition that the node has joined. */
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Stream from "effect/Stream"
import { Membership } from "../../Membership.ts"
import * as Readiness from "../../Readiness.ts"

export const layer = (joinTimeout: number) =>
  Layer.effect(
    Readiness.Readiness,
    Effect.gen(function*() {
      const membership = yield* Membership
      const readiness = yield* Readiness.make(membership.failure)
      const joined = yield* readiness.add("joined", "no seed has answered yet")
      let isLate = false
      const update = Effect.gen(function*() {
        if ((yield* membership.self).status === "Left") yield* joined.missing("this node has left the cluster")
        else if (isLate || (yield* membership.hasJoined)) yield* joined.met
      })
      yield* update
      yield* Effect.forkScoped(Effect.ignore(Stream.runForEach(membership.changes, () => update)))
      yield* Effect.sync(() => (isLate = true)).pipe(
        Effect.andThen(update),
        Effect.delay(joinTimeout),
        Effect.forkScoped
      )
      return readiness
    })
  )
