/**
 * Takes connections from the application's PostgreSQL pool, and evicts those that a failover has made useless.
 *
 * The pool itself removes only broken connections. After a failover, it keeps connections that lead to a server that is
 * now read-only, and connections that never answer. This module finds them in two ways:
 *
 * - It watches each statement for a read-only error, a connection error or a long delay (`postgresCheckouts.ts`).
 * - After such a sign, it runs an inspection: it asks each idle connection which server it leads to.
 *
 * For example, server A stops answering, and its standby B becomes the primary. A statement to A gets no answer within
 * `probeTimeout`, so an inspection starts. It evicts the idle connections to A, and opens a new connection, which leads
 * to B. The module now knows that there was a failover, and aborts the statements that still wait for A.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { SqlClient } from "effect/sql/SqlClient"
import { type CheckedOut, invalidate, watchConnections } from "./postgresCheckouts.ts"
import { PrimaryTracker, type Role } from "./primaryTracker.ts"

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
 * Asks a server for its start time, and whether it is read-only. The start time serves as the id of the server, so a
 * restarted server counts as a new one.
 */
const describeServer =
  "SELECT extract(epoch FROM pg_postmaster_start_time())::text, current_setting('transaction_read_only')"

const isPrimary = (role: Role): boolean => role === "Primary" || role === "NewPrimary"

/** Returns the statistics of the pool. A driver without `poolStats`, such as PGlite, counts as one connection. */
export const statsOf = (sql: Client): Effect.Effect<Stats> =>
  sql.poolStats ?? Effect.succeed({ idle: 0, used: 1, min: 1, max: 1 })

/**
 * Whether the client opens a new connection after one has closed. `PgClient.makeClient` does not. It reports exactly
 * one connection, so only the option `maxConnections` tells it from a pool of that size.
 */
export const isPool = (sql: Client): Effect.Effect<boolean> =>
  Effect.map(statsOf(sql), ({ max, min }) => {
    const hasStatsOfPool = max > 1 || min === 0
    return hasStatsOfPool || sql.config?.maxConnections === 1
  })

/**
 * Wraps the pool of a client. Until the scope closes, background fibers inspect the pool and abort the statements that
 * wait for a former server.
 *
 * @param probeTimeout the timeout for a trivial statement, in milliseconds
 */
export const make = Effect.fnUntraced(function*(sql: Client, probeTimeout: number) {
  const clock = yield* Clock.Clock
  const now = () => monotonicMillis(clock)
  const tracker = new PrimaryTracker()
  // Start with an inspection, to learn which server is the primary.
  let needsInspection = true
  const requestInspection = () => {
    needsInspection = true
  }
  const { checkOut, overdue, stateOf } = watchConnections(sql, { now, probeTimeout, requestInspection })

  /** Asks which server a connection leads to, records the answer, and returns the role of that server. */
  const identify = Effect.fnUntraced(function*({ checkout, connection }: CheckedOut) {
    const [startTime, readOnly] = (yield* connection.executeValuesUnprepared(describeServer, []))[0]!
    const id = String(startTime)
    const role = tracker.observe({ id, isReadOnly: readOnly === "on" }, now())
    if (isPrimary(role)) checkout.server = id
    if (role === "FormerPrimary") checkout.state = "Lost"
    if (role === "FormerPrimary" || role === "NewPrimary") requestInspection()
    return role
  })

  const connect = Effect.map(checkOut, ({ connection }) => connection)

  /** Takes a connection, and checks its server. If that is the former primary, the connection refuses all statements. */
  const connectIdentified = checkOut.pipe(
    Effect.tap((checkedOut) => Effect.ignore(identify(checkedOut))),
    Effect.map(({ connection }) => connection)
  )

  /**
   * Takes a connection. In the 30 s after a failover, it first checks which server the connection leads to. This is
   * necessary because an inspection sees only idle connections. A connection to the former server that was in use
   * during the inspection can return to the pool later.
   */
  const connectCurrent = Effect.suspend(() => tracker.mayLeadToFormerServer(now()) ? connectIdentified : connect)

  /** Takes one connection, and evicts it unless it leads to the primary and answers in time. */
  const probe = Effect.gen(function*() {
    const checkedOut = yield* Effect.timeout(checkOut, probeTimeout)
    const role = yield* Effect.timeout(identify(checkedOut), probeTimeout)
    if (!isPrimary(role)) invalidate(checkedOut.checkout)
  }).pipe(Effect.scoped, Effect.ignore)

  /**
   * Evicts one idle connection if the pool is full. A full pool opens no new connection, so it would never reach a new
   * primary.
   */
  const evictOneIfFull = Effect.gen(function*() {
    const { idle, max, used } = yield* statsOf(sql)
    if (idle > 0 && idle + used >= max) {
      const { checkout } = yield* Effect.timeout(checkOut, probeTimeout)
      invalidate(checkout)
    }
  }).pipe(Effect.scoped, Effect.ignore)

  /**
   * Probes all idle connections, if a statement is overdue or `needsInspection` is set. The probes run at the same
   * time, because each connection that does not answer would otherwise cost a caller its whole timeout.
   */
  const inspect = Effect.gen(function*() {
    const hasOverdueStatement = overdue().length > 0
    if (!hasOverdueStatement && !needsInspection) return
    if (hasOverdueStatement) yield* evictOneIfFull
    needsInspection = false
    const startedAt = now()
    // Run one more probe than there are idle connections. The pool then opens a new one, to the current primary.
    const count = (yield* statsOf(sql)).idle + 1
    yield* Effect.replicateEffect(probe, count, { concurrency: count, discard: true })
    // Pause before the next inspection, unless `needsInspection` was set again in the meantime. That happens if a
    // connection has not answered, or if a probe has found a new server.
    if (!needsInspection) yield* Effect.sleep(startedAt + probeTimeout - now())
  })

  /**
   * Aborts the overdue statements that may have been sent to a former server. Without a failover, a slow statement is
   * left alone, because it may only be waiting for a lock.
   */
  const abortLost = Effect.sync(() => {
    for (const { abort, checkout } of overdue()) {
      const mayBeLost = tracker.mayLeadToFormerServer(checkout.since) && checkout.server !== tracker.primary
      if (!mayBeLost) continue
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

  return { connect, connectCurrent, connectIdentified, stateOf }
})
