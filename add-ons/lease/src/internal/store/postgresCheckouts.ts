/**
 * Takes single connections from a PostgreSQL pool, and watches their statements for signs of a failover.
 * `postgresPool.ts` reacts to these signs.
 *
 * A `SqlClient` has no method that evicts a connection. But the driver closes a connection that returns to the pool
 * with an open transaction. So this module evicts a connection by sending `BEGIN`, and then releasing it.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Predicate from "effect/Predicate"
import * as Scope from "effect/Scope"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import { ConnectionError, SqlError } from "effect/sql/SqlError"

/**
 * One use of a connection, from taking it out of the pool until releasing it. `since` is the start of this use, in
 * milliseconds on the monotonic clock.
 */
interface Checkout {
  readonly since: number
  /** The server of the connection, if it is known. */
  server?: string
  /**
   * - `Usable`: the connection returns to the pool after this use.
   * - `Invalidated`: the connection still runs statements, but is evicted after this use.
   * - `Lost`: the connection leads to a former server. It refuses further statements, and is also evicted.
   */
  state: "Usable" | "Invalidated" | "Lost"
}

export interface CheckedOut {
  readonly connection: Connection
  readonly checkout: Checkout
}

/** A statement that was sent, and has no answer yet. `abort` makes it fail with a `ConnectionError`. */
interface Pending {
  readonly checkout: Checkout
  readonly sentAt: number
  readonly abort: () => void
}

/** How long the driver gets to cancel a statement before its connection closes, in milliseconds. */
const cancelTimeout = 250

/** The error code with which a read-only server refuses a write. */
const readOnlyTransaction = "25006"

const isReadOnly = ({ reason: { cause } }: SqlError) =>
  Predicate.hasProperty(cause, "code") && cause.code === readOnlyTransaction

const message = "the connection leads to a former database server"
const failAsLost = Effect.fail(new SqlError({ reason: new ConnectionError({ cause: new Error(message), message }) }))

/** Marks a connection for eviction at the end of its current use. */
export const invalidate = (checkout: Checkout) => {
  if (checkout.state === "Usable") checkout.state = "Invalidated"
}

interface Options {
  readonly now: () => number
  /** The timeout for a trivial statement, in milliseconds. */
  readonly probeTimeout: number
  /** Asks `postgresPool.ts` to check which server each idle connection leads to. */
  readonly requestInspection: () => void
}

/**
 * Returns `checkOut`, which takes a connection from the pool, and `overdue`, which lists the statements that have had no
 * answer for `probeTimeout`. Calls `requestInspection` after each error that may come from a failover.
 */
export const watchConnections = (sql: SqlClient, { now, probeTimeout, requestInspection }: Options) => {
  const checkouts = new WeakMap<Connection, Checkout>()
  const pending = new Set<Pending>()
  let lastEvictionAt: number | undefined

  const noteFailure = (checkout: Checkout, error: SqlError) => {
    if (error.reason._tag === "ConnectionError") requestInspection()
    // After a read-only error, evict the connection, but at most one per `probeTimeout`. A database can be read-only
    // for hours, and each statement would otherwise open a new connection.
    const hasJustEvicted = lastEvictionAt !== undefined && now() - lastEvictionAt < probeTimeout
    if (!isReadOnly(error) || hasJustEvicted) return
    lastEvictionAt = now()
    requestInspection()
    invalidate(checkout)
  }

  /**
   * Runs a statement, and tracks it in `pending` until it ends. The statement runs in a separate fiber, so that an
   * interrupted caller does not have to wait. The driver can take 5 s to cancel a statement.
   */
  const watch = <A>(checkout: Checkout, statement: Effect.Effect<A, SqlError>) =>
    Effect.uninterruptibleMask(Effect.fnUntraced(function*(restore) {
      if (checkout.state === "Lost") return yield* failAsLost
      const result = Deferred.makeUnsafe<A, SqlError>()
      const abort = () => {
        Deferred.doneUnsafe(result, failAsLost)
      }
      const entry = { checkout, sentAt: now(), abort }
      pending.add(entry)
      const fiber = yield* statement.pipe(
        Effect.tapError((error) => Effect.sync(() => noteFailure(checkout, error))),
        Effect.forkDetach({ startImmediately: true })
      )
      fiber.addObserver((exit) => {
        pending.delete(entry)
        Deferred.doneUnsafe(result, exit)
      })
      return yield* Effect.onInterrupt(restore(Deferred.await(result)), () =>
        Effect.sync(() => {
          invalidate(checkout)
          fiber.interruptUnsafe()
        }))
    }))

  /**
   * Sends `BEGIN`, so that the driver closes the connection when it is released. If the server answers, the connection
   * has an open transaction. If not, it has an unfinished statement. The driver closes it in both cases.
   */
  const prepareEviction = Effect.fnUntraced(function*(connection: Connection) {
    const begin = yield* Effect.forkDetach(connection.executeValuesUnprepared("BEGIN", []), { startImmediately: true })
    const answer = yield* Effect.timeoutOption(Fiber.await(begin), cancelTimeout)
    if (answer._tag === "None") requestInspection()
  })

  /** Takes a connection from the pool, and watches its statements. Closing the scope releases or evicts it. */
  const checkOut = Effect.gen(function*() {
    const reservation = Scope.makeUnsafe()
    const release = Scope.close(reservation, Exit.void)
    // Add the finalizer before the wait for a connection, so that an interruption cannot leak one. The finalizer is
    // replaced below, when there is a connection that may need an eviction.
    let finalizer = release
    yield* Effect.addFinalizer(() => finalizer)
    const connection = yield* Scope.provide(sql.reserve, reservation)
    const checkout: Checkout = { since: now(), state: "Usable" }
    // Evict the connection in a separate fiber, so that an interrupted caller does not have to wait for
    // `prepareEviction`. That wait cannot be skipped: if the connection closed at once, the server would never get the
    // request to cancel the interrupted statement.
    const evict = Effect.flatMap(
      Effect.forkDetach(Effect.ensuring(prepareEviction(connection), release), { startImmediately: true }),
      (fiber) => Effect.interruptible(Fiber.join(fiber))
    )
    finalizer = Effect.suspend(() => checkout.state === "Usable" ? release : evict)
    const watched: Connection = {
      execute: (...args) => watch(checkout, connection.execute(...args)),
      executeRaw: (...args) => watch(checkout, connection.executeRaw(...args)),
      executeValues: (...args) => watch(checkout, connection.executeValues(...args)),
      executeValuesUnprepared: (...args) => watch(checkout, connection.executeValuesUnprepared(...args)),
      executeUnprepared: (...args) => watch(checkout, connection.executeUnprepared(...args)),
      executeStream: (...args) => connection.executeStream(...args)
    }
    checkouts.set(watched, checkout)
    return { connection: watched, checkout } satisfies CheckedOut
  })

  const overdue = () => [...pending].filter(({ sentAt }) => now() - sentAt > probeTimeout)

  const stateOf = (connection: Connection) => checkouts.get(connection)?.state

  return { checkOut, overdue, stateOf }
}
