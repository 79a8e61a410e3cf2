/**
 * The interface that a store of durable entities implements. `EntityStore.ts` exports it, and states the rules that
 * hold for all operations.
 *
 * Each entity has one **row**. A runner that loads the entity **claims** the row with a new token, and so becomes its
 * **owner**. Each write names the token, so that the store can refuse the writes of a former owner.
 */
import { describeError, printableError } from "@effect-gossip/core/AddOn"
import type * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"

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
  /** The state, the timers, the tasks, and the bounds of the history, as JSON. */
  readonly value: string
  /** The ids and replies of recent calls. */
  readonly calls: string
  /** Whether the entity has no data of its own: it is deleted, or was never changed. */
  readonly isEmpty: boolean
  /** The time at which `collect` may clean the row, by the store's clock. Most writes repeat the former value. */
  readonly expires: number
  /** The entity's shard and the number of shards in its group, such as `default:17/300`. */
  readonly shard: string
  /**
   * The time of the earliest timer or task, in milliseconds since 1970 by the runner's clock. It is -1 for a task that is due
   * at once, and `null` if the entity has neither.
   */
  readonly wake: number | null
  /** New events, with distinct positions above `trim`. Each replaces a stored event with the same position. */
  readonly events: ReadonlyArray<StoredEvent>
  /**
   * The position up to which the history is deleted _after_ this write. The write deletes the events with `trimmed <
   * position <= trim`. For example, `trimmed: 10` and `trim: 12` delete the events 11 and 12.
   */
  readonly trim: number
  /**
   * The position up to which the history was already deleted _before_ this write: the `trim` of an earlier write that
   * has succeeded, or 0. The store can skip these events, so that the cost of a write does not grow with their number.
   */
  readonly trimmed: number
  /** New receipts, with distinct ids. Each replaces a stored receipt with the same id. */
  readonly receipts: ReadonlyArray<Receipt>
}

/**
 * A row with a timer or a task.
 *
 * @category models
 * @since 0.1.0
 */
export interface Due {
  readonly key: string
  /** The `wake` of the last write. */
  readonly wake: number
}

/**
 * Selects one page of rows with timers or tasks.
 *
 * @category models
 * @since 0.1.0
 */
export interface DueQuery {
  /** The entity types to select. The list is not empty. */
  readonly types: ReadonlyArray<string>
  /** The shards to select. The list is not empty. `undefined` selects all shards. */
  readonly shards: ReadonlyArray<string> | undefined
  /** Leaves out the rows of these shards. The list can be empty. */
  readonly except?: ReadonlyArray<string> | undefined
  /** Selects rows with `wake <= until`. */
  readonly until: number
  /** The last row of the previous page. */
  readonly after: Due | undefined
  readonly limit: number
}

/**
 * Selects one page of the rows of a type. Their keys start with the type and a slash.
 *
 * @category models
 * @since 0.1.0
 */
export interface ListQuery {
  readonly type: string
  /** Selects the keys after this key of the same type. Its row need not exist. */
  readonly after: string | undefined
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
  /** The `wake` of the last write, or `null` before the first write. */
  readonly wake: number | null
  readonly isEmpty: boolean
}

// -----------------------------------------------------------------------------
// operations
// -----------------------------------------------------------------------------

/**
 * An operation of the store has failed. It may still take effect.
 *
 * @category errors
 * @since 0.1.0
 */
export class EntityStoreError extends printableError(
  Schema.TaggedError<EntityStoreError>()("EntityStoreError", {
    operation: Schema.Literals(["open", "claim", "write", "receipts", "events", "due", "list", "collect", "inspect"]),
    cause: Schema.Defect(),
    /** Whether the database has refused the data of a batch, for example by a constraint. The caller then splits the batch. */
    isRejected: Schema.optional(Schema.Boolean)
  })
) {
  override get message() {
    return `the operation ${this.operation} of the entity store failed: ${describeError(this.cause)}`
  }
}

/**
 * The operations of a store.
 *
 * @category services
 * @since 0.1.0
 */
export interface Operations {
  /**
   * Makes `owner` the owner of each row, and returns all of these rows. The keys are distinct and sorted.
   *
   * A missing row is created: it is empty, and has version 0. An empty row then expires no earlier than `keepFor` from
   * now. The result must include each applied write of the former owner. No write of that owner may be applied after
   * the claim.
   *
   * Each attempt has a new token, which nobody uses unless the attempt succeeds. So if a failed attempt takes effect
   * late, nobody can write with its token. It only makes the next write of the current owner fail.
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

  /**
   * Returns the first `limit` events of an entity with a position above `after`, in their order.
   *
   * The result should end with the event at which its values reach `maxLength`, in bytes or in characters. Further
   * events are wasted, because the caller drops them and reads them again later.
   */
  readonly events: (
    query: { readonly key: string; readonly after: number; readonly limit: number; readonly maxLength?: number }
  ) => Effect.Effect<ReadonlyArray<StoredEvent>, EntityStoreError>

  /**
   * Returns one page of rows, ordered by `wake` and then by `key`. The store chooses the order of keys. The cost must
   * not depend on rows whose timers are later or absent.
   */
  readonly due: (query: DueQuery) => Effect.Effect<ReadonlyArray<Due>, EntityStoreError>

  /**
   * Returns the first `limit` rows that are not empty, ordered by `key`. ASCII characters are ordered by their codes.
   * The cost must not depend on other types or on earlier pages.
   */
  readonly list: (
    query: ListQuery
  ) => Effect.Effect<ReadonlyArray<{ readonly key: string; readonly value: string }>, EntityStoreError>

  /**
   * Cleans up to `limit` expired rows, and deletes up to `limit` expired receipts. Returns the higher of both counts.
   *
   * An empty row is deleted with its events, but its receipts stay. Any other row loses only its `calls` and its expiry
   * time. A row that a concurrent claim or write has extended must stay as it is.
   */
  readonly collect: (limit: number) => Effect.Effect<number, EntityStoreError>

  /** Describes a row, and changes nothing. Returns `undefined` if the row does not exist. */
  readonly inspect: (key: string) => Effect.Effect<Summary | undefined, EntityStoreError>
}
