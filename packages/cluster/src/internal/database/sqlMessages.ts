/** Effect's `SqlMessageStorage`, on the client of `SqlDatabase`, which survives a failover of PostgreSQL. */
import * as MessageStorage from "effect/cluster/MessageStorage"
import * as Snowflake from "effect/cluster/Snowflake"
import * as SqlMessageStorage from "effect/cluster/SqlMessageStorage"
import * as Digest from "effect/crypto/Digest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { SqlClient } from "effect/sql/SqlClient"
import { isSqlError } from "effect/sql/SqlError"
import { SqlDatabase } from "./sqlDatabase.ts"

const make = Effect.gen(function*() {
  const application = yield* SqlClient
  const encoded = yield* Effect.provideService(SqlMessageStorage.makeEncoded(), SqlClient, (yield* SqlDatabase).sql)
  return yield* MessageStorage.makeEncoded({
    ...encoded,
    // Use the application's client, because handlers run in this transaction, and can start nested ones with that
    // client.
    withTransaction: (effect) => Effect.catchIf(application.withTransaction(effect), isSqlError, Effect.die)
  })
})

export const layer = Layer.effect(MessageStorage.MessageStorage, make).pipe(
  Layer.provide([Snowflake.layerGenerator, Digest.layerWebCrypto])
)
