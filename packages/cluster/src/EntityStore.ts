/**
 * The database of durable entities.
 *
 * **When to use**
 *
 * Provide one of these layers to the layer of a `DurableEntity`. All runners must use the same database. Applications
 * do not call the operations. Read their contracts only if you write a store of your own.
 *
 * With local discovery, the default is a SQLite file that the processes of the cluster share. A process logs its path.
 * Anywhere else, a durable entity without a store fails at the start with `InvalidOption`. So does an application that
 * builds one of these layers, but does not give it to all durable entities.
 *
 * **Details**
 *
 * A store keeps three kinds of records: one **row** for each entity, its **events**, and the **receipts** of calls with
 * an idempotency key. These rules hold for all operations:
 *
 * - An operation is one attempt, and the caller repeats it. An attempt that has failed or was interrupted can still
 *   take effect, at any later time, but at most once.
 * - An operation is atomic for each entity, and sees all operations that have succeeded before it began. It succeeds
 *   only when its changes are durable.
 * - A batch is never empty, and results can have any order, unless the operation states one.
 * - Texts are opaque. They are valid Unicode without NUL, and must return unchanged. Keys and ids have at most 1,024
 *   bytes. Numbers are safe integers.
 * - Times are milliseconds since 1970. Expiry uses the **store's clock**, so the clocks of runners do not affect it.
 *
 * @since 0.1.0
 */
import { fail, type GossipError, InvalidOption } from "@effect-gossip/core/GossipError"
import * as Names from "@effect-gossip/core/Names"
import { LocalMachine } from "@effect-gossip/core/node/LocalMachine"
import { Status } from "@effect-gossip/core/node/Status"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { SqlClient } from "effect/sql/SqlClient"
import * as MemoryStore from "./internal/durable/memoryStore.ts"
import * as Choice from "./internal/store/choice.ts"
import * as SqlStore from "./internal/store/sqlStore.ts"
import type { EntityStoreError } from "./internal/store/storeError.ts"

// -----------------------------------------------------------------------------
// models
// -----------------------------------------------------------------------------

/**
 * A request to own the row of an entity.
 *
 * @category models
 * @since 0.1.0
 */
export interface Claim {
  /** The type and the id of the entity, such as `Room/lobby`. Special characters are escaped as in JSON. */
  readonly key: string
  readonly type: string
  /** How long an empty row must stay from now on, in milliseconds. */
  readonly keepFor: number
}

/**
 * The row of an entity at the time of a claim.
 *
 * @category models
 * @since 0.1.0
 */
export interface Claimed {
  readonly key: string
  /** The version of the last write, or 0. */
  readonly version: number
  /** `null` before the first write. */
  readonly value: string | null
  /** `null` before the first write, and after `collect` has removed the text. */
  readonly calls: string | null
  /** The store's clock during the claim. */
  readonly now: number
}

/**
 * An event in the history of an entity.
 *
 * @category models
 * @since 0.1.0
 */
export interface StoredEvent {
  /** Starts at 1 for each row, and rises by 1. */
  readonly position: number
  readonly value: string
}

/**
 * The result of a call with an idempotency key.
 *
 * @category models
 * @since 0.1.0
 */
export interface Receipt {
  /** Unique within one entity. */
  readonly id: string
  readonly value: string
  /** The receipt counts as absent from this time on, by the store's clock. */
  readonly expires: number
}

/**
 * One commit of an entity.
 *
 * @category models
 * @since 0.1.0
 */
export interface Write {
  readonly key: string
  /** The token of the claim on which this write is based. */
  readonly owner: string
  /** Rises with each change, by any amount. */
  readonly version: number
  /** The state, the timers, and the bounds of the history, as JSON. */
  readonly value: string
  /** The ids and replies of recent calls. */
  readonly calls: string
  /** Whether the entity has no data of its own: it is deleted, or was never changed. */
  readonly isEmpty: boolean
  /** The time at which `collect` may clean the row, by the store's clock. Most writes repeat the former value. */
  readonly expires: number
  /** The entity's shard, such as `default:17`. */
  readonly shard: string
  /** The time of the earliest timer, by the runner's clock. */
  readonly wake: number | null
  /** New events, with distinct positions above `trim`. Each replaces a stored event with the same position. */
  readonly events: ReadonlyArray<StoredEvent>
  /** The write deletes the entity's events with a position above `trimmed`, up to and including this one. */
  readonly trim: number
  /** The `trim` of a write that has succeeded, or 0. So the cost does not grow with the events that are gone. */
  readonly trimmed: number
  /** New receipts, with distinct ids. Each replaces a stored receipt with the same id. */
  readonly receipts: ReadonlyArray<Receipt>
}

