/**
 * Ends the PostgreSQL sessions of runners that are dead.
 *
 * The locks of a runner belong to its session. If the runner's host is frozen or cut off, PostgreSQL keeps the session,
 * and with it the locks, until `shardLockExpiration` has passed.
 */
import { Membership } from "@effect-gossip/core/Membership"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schedule from "effect/Schedule"
import { SqlClient } from "effect/sql/SqlClient"
import * as Stream from "effect/Stream"
import { majority, RunnerInfo } from "./runnerInfo.ts"

/** Returns the PostgreSQL application name for a node's sessions. PostgreSQL keeps only 63 ASCII characters. */
export const applicationName = (node: string): string => {
  if (/^[!-~]{1,49}$/.test(node)) return `effect-gossip ${node}`
  // FNV-1a with 64 bits
  let hash = 0xcbf29ce484222325n
  for (const byte of new TextEncoder().encode(node)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return `effect-gossip hash ${hash.toString(16)}`
}

/**
 * Ends the sessions of each runner that dies, until the scope closes. Does nothing for databases other than PostgreSQL.
 */
export const endDeadSessions = Effect.gen(function*() {
  const sql = yield* SqlClient
  if (!sql.onDialectOrElse({ pg: () => true, orElse: () => false })) return
  const membership = yield* Membership
  const info = yield* RunnerInfo

  /**
   * Whether this node is responsible for ending sessions. The task falls to the live runner whose name sorts first, on
   * the majority side of a partition.
   */
  const isResponsible = Effect.gen(function*() {
    const [first] = majority(info, yield* membership.members)
    return first === (yield* membership.self).id
  })

  const end = (name: string) => sql`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE application_name = ${applicationName(name)} AND usename = current_user AND datname = current_database()`

  /** Tries to end a dead runner's sessions. Returns `true` if no further attempt is needed. */
  const attempt = Effect.fnUntraced(function*(name: string) {
    if (!Option.exists(yield* membership.get(name), ({ status }) => status === "Dead")) return true
    if (!(yield* isResponsible)) return false
    const { length } = yield* end(name)
    yield* Effect.logInfo(`ended ${length} database sessions of ${name}, because the cluster has declared it dead`)
    return true
  })

  yield* membership.changes.pipe(
    Stream.filter((event) => event._tag === "Died"),
    Stream.runForEach(({ member }) =>
      attempt(member.id).pipe(
        Effect.retry({ times: 5, schedule: Schedule.spaced("1 second") }),
        // the responsible runner may have failed too, so keep checking for the default lock expiration time
        Effect.repeat({ until: (isDone) => isDone, times: 35, schedule: Schedule.spaced("1 second") }),
        Effect.catch((error) =>
          Effect.logWarning(`could not end the database sessions of ${member.id}: its shards move later`, error)
        ),
        Effect.forkScoped
      )
    ),
    Effect.ignore,
    Effect.forkScoped
  )
})
