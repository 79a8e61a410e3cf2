/** A minimal lease store in PostgreSQL. The client creates its table before the first runner starts. */
import { fail, LeaseStoreFailed } from "@effect-gossip/core/GossipError"
import { type Entry, LeaseStore } from "@effect-gossip/core/LeaseStore"
import { Array, Effect, Layer, Option } from "effect"
import { SqlClient } from "effect/sql"

export const layer = Layer.effect(
  LeaseStore,
  Effect.gen(function*() {
    const sql = yield* SqlClient.SqlClient
    yield* sql`CREATE TABLE IF NOT EXISTS leases (key text PRIMARY KEY, value text, version text DEFAULT gen_random_uuid())`
    const run = <E>(operation: LeaseStoreFailed["operation"], query: Effect.Effect<ReadonlyArray<Entry>, E>) =>
      Effect.catch(query, (cause) => fail(new LeaseStoreFailed({ operation, cause })))
    return LeaseStore.of({
      read: (key) => Effect.map(run("read", sql`SELECT * FROM leases WHERE key = ${key}`), Array.head),
      list: run("list", sql`SELECT * FROM leases`),
      compareAndSet: (key, expected, value) =>
        run(
          "compareAndSet",
          expected === undefined
            ? sql`INSERT INTO leases VALUES (${key}, ${value}) ON CONFLICT DO NOTHING RETURNING *`
            : sql`UPDATE leases SET value = ${value}, version = DEFAULT WHERE key = ${key} AND version = ${expected} RETURNING *`
        ).pipe(Effect.map(([row]) => Option.fromUndefinedOr(row?.version))),
      delete: (key, expected) =>
        Effect.map(
          run("delete", sql`DELETE FROM leases WHERE key = ${key} AND version = ${expected} RETURNING *`),
          ({ length }) => length > 0
        )
    })
  })
)
