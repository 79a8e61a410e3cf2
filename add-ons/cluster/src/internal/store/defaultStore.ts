/**
 * The store that a durable entity uses if the application provides none. It is the database of the node's option
 * `databaseUrl`, or a SQLite file with local discovery.
 */
import { InvalidOption } from "@effect-gossip/core/Gossip"
import { Names } from "@effect-gossip/lease/internal"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import { EntityStore } from "../../EntityStore.ts"
import { fail } from "../invalidOption.ts"
import { CurrentRunner } from "../shards/currentRunner.ts"
import * as Choice from "./choice.ts"
import * as SqlStore from "./sqlStore.ts"

const invalid = (problem: string) => fail(new InvalidOption({ option: "EntityStore", problem }))

const open = Effect.gen(function*() {
  const runner = yield* CurrentRunner
  // `sharedDatabase` is the database of `databaseUrl`, and `openDatabase` opens a SQLite file.
  const { openDatabase, sharedDatabase } = runner?.databases ?? {}
  if (sharedDatabase !== undefined) {
    const { cluster, sql } = sharedDatabase
    const store = yield* Effect.catch(SqlStore.make(sql, cluster), ({ message }) => invalid(message))
    yield* Effect.logInfo(`durable entities are stored in the table ${Names.table("gossip_entities", cluster)}`)
    return store
  }
  if (openDatabase === undefined) {
    return yield* invalid(
      "durable entities need a database. Start the node with LeaseNode.layer, and on several machines set "
        + "GOSSIP_DATABASE_URL. If the node uses Kubernetes, or a SqlClient or LeaseStore of yours, give "
        + "EntityStore.layerSql to the layers of the entities instead, with Layer.provide. In a test, give them "
        + "EntityStore.layerMemory. In a simulation, use ClusterTest.layer, which includes LeaseTest"
    )
  }
  const { filename, sql } = yield* openDatabase("entities")
  // Use the default table names, because each cluster has its own file.
  const store = yield* Effect.catch(SqlStore.make(sql, "default"), ({ message }) => invalid(`${filename}: ${message}`))
  yield* Effect.logInfo(`durable entities are stored in ${filename}`)
  return store
})

/** One layer for all types of entities, so that a process opens the store once. */
const layerDefault = Layer.provide(Layer.effect(EntityStore, open), Choice.layer("default"))

/**
 * Returns a layer with the `EntityStore` in its context, or else with the default store. Each call returns a new layer,
 * so that each entity type checks its own context.
 */
export const orProvided = () =>
  Layer.unwrap(Effect.map(
    Effect.serviceOption(EntityStore),
    Option.match({ onNone: () => layerDefault, onSome: (store) => Layer.succeed(EntityStore, store) })
  ))
