/**
 * Keeps a store out of the SQL transaction of the code that opens, writes or closes its collection. Acknowledged writes
 * would otherwise be gone after a rollback.
 *
 * A store in the same database then needs a connection of its own. With SQLite, or with a full pool, it waits for the
 * transaction, which waits for the store. So a caller in a transaction waits only for a limited time, if the store is one
 * over a `KeyValueStore`.
 */
import * as Effect from "effect/Effect"
import type * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Scope from "effect/Scope"
import { type AsOwner, hasTransaction } from "../../../internal/application/ownServices.ts"
import { fail, type ReplicationError, StoreFailed } from "../../errors.ts"
import type { Store } from "../../ReplicaStore.ts"

/** The milliseconds for which a caller in a transaction waits for the store. */
const maxWait = 10_000

const blocked = (collection: string, operation: StoreFailed["operation"], advice: string): StoreFailed => {
  const problem = `it has not answered within ${maxWait / 1000} s, and a SQL transaction that waits for it may hold ` +
    `the connection that it needs. ${advice}`
  return new StoreFailed({ collection, operation, cause: new Error(problem) })
}

/** Runs `limited` instead of `effect` if the store may wait for a transaction of the caller. */
const ifMayDeadlock = <A, E, R, E2>(
  store: Store,
  effect: Effect.Effect<A, E, R>,
  limited: () => Effect.Effect<A, E2, R>
): Effect.Effect<A, E | E2, R> =>
  store.mayShareConnection === true
    ? Effect.withFiber<A, E | E2, R>(({ context }) => hasTransaction(context) ? limited() : effect)
    : effect

/** Runs the opening of a collection's store, and later its finalizers, with the services of the node. */
export const openAsNode = Effect.fnUntraced(function*<A, E>(
  asNode: AsOwner,
  store: Store,
  collection: string,
  opening: Effect.Effect<A, E, Scope.Scope>
): Effect.fn.Return<A, E | ReplicationError<StoreFailed>, Scope.Scope> {
  const scope = yield* Scope.make()
  yield* Scope.addFinalizerExit(yield* Effect.scope, (exit: Exit.Exit<unknown, unknown>) => {
    const close = asNode(Scope.close(scope, exit))
    // After the limit, the store finishes closing when the transaction has ended.
    return ifMayDeadlock(
      store,
      close,
      () =>
        Effect.flatMap(
          Effect.forkDetach(close),
          (fiber) => Effect.asVoid(Effect.timeoutOption(Fiber.join(fiber), maxWait))
        )
    )
  })
  const open = Scope.provide(asNode(opening), scope)
  const orElse = () => fail(blocked(collection, "open", "Open the map or CRDT before the transaction begins"))
  return yield* ifMayDeadlock(store, open, () => Effect.timeoutOrElse(open, { duration: maxWait, orElse }))
})

/** The commit on which a store works. */
export interface RunningCommit {
  /** Returns the milliseconds since it has begun. */
  readonly age: () => number
  /** Fails all writes that wait for the store, as after a failed attempt. The commit goes on. */
  readonly failWrites: (reason: StoreFailed) => Effect.Effect<void>
}

/**
 * Limits the wait of a write. It fails all waiting writes, and not only this one, which may wait for the key's lock behind
 * one of them. So each error means what it always does: the write is in memory, and will be stored later.
 */
export const limitWrite = <A, E, R>(
  store: Store,
  collection: string,
  runningCommit: () => RunningCommit | undefined,
  write: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> =>
  ifMayDeadlock(store, write, () => {
    const check = Effect.suspend(() => {
      const commit = runningCommit()
      if (commit === undefined || commit.age() < maxWait) return Effect.void
      const advice = "The write has happened, and will be stored after the transaction. Write outside of transactions"
      return commit.failWrites(blocked(collection, "commit", advice))
    })
    return Effect.raceFirst(write, Effect.forever(Effect.delay(check, maxWait / 10)))
  })
