/**
 * Takes connections from the application's PostgreSQL pool, and evicts those that a failover has made useless.
 *
 * The pool itself removes only broken connections. After a failover, it keeps connections that lead to a server that is
 * now read-only, and connections that never answer. This module finds them in two ways:
 *
 * - It watches each statement for a read-only error, a connection error or a long delay.
 * - After such a sign, it runs an inspection: it asks each idle connection which server it leads to.
 *
 * For example, server A stops answering, and its standby B becomes the primary. A statement to A gets no answer within
 * `probeTimeout`, so an inspection starts. It evicts the idle connections to A, and opens a new connection, which leads
 * to B. The module now knows that there was a failover, and aborts the statements that still wait for A.
 *
 * A `SqlClient` has no method that evicts a connection. But the driver closes a connection that returns to the pool
 * with an open transaction. So this module evicts a connection by sending `BEGIN`, and then releasing it.
 */
import * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Predicate from "effect/Predicate"
import * as Scope from "effect/Scope"
import type { SqlClient } from "effect/sql/SqlClient"
import type { Connection } from "effect/sql/SqlConnection"
import { ConnectionError, SqlError } from "effect/sql/SqlError"
import { monotonicMillis } from "../monotonicTime.ts"

interface Stats {
  readonly idle: number
  readonly used: number
  readonly min: number
  readonly max: number
}

/** The parts of `PgClient` that this module uses. */
type Client = SqlClient & {
  readonly poolStats?: Effect.Effect<Stats>
  readonly config?: { readonly maxConnections?: number | undefined }
}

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

/** A statement that was sent, and has no answer yet. `abort` makes it fail with a `ConnectionError`. */
interface Pending {
  readonly checkout: Checkout
  readonly sentAt: number
  readonly abort: () => void
}

/** How long the driver gets to cancel a statement before its connection closes, in milliseconds. */
const cancelTimeout = 250

/**
 * For this many milliseconds after a failover, connections to the former primary are refused, even if that server still
 * claims to accept writes.
 */
const failoverWindow = 30_000

/**
 * Asks a server for its start time, and whether it is read-only. The start time serves as the id of the server, so a
 * restarted server counts as a new one.
 */
const describeServer =
  "SELECT extract(epoch FROM pg_postmaster_start_time())::text, current_setting('transaction_read_only')"

const isReadOnly = ({ reason: { cause } }: SqlError) => Predicate.hasProperty(cause, "code") && cause.code === "25006"

const message = "the connection leads to a former database server"
const lost = Effect.fail(new SqlError({ reason: new ConnectionError({ cause: new Error(message), message }) }))

/** Returns the statistics of the pool. A driver without `poolStats`, such as PGlite, counts as one connection. */
export const statsOf = (sql: Client): Effect.Effect<Stats> =>
  sql.poolStats ?? Effect.succeed({ idle: 0, used: 1, min: 1, max: 1 })

/** Whether the client opens a new connection after one has closed. `PgClient.makeClient` does not. */
export const isPool = (sql: Client): Effect.Effect<boolean> =>
  Effect.map(statsOf(sql), ({ max, min }) => max > 1 || min === 0 || sql.config?.maxConnections === 1)

/**
 * Wraps the pool of a client. Until the scope closes, background fibers inspect the pool and abort the statements that
 * wait for a former server.
 *
 * @param probeTimeout the timeout for a trivial statement, in milliseconds
 */
