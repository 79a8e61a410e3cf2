/**
 * Takes connections from the application's pool of PostgreSQL connections, and removes those that a failover has spoiled.
 *
 * A pool removes only broken connections. It keeps those that lead to a read-only server, and those that never answer.
 * A `SqlClient` has no method that removes one. But the driver closes a connection that returns in a transaction.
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
import { monotonicMillis } from "../../../internal/monotonicTime.ts"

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

/** One use of a connection, from the pool and back to it. Times are monotonic, in milliseconds. */
interface Checkout {
  readonly since: number
  /** The server of the connection, if it is known. */
  server?: string
  /** A `Spoiled` connection must not return to the pool. A `Lost` one also takes no further statement. */
  state: "Usable" | "Spoiled" | "Lost"
}

interface Pending {
  readonly checkout: Checkout
  readonly sentAt: number
  readonly abort: () => void
}

/** How long the driver gets to cancel a statement before its connection closes, in milliseconds. */
const cancelTime = 250

/** For this many milliseconds after a failover, the former server does not count as the primary. */
const formerTime = 30_000

/** The start time identifies a server. It also changes with a restart. */
const describeServer =
  "SELECT extract(epoch FROM pg_postmaster_start_time())::text, current_setting('transaction_read_only')"

const isReadOnly = ({ reason: { cause } }: SqlError) => Predicate.hasProperty(cause, "code") && cause.code === "25006"

const message = "the connection leads to a former database server"
const lost = Effect.fail(new SqlError({ reason: new ConnectionError({ cause: new Error(message), message }) }))

/** A driver without `poolStats`, such as PGlite, counts as one connection. */
export const statsOf = (sql: Client): Effect.Effect<Stats> =>
  sql.poolStats ?? Effect.succeed({ idle: 0, used: 1, min: 1, max: 1 })

/** Whether the client opens a new connection after one has closed. `PgClient.makeClient` does not. */
export const isPool = (sql: Client): Effect.Effect<boolean> =>
  Effect.map(statsOf(sql), ({ max, min }) => max > 1 || min === 0 || sql.config?.maxConnections === 1)

/** @param patience how long a connection has to answer a trivial statement, in milliseconds */
export const make = Effect.fnUntraced(function*(sql: Client, patience: number) {
  const clock = yield* Clock.Clock
  const now = () => monotonicMillis(clock)
  const checkouts = new WeakMap<Connection, Checkout>()
  const pending = new Set<Pending>()
  // the first inspection learns the server
  let needsInspection = true
  let readOnlyAt = -Infinity
  /** The last server that accepted writes. */
  let server: string | undefined
  let formerServer: string | undefined
  let changedAt = -Infinity
  const followsFailover = (time: number) => time < changedAt + formerTime

  const noteFailure = (checkout: Checkout, error: SqlError) => {
    if (error.reason._tag === "ConnectionError") needsInspection = true
    // a database can be read-only for hours, so do not connect again for each statement
    if (!isReadOnly(error) || now() - readOnlyAt < patience) return
    readOnlyAt = now()
    needsInspection = true
    spoil(checkout)
  }

  /** The own fiber lets the caller go on at once. The driver would wait 5 s for the cancellation of a statement. */
  const watch = <A>(checkout: Checkout, statement: Effect.Effect<A, SqlError>) =>
    Effect.uninterruptibleMask(Effect.fnUntraced(function*(restore) {
      if (checkout.state === "Lost") return yield* lost
      const result = Deferred.makeUnsafe<A, SqlError>()
      const entry = { checkout, sentAt: now(), abort: () => void Deferred.doneUnsafe(result, lost) }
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
          spoil(checkout)
          fiber.interruptUnsafe()
        }))
    }))

  /** After this, the connection is in a transaction or still has a statement. The driver closes it in both cases. */
  const discard = Effect.fnUntraced(function*(connection: Connection) {
    const begin = yield* Effect.forkDetach(connection.executeValuesUnprepared("BEGIN", []), { startImmediately: true })
    const answer = yield* Effect.timeoutOption(Fiber.await(begin), cancelTime)
    if (answer._tag === "None") needsInspection = true
  })

  const connect = Effect.gen(function*() {
    const reservation = Scope.makeUnsafe()
    const release = Scope.close(reservation, Exit.void)
    let end = release
    yield* Effect.addFinalizer(() => end)
    const connection = yield* Scope.provide(sql.reserve, reservation)
    const checkout: Checkout = { since: now(), state: "Usable" }
    // an interrupted caller does not wait. But if the connection closed at once, the server would never get the cancellation.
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
    // a former primary that still runs answers reads, but its commits wait for the standby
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
    server = checkout.server = String(found)
    return true
  })

  const connectIdentified = Effect.tap(connect, (connection) => Effect.ignore(identify(connection)))

  /** An inspection misses the connections that are in use. The application can return them to the pool later. */
  const connectCurrent = Effect.suspend(() => followsFailover(now()) ? connectIdentified : connect)

  const probe = Effect.gen(function*() {
    const connection = yield* Effect.timeout(connect, patience)
    if (!(yield* Effect.timeout(identify(connection), patience))) spoil(checkouts.get(connection)!)
  }).pipe(Effect.scoped, Effect.ignore)

  /** A full pool opens no new connection, so it would never show a new server. */
  const makeRoom = Effect.gen(function*() {
    const { idle, max, used } = yield* statsOf(sql)
    if (idle > 0 && idle + used >= max) spoil(checkouts.get(yield* Effect.timeout(connect, patience))!)
  }).pipe(Effect.scoped, Effect.ignore)

  /** Tries all idle connections together, because each silent one would cost a caller its whole timeout. */
  const inspect = Effect.gen(function*() {
    if (overdue().length > 0) yield* makeRoom
    else if (!needsInspection) return
    needsInspection = false
    const startedAt = now()
    // one more probe makes the pool open a connection, which leads to the current primary
    const count = (yield* statsOf(sql)).idle + 1
    yield* Effect.replicateEffect(probe, count, { concurrency: count, discard: true })
    // a silent connection or a new server has asked for another inspection
    if (!needsInspection) yield* Effect.sleep(startedAt + patience - now())
  })

  const overdue = () => [...pending].filter(({ sentAt }) => now() - sentAt > patience)

  /** A slow statement may wait for a lock. So it is aborted only if another server has taken over. */
  const abortLost = Effect.sync(() => {
    for (const { abort, checkout } of overdue()) {
      if (!followsFailover(checkout.since) || checkout.server === server) continue
      checkout.state = "Lost"
      abort()
    }
  })

  for (const task of [inspect, abortLost]) {
    yield* task.pipe(Effect.delay(patience / 4), Effect.forever, Effect.withTracerEnabled(false), Effect.forkScoped)
  }

  const stateOf = (connection: Connection) => checkouts.get(connection)?.state

  return { connect, connectCurrent, connectIdentified, stateOf }
})

const spoil = (checkout: Checkout) => {
  if (checkout.state === "Usable") checkout.state = "Spoiled"
}
