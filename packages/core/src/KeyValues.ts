/**
 * Small values that each member sets for itself, and that all members can read: Cassandra's application states.
 * `Heartbeat.layer` provides this service.
 *
 * **When to use**
 *
 * Use it for facts about a node that change often, such as its load. The values are sent with the heartbeats. For data
 * that several nodes write, use a `ReplicatedMap`.
 *
 * **Gotchas**
 *
 * A node that restarts begins without values.
 *
 * **Example** (Publishing the load of a node)
 *
 * ```ts import.meta.vitest check
 * import { KeyValues } from "@effect-gossip/core"
 * import { Effect } from "effect"
 *
 * const program = Effect.gen(function*() {
 *   const keyValues = yield* KeyValues.KeyValues
 *   yield* keyValues.set("load", "0.7")
 *   return yield* keyValues.get("b", "load")
 * })
 * ```
 *
 * @since 0.1.0
 */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import type * as Option from "effect/Option"
import type * as Stream from "effect/Stream"
import type { GossipError } from "./GossipError.ts"
import type { Change } from "./internal/membership/phi/keyValueState.ts"

export type {
  /**
   * A change to one of a member's values.
   *
   * @category models
   * @since 0.1.0
   */
  Change
}

/**
 * Values that members set for themselves.
 *
 * @category services
 * @since 0.1.0
 */
export class KeyValues extends Context.Service<KeyValues, {
  /**
   * Sets one of this node's values. A key has 1 to 128 bytes of UTF-8, and a value at most 512. A node has at most 64
   * keys. Fails with `InvalidOption`.
   */
  readonly set: (key: string, value: string) => Effect.Effect<void, GossipError>

  /** Removes one of this node's keys. */
  readonly remove: (key: string) => Effect.Effect<void>

  /** Returns the value that a member has set for a key. */
  readonly get: (id: string, key: string) => Effect.Effect<Option.Option<string>>

  /** Returns all values of a member by key. The map is empty for an unknown member. */
  readonly entries: (id: string) => Effect.Effect<ReadonlyMap<string, string>>

  /**
   * Emits future changes to the values of any member, this node included. If a subscriber falls behind by more than
   * 1024 changes, it misses the oldest ones. The stream ends when the node is closed, and fails when the node gives up.
   */
  readonly changes: Stream.Stream<Change, GossipError>
}>()("@effect-gossip/core/KeyValues") {}