export const make = Effect.fnUntraced(function*(sql: Client, probeTimeout: number) {
  const clock = yield* Clock.Clock
  const now = () => monotonicMillis(clock)
  const checkouts = new WeakMap<Connection, Checkout>()
  const pending = new Set<Pending>()
  // Start with an inspection, to learn which server is the primary.
  let needsInspection = true
  let readOnlyAt = -Infinity
  /** The last server that accepted writes. */
  let server: string | undefined
  let formerServer: string | undefined
  let changedAt = -Infinity
  /**
   * Whether a connection that is taken from the pool at `time` may lead to the former server. This holds for any time
   * before the last failover, and for the 30 s after it. The result is false if there was no failover.
   */
  const followsFailover = (time: number) => time < changedAt + failoverWindow

  const noteFailure = (checkout: Checkout, error: SqlError) => {
    if (error.reason._tag === "ConnectionError") needsInspection = true
    // After a read-only error, evict the connection, but at most one per `probeTimeout`. A database can be read-only
    // for hours, and each statement would otherwise open a new connection.
    if (!isReadOnly(error) || now() - readOnlyAt < probeTimeout) return
    readOnlyAt = now()
    needsInspection = true
    invalidate(checkout)
  }

  /**
   * Runs a statement, and tracks it in `pending` until it ends. The statement runs in a separate fiber, so that an
   * interrupted caller does not have to wait. The driver can take 5 s to cancel a statement.
   */
  const watch = <A>(checkout: Checkout, statement: Effect.Effect<A, SqlError>) =>
    Effect.uninterruptibleMask(Effect.fnUntraced(function*(restore) {
      if (checkout.state === "Lost") return yield* lost
      const result = Deferred.makeUnsafe<A, SqlError>()
      const abort = () => {
        Deferred.doneUnsafe(result, lost)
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
  const discard = Effect.fnUntraced(function*(connection: Connection) {
    const begin = yield* Effect.forkDetach(connection.executeValuesUnprepared("BEGIN", []), { startImmediately: true })
    const answer = yield* Effect.timeoutOption(Fiber.await(begin), cancelTimeout)
    if (answer._tag === "None") needsInspection = true
  })

  /** Takes a connection from the pool, and watches its statements. Closing the scope releases or evicts it. */
  const connect = Effect.gen(function*() {
    const reservation = Scope.makeUnsafe()
    const release = Scope.close(reservation, Exit.void)
    let end = release
    yield* Effect.addFinalizer(() => end)
    const connection = yield* Scope.provide(sql.reserve, reservation)
    const checkout: Checkout = { since: now(), state: "Usable" }
    // Evict the connection in a separate fiber, so that an interrupted caller does not have to wait for `discard`. That
    // wait cannot be skipped: if the connection closed at once, the server would never get the request to cancel the
    // interrupted statement.
    const close = Effect.flatMap(
      Effect.forkDetach(Effect.ensuring(discard(connection), release), { startImmediately: true }),
      (fiber) => Effect.interruptible(Fiber.join(fiber))
    )
    end = Effect.suspend(() => checkout.state === "Usable" ? release : close)
    const watched: Connection = {
      execute: (...args) => watch(checkout, connection.execute(...args)),
      executeRaw: (...args) => watch(checkout, connection.executeRaw(...args)),
      executeValues: (...args) => watch(checkout, connection.executeValues(...args)),
      executeValuesUnprepared: (...args) => watch(checkout, connection.executeValuesUnprepared(...args)),
      executeUnprepared: (...args) => watch(checkout, connection.executeUnprepared(...args)),
      executeStream: (...args) => connection.executeStream(...args)
    }
    checkouts.set(watched, checkout)
    return watched
  })

  /** Learns which server a connection leads to, and returns whether that server is the primary. */
  const identify = Effect.fnUntraced(function*(connection: Connection) {
    const checkout = checkouts.get(connection)!
    const [found, readOnly] = (yield* connection.executeValuesUnprepared(describeServer, []))[0]!
    if (readOnly === "on") return false
    // Refuse the former primary, even if it does not report that it is read-only. Its commits would hang, because each
    // one waits for a confirmation from the standby, and that standby has become the new primary.
    if (found === formerServer && followsFailover(now())) {
      checkout.state = "Lost"
      needsInspection = true
      return false
    }
    if (server !== undefined && server !== found) {
      formerServer = server
      changedAt = now()
      needsInspection = true
    }
    server = String(found)
    checkout.server = server
    return true
  })

  const connectIdentified = Effect.tap(connect, (connection) => Effect.ignore(identify(connection)))

  /**
   * Takes a connection. In the 30 s after a failover, it first checks which server the connection leads to. This is
   * necessary because an inspection sees only idle connections. A connection to the former server that was in use
   * during the inspection can return to the pool later.
   */
  const connectCurrent = Effect.suspend(() => followsFailover(now()) ? connectIdentified : connect)

  /** Takes one connection, and evicts it unless it leads to the primary and answers in time. */
  const probe = Effect.gen(function*() {
    const connection = yield* Effect.timeout(connect, probeTimeout)
    const isPrimary = yield* Effect.timeout(identify(connection), probeTimeout)
    if (!isPrimary) invalidate(checkouts.get(connection)!)
  }).pipe(Effect.scoped, Effect.ignore)

  /**
   * Evicts one idle connection if the pool is full. A full pool opens no new connection, so it would never reach a new
   * primary.
   */
  const evictOneIfFull = Effect.gen(function*() {
    const { idle, max, used } = yield* statsOf(sql)
    if (idle > 0 && idle + used >= max) {
      const connection = yield* Effect.timeout(connect, probeTimeout)
      invalidate(checkouts.get(connection)!)
    }
  }).pipe(Effect.scoped, Effect.ignore)

  /**
   * Probes all idle connections, if a statement is overdue or `needsInspection` is set. The probes run at the same
   * time, because each connection that does not answer would otherwise cost a caller its whole timeout.
   */
  const inspect = Effect.gen(function*() {
    if (overdue().length > 0) yield* evictOneIfFull
    else if (!needsInspection) return
    needsInspection = false
    const startedAt = now()
    // Run one more probe than there are idle connections. The pool then opens a new one, to the current primary.
    const count = (yield* statsOf(sql)).idle + 1
    yield* Effect.replicateEffect(probe, count, { concurrency: count, discard: true })
    // Pause before the next inspection, unless `needsInspection` was set again in the meantime. That happens if a
    // connection has not answered, or if a probe has found a new server.
    if (!needsInspection) yield* Effect.sleep(startedAt + probeTimeout - now())
  })

  const overdue = () => [...pending].filter(({ sentAt }) => now() - sentAt > probeTimeout)

  /**
   * Aborts the overdue statements that may have been sent to a former server. Without a failover, a slow statement is
   * left alone, because it may only be waiting for a lock.
   */
  const abortLost = Effect.sync(() => {
    for (const { abort, checkout } of overdue()) {
      if (!followsFailover(checkout.since) || checkout.server === server) continue
      checkout.state = "Lost"
      abort()
    }
  })

  for (const task of [inspect, abortLost]) {
    yield* task.pipe(
      Effect.delay(probeTimeout / 4),
      Effect.forever,
      Effect.withTracerEnabled(false),
      Effect.forkScoped
    )
  }

  const stateOf = (connection: Connection) => checkouts.get(connection)?.state

  return { connect, connectCurrent, connectIdentified, stateOf }
})

/** Marks a connection for eviction at the end of its current use. */
const invalidate = (checkout: Checkout) => {
  if (checkout.state === "Usable") checkout.state = "Invalidated"
}
