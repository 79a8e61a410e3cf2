/** Reports the shards that no runner hosts: as a metric, as a problem, and as one warning for each outage. */
import { Membership } from "@effect-gossip/core/Membership"
import { Status } from "@effect-gossip/core/Status"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Metric from "effect/Metric"
import { ClusterStatus } from "../../ClusterStatus.ts"
import { shardsOf } from "../shards/currentRunner.ts"

/**
 * Number of shards that no runner hosts, as seen by the node in the attribute `node`. `GossipCluster.layer` updates the
 * gauge once a second. It is above 0 for a moment whenever shards move.
 */
export const shardsWithoutOwner = Metric.gauge("gossip_shards_without_owner", {
  description: "Shards that no runner hosts"
})

/** Seconds without an owner after which the node warns. */
const gracePeriodSeconds = 10

const remedy = "Check that the runners reach each other, and their lease store or database. " +
  "All processes need the same option `storage` of `GossipCluster.layer`. " +
  "An entity that is slow to stop also holds up its shard"

/** A node that is separated from the cluster, or has another lease store, cannot see the owners of shards. */
const symptomOf = ["Split", "WrongLeases"]

export const layer = Layer.effectDiscard(Effect.gen(function*() {
  const status = yield* ClusterStatus
  const config = yield* ShardingConfig
  const { id: node } = yield* (yield* Membership).self
  const gauge = Metric.withAttributes(shardsWithoutOwner, { node })
  const all = shardsOf(config.availableShardGroups, config.shardsPerGroup).map(String)
  /** Maps each shard without an owner to the seconds for which it has had none. */
  let unowned = new Map<string, number>()
  let overdue: ReadonlyArray<string> = []
  let hasWarned = false

  const describe = () =>
    `${overdue.length} of ${all.length} shards have had no owner for ${gracePeriodSeconds} s, ` +
    `for example ${overdue[0]}. Calls to their entities wait.`
  yield* (yield* Status).addProblems(
    { kind: "ShardsWithoutOwner", severity: "Error" },
    () => overdue.length === 0 ? [] : [{ nodes: [node], symptomOf, message: describe(), remedy: `${remedy}.` }]
  )

  const check = Effect.gen(function*() {
    const owned = new Set((yield* status.runners).flatMap(({ shards }) => shards))
    unowned = new Map(all.filter((shard) => !owned.has(shard)).map((shard) => [shard, (unowned.get(shard) ?? 0) + 1]))
    yield* Metric.update(gauge, unowned.size)
    overdue = [...unowned].filter(([, seconds]) => seconds > gracePeriodSeconds).map(([shard]) => shard)
    if (hasWarned && unowned.size === 0) {
      hasWarned = false
      yield* Effect.logInfo("all shards have an owner again")
    } else if (!hasWarned && overdue.length > 0) {
      hasWarned = true
      yield* Effect.logWarning(`${describe()} ${remedy}`)
    }
  })
  yield* Effect.addFinalizer(() => Metric.update(gauge, 0))
  yield* check.pipe(Effect.delay("1 second"), Effect.forever, Effect.annotateLogs({ node }), Effect.forkScoped)
}))