/**
 * A row with a timer.
 *
 * @category models
 * @since 0.1.0
 */
export interface Due {
  readonly key: string
  readonly wake: number
}

/**
 * Selects one page of rows with timers.
 *
 * @category models
 * @since 0.1.0
 */
export interface DueQuery {
  /** Not empty. */
  readonly types: ReadonlyArray<string>
  /** Not empty. `undefined` selects all shards. */
  readonly shards: ReadonlyArray<string> | undefined
  /** Selects rows with `wake <= until`. */
  readonly until: number
  /** The last row of the previous page. */
  readonly after: Due | undefined
  readonly limit: number
}

/**
 * Facts about a row, without the data of the application.
 *
 * @category models
 * @since 0.1.0
 */
export interface Summary {
  readonly version: number
  /** The length of `value` in bytes of UTF-8, or 0. */
  readonly size: number
  readonly wake: number | null
  readonly isEmpty: boolean
}

// -----------------------------------------------------------------------------
// service
// -----------------------------------------------------------------------------

export {
  /**
   * An operation of the store has failed. It may still take effect.
   *
   * @category errors
   * @since 0.1.0
   */
  EntityStoreError
} from "./internal/store/storeError.ts"

/**
 * The operations of a store.
 *
 * @category services
 * @since 0.1.0
 */
export class EntityStore extends Context.Service<EntityStore, {
  /**
   * Makes `owner` the owner of each row, and returns all of these rows. The keys are distinct and sorted.
   *
   * A missing row is created: it is empty, and has version 0. An empty row then expires no earlier than `keepFor` from
   * now. The result must include each write that the former owner has made or will make.
   *
   * Each attempt has a new token, which nobody uses unless the attempt succeeds. So a late claim only makes the next
   * write fail.
   */
  readonly claim: (
    claims: ReadonlyArray<Claim>,
    owner: string
  ) => Effect.Effect<ReadonlyArray<Claimed>, EntityStoreError>

  /**
   * Applies each write whose row exists, has the same `owner`, and has the same or a lower `version`. Returns the keys
   * of these writes. The keys are distinct and sorted.
   *
   * A refused write changes nothing, not even events or receipts. A write never creates a row, so a late write cannot
   * revive a deleted entity. A repeated write has the same version, and is applied again.
   */
  readonly write: (writes: ReadonlyArray<Write>) => Effect.Effect<ReadonlyArray<string>, EntityStoreError>

  /** Returns those of the receipts that exist and have not expired. A query can occur twice in a batch. */
  readonly receipts: (
    queries: ReadonlyArray<{ readonly key: string; readonly id: string }>
  ) => Effect.Effect<
    ReadonlyArray<{ readonly key: string; readonly id: string; readonly value: string }>,
    EntityStoreError
  >

  /** Returns the first `limit` events of an entity with a position above `after`, in their order. */
  readonly events: (
    query: { readonly key: string; readonly after: number; readonly limit: number }
  ) => Effect.Effect<ReadonlyArray<StoredEvent>, EntityStoreError>

  /**
   * Returns one page of rows, ordered by `wake` and then by `key`. The store chooses the order of keys. The cost must
   * not depend on rows whose timers are later or absent.
   */
  readonly due: (query: DueQuery) => Effect.Effect<ReadonlyArray<Due>, EntityStoreError>

  /**
   * Cleans up to `limit` expired rows, and deletes up to `limit` expired receipts. Returns the higher of both counts.
   *
   * An empty row is deleted with its events, but its receipts stay. Any other row loses only its `calls` and its expiry
   * time. A row that a concurrent claim or write has extended must stay as it is.
   */
  readonly collect: (limit: number) => Effect.Effect<number, EntityStoreError>

  /** Describes a row, and changes nothing. Returns `undefined` if the row does not exist. */
  readonly inspect: (key: string) => Effect.Effect<Summary | undefined, EntityStoreError>
}>()("@effect-gossip/cluster/EntityStore") {}

// -----------------------------------------------------------------------------
// layers
// -----------------------------------------------------------------------------

/**
 * Creates a store in memory. Its clock is the `Clock` of this effect.
 *
 * @category constructors
 * @since 0.1.0
 */
