import type { ShardId } from "effect/cluster/ShardId"
import * as Context from "effect/Context"

/**
 * A function that returns whether this runner still holds the lock of a shard, judged by its own clock and without a
 * query. The storage of the locks provides this function. The result must be `false` while the storage's `refresh`
 * fails.
 */
export const HoldsLock = Context.Reference<(shard: ShardId) => boolean>("@effect-gossip/cluster/HoldsLock", {
  defaultValue: () => () => true
})
