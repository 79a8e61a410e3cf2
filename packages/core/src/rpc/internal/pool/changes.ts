/** Wakes the calls that wait for a member of a pool. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { Readiness } from "../../../lifecycle/Readiness.ts"
import { type Member, Membership } from "../../../membership/Membership.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { clientClosed } from "../client/callErrors.ts"

export interface Changes {
  /** Returns an effect that waits until the members differ from those of now, or until there is an `endCause`. */
  readonly next: () => Effect.Effect<void>
  /** Says why no member can come any more, once the client has closed or the node has ended. */
  readonly endCause: () => string | undefined
}

export const make = Effect.fnUntraced(function*(
  members: () => ReadonlyArray<Member>
): Effect.fn.Return<Changes, never, LocalNode | Membership | Scope.Scope> {
  /** Defined while a call may be waiting. */
  let awaited: { readonly members: ReadonlyArray<Member>; readonly changed: Deferred.Deferred<void> } | undefined
  let endCause: string | undefined

  const wake = (): void => {
    const changed = awaited?.changed
    awaited = undefined
    if (changed !== undefined) Deferred.doneUnsafe(changed, Effect.void)
  }
  const wakeIfChanged = (): void => {
    if (awaited === undefined) return
    const [before, now] = [awaited.members, members()]
    if (before.length !== now.length || before.some((member, index) => member !== now[index])) wake()
  }
  const end = (cause: string): Effect.Effect<void> =>
    Effect.sync(() => {
      endCause ??= cause
      wake()
    })

  const membership = yield* Membership
  yield* Effect.forkScoped(Effect.ignore(Stream.runForEachArray(membership.changes, () => Effect.sync(wakeIfChanged))))
  yield* Effect.forkScoped(Effect.catch((yield* LocalNode).failure, ({ message }) => end(message)))
  yield* Effect.addFinalizer(() => end(clientClosed.problem))
  // This node's own place in the list follows its readiness.
  const readiness = yield* Effect.serviceOption(Readiness)
  if (Option.isSome(readiness)) yield* readiness.value.observe(wakeIfChanged)

  return {
    next: () => {
      wakeIfChanged()
      awaited ??= { members: members(), changed: Deferred.makeUnsafe() }
      // Yield, so that application code never runs inside the call that has changed the members.
      return Effect.andThen(Deferred.await(awaited.changed), Effect.yieldNow)
    },
    endCause: () => endCause
  }
})
