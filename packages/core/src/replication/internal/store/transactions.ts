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
import * as Option from "effect/Option"
import * as Scope from "effect/Scope"
import { activeTransactionConnection, type TransactionConnection } from "effect/sql/SqlClient"
import { type AsOwner, transactionsIn } from "../../../internal/application/ownServices.ts"
import { fail, type ReplicationError, StoreFailed } from "../../errors.ts"
import type { Store } from "../../ReplicaStore.ts"

/** The milliseconds for which a caller in a transaction waits for the store. */
const maxWait = 10_000

const blocked = (collection: string, operation: StoreFailed["operation"], advice: string): StoreFailed => {
  const problem = `it has not answered within ${maxWait / 1000} s, and a SQL transaction that waits for it may hold ` +
    `the connection that it needs. ${advice}`
  return new StoreFailed({ collection, operation, cause: new Error(problem) })
}

/** The end of a savepoint says nothing about the transaction around it. */
const mayBeOpen = (transaction: TransactionConnection.Service): Effect.Effect<boolean> => {
  const [, depth] = transaction
  return depth > 0 ? Effect.succeed(true) : Effect.isSuccess(activeTransactionConnection(transaction))
}

/**
 * Runs an effect that waits for the store. If the store may in turn wait for a transaction of the caller, then `onBlocked` runs
 * beside it after each `interval`, for as long as that transaction is open. A result of `onBlocked` ends the wait.
 */
const watchForDeadlock = <A, E, R, E2>(
  store: Store,
  effect: Effect.Effect<A, E, R>,
  interval: number,
  onBlocked: Effect.Effect<Option.Option<A>, E2>
): Effect.Effect<A, E | E2, R> => {
  if (store.mayShareConnection !== true) return effect
  return Effect.withFiber(({ context }) => {
    const transactions = transactionsIn(context)
    if (transactions.length === 0) return effect
    const watch = Effect.gen(function*() {
      while (true) {
        yield* Effect.sleep(interval)
        const open = yield* Effect.filter(transactions, mayBeOpen)
        const result = open.length > 0 ? yield* onBlocked : Option.none()
        if (Option.isSome(result)) return result.value
      }
    })
    return Effect.raceFirst(effect, watch)
  })
}

/** Runs the opening of a collection's store, and later its finalizers, with the services of the node. */
export const openAsNode = Effect.fnUntraced(function*<A, E>(
  asNode: AsOwner,
  store: Store,
  collection: string,
  opening: Effect.Effect<A, E, Scope.Scope>
): Effect.fn.Return<A, E | ReplicationError<StoreFailed>, Scope.Scope> {
  const scope = yield* Scope.make()
  yield* Scope.addFinalizerExit(yield* Effect.scope, (exit: Exit.Exit<unknown, unknown>) => {
    // If the caller stops waiting, the store finishes closing when the transaction has ended.
    const close = Effect.flatMap(
      Effect.forkDetach(asNode(Scope.close(scope, exit)), { startImmediately: true, uninterruptible: true }),
      Fiber.join
    )
    return watchForDeadlock(store, close, maxWait, Effect.succeedSome(undefined))
  })
  const refuse = Effect.suspend(() =>
    fail(blocked(collection, "open", "Open the map or CRDT before the transaction begins"))
  )
  return yield* watchForDeadlock(store, Scope.provide(asNode(opening), scope), maxWait, refuse)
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
 * one of them. So each error means what it always does: the write is in memory, and the node keeps trying to store it.
 */
export const limitWrite = <A, E, R>(
  store: Store,
  collection: string,
  runningCommit: () => RunningCommit | undefined,
  write: Effect.Effect<A, E, R>
): Effect.Effect<A, E, R> => {
  if (store.mayShareConnection !== true) return write
  const failIfLate = Effect.suspend(() => {
    const commit = runningCommit()
    if (commit === undefined || commit.age() < maxWait) return Effect.succeedNone
    const advice =
      "The write has happened in memory, and is stored after the transaction if the map or CRDT stays open. " +
      "Write outside of transactions"
    return Effect.as(commit.failWrites(blocked(collection, "commit", advice)), Option.none())
  })
  return watchForDeadlock(store, write, maxWait / 10, failIfLate)
}
