/**
 * The state of an Effect Cluster on gossip: its runners, and the shards that each of them holds.
 *
 * @stability unstable
 * @since 0.1.0
 */

import type { GossipError, PermanentFailure } from "@effect-gossip/core/Gossip"
import { Status as MemberStatus } from "@effect-gossip/core/Membership"
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type * as Stream from "effect/Stream"

// -----------------------------------------------------------------------------
// models
// -----------------------------------------------------------------------------

/**
 * A runner with its shards.
 *
 * @category models
 * @since 0.1.0
 */
export const Runner = Schema.Struct({
  /** Name of the member. */
  name: Schema.String,
  status: MemberStatus,
  /** The groups of shards that the runner hosts. */
  groups: Schema.Array(Schema.String),
  /** The ids of the runner's shards, such as `default:17`. */
  shards: Schema.Array(Schema.String)
})

/**
 * @category models
 * @since 0.1.0
 */
export interface Runner extends Schema.Schema.Type<typeof Runner> {}

// -----------------------------------------------------------------------------
// service
// -----------------------------------------------------------------------------

/**
 * The runners of the cluster, as this node sees them. `GossipCluster.layer` provides this service.
 *
 * @category services
 * @since 0.1.0
 */
export class ClusterStatus extends Context.Service<ClusterStatus, {
  /** All registered runners, ordered by name. */
  readonly runners: Effect.Effect<ReadonlyArray<Runner>>
  /** Emits the current list of runners, and then the full list again after each change. */
  readonly changes: Stream.Stream<ReadonlyArray<Runner>, GossipError<PermanentFailure>>
  /**
   * Returns whether a member is no longer a runner of `GossipCluster`, and all its shards have new owners. A runner
   * that shuts down gracefully keeps each shard until its calls have ended.
   */
  readonly isReplaced: (member: string) => Effect.Effect<boolean>
  /** Waits until a member is not registered as a runner. Its shards may not have new owners yet. */
  readonly awaitUnregistered: (member: string) => Effect.Effect<void>
}>()("@effect-gossip/cluster/ClusterStatus") {}
