/**
 * Ends the PostgreSQL sessions of runners that are dead.
 *
 * The locks of a runner belong to its session. If the runner's host is frozen or cut off, PostgreSQL keeps the session,
 * and with it the locks, until `shardLockExpiration` has passed.
 */
import { Membership } from "@effect-gossip/core/membership/Membership"
import * as Effect from "effect/Effect"
import { SqlClient } from "effect/sql/SqlClient"
import * as Stream from "effect/Stream"
import { majority, RunnerInfo } from "./runnerInfo.ts"

/** Returns the PostgreSQL application name for a node's sessions. */
export const applicationName = (node: string): string => `effect-gossip ${node}`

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

  yield* membership.changes.pipe(
    Stream.filter((event) => event._tag === "Died"),
    Stream.runForEach(({ member }) =>
      Effect.gen(function*() {
        if (!(yield* isResponsible)) return
        yield* end(member.id)
        yield* Effect.logInfo(`ended the database sessions of ${member.id}, because the cluster has declared it dead`)
      }).pipe(
        Effect.catchCause((cause) =>
          Effect.logWarning(`could not end the database sessions of ${member.id}: its shards move later`, cause)
        )
      )
    ),
    Effect.ignore,
    Effect.forkScoped
  )
})