export const makeMemory: Effect.Effect<EntityStore["Service"]> = Effect.clockWith((clock) =>
  Effect.sync(() => MemoryStore.make(() => Math.floor(clock.currentTimeMillisUnsafe())))
)

/**
 * A store in the memory of one process, for tests. It works under `TestClock`.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerMemory: Layer.Layer<EntityStore> = Layer.effect(EntityStore, makeMemory).pipe(
  Layer.provide(Layer.orDie(Choice.layer("provided")))
)

const makeSql = Effect.fnUntraced(function*(cluster: string) {
  const sql = yield* SqlClient
  if ((yield* LocalMachine).isOnNetwork && sql.onDialectOrElse({ sqlite: () => true, orElse: () => false })) {
    const problem = "the SqlClient uses SQLite, so each machine would have its own entities. Use PostgreSQL. "
      + "If all processes run on this machine, set GOSSIP_HOST=127.0.0.1"
    return yield* fail(new InvalidOption({ option: "EntityStore", problem }))
  }
  const store = yield* SqlStore.make(sql, cluster)
  yield* Effect.logInfo(`durable entities are stored in the table ${Names.table("gossip_entities", cluster)}`)
  return store
})

/**
 * Like {@link layerSql}, with the tables of the given cluster. It needs no node. Use it to keep the data when you rename a
 * cluster. Two clusters must never use the same tables at once.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerSqlWith = (
  options: { readonly cluster: string }
): Layer.Layer<EntityStore, EntityStoreError | GossipError<InvalidOption>, SqlClient> =>
  Layer.provide(Layer.effect(EntityStore, makeSql(options.cluster)), Choice.layer("provided"))

/**
 * A store in PostgreSQL, or in SQLite 3.43 or later. It takes the name of the cluster from the node, so provide the node's
 * layer to it. Fails with `EntityStoreError` if it cannot create its tables. Fails with `InvalidOption` for SQLite if
 * other machines can reach the node.
 *
 * **Details**
 *
 * For the cluster `shop`, the tables are `gossip_entities_shop`, `gossip_events_shop` and `gossip_receipts_shop`. The
 * cluster `default` has no suffix. The store creates missing tables. You can read them, but must not change them while a
 * runner runs. These columns describe an entity:
 *
 * | column     | content                                                              |
 * | ---------- | -------------------------------------------------------------------- |
 * | `key`      | the type and the id, such as `Room/lobby`                            |
 * | `type`     | the type                                                             |
 * | `is_empty` | true if the entity was deleted or only read. Such a row expires soon |
 * | `wake`     | the time of the next timer, in milliseconds since 1970               |
 * | `value`    | the state and the timers, as JSON text                               |
 *
 * The store never takes part in a transaction of the application.
 *
 * With PostgreSQL, it works through every mode of a pooler, and through a failover to a synchronous standby. It keeps one
 * connection of the pool, if the pool has at least five. The database needs the encoding `UTF8`, and
 * `synchronous_commit` must stay `on`. Each default isolation level works.
 *
 * With SQLite, each commit reaches the disk. The store waits for other writers without blocking the event loop.
 *
 * **Gotchas**
 *
 * A SQLite client has one connection. So a transaction of that client must not wait for a durable entity. A process that
 * freezes during a commit keeps the file locked, so no other process can commit until it resumes or ends.
 *
 * **Example** (Durable entities in PostgreSQL)
 *
 * ```ts import.meta.vitest check
 * import { EntityStore, GossipCluster } from "@effect-gossip/cluster"
 * import { NodeGossip } from "@effect-gossip/node"
 * import * as PgClient from "@effect/sql-pg/PgClient"
 * import { Config, Layer } from "effect"
 * import type { Sharding } from "effect/cluster"
 *
 * declare const Carts: Layer.Layer<never, never, Sharding.Sharding>
 *
 * const Main = Carts.pipe(
 *   Layer.provide(EntityStore.layerSql),
 *   Layer.provideMerge(GossipCluster.layer({ storage: "none" })),
 *   Layer.provide(NodeGossip.layer({ cluster: "shop" })),
 *   Layer.provide(PgClient.layerConfig({ url: Config.Redacted("DATABASE_URL") }))
 * )
 * ```
 *
 * @category layers
 * @since 0.1.0
 */
export const layerSql: Layer.Layer<EntityStore, EntityStoreError | GossipError<InvalidOption>, SqlClient | Status> =
  Layer
    .unwrap(Status.use((status) => Effect.map(status.get, ({ cluster }) => layerSqlWith({ cluster }))))
