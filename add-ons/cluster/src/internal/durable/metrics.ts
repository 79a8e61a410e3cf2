/**
 * The metrics of durable entities.
 *
 * **Details**
 *
 * Each metric has the attributes `node` and `type`. No metric names a single entity. With a tracer, a runner also
 * records these spans:
 *
 * | span                   | covers                                  | attributes                                                    |
 * | ---------------------- | --------------------------------------- | ------------------------------------------------------------- |
 * | `DurableEntity.load`   | the claim of a row, and `build`         | `entity.type`, `entity.id`, `entities.active`                 |
 * | `DurableEntity.commit` | one attempt to store a batch of commits | `commits`, `commits.refused`                                  |
 * | `DurableEntity.timer`  | one attempt of a timer                  | `entity.type`, `entity.id`, `timer.late_ms`, `timer.failures` |
 * | `DurableEntity.task`   | one attempt of a task, with `finish`    | `entity.type`, `entity.id`, `task.late_ms`, `task.failures`   |
 *
 * @since 0.1.0
 */
import * as Metric from "effect/Metric"

/**
 * Number of durable entities in the memory of this runner.
 *
 * @category metrics
 * @since 0.1.0
 */
export const active = Metric.gauge("gossip_entities_active", { description: "Durable entities in memory" })

/**
 * Seconds until the store has confirmed a commit. This includes the wait for the previous batch, and all failed
 * attempts. One commit can carry many calls of its entity.
 *
 * @category metrics
 * @since 0.1.0
 */
export const commitTime = Metric.histogram("gossip_entity_commit_seconds", {
  description: "Time until the store has confirmed a commit, in seconds",
  boundaries: [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, Infinity]
})

/**
 * Number of entities in the shards of this runner whose next timer or task is over 5 s late. One that has started in
 * time does not count, however long it runs, but one that waits behind it does. One that has failed counts from the end
 * of its pause.
 *
 * The runner asks the store every 5 s, and counts up to 1,000 entities. While the store is unavailable, the gauge keeps
 * its last value.
 *
 * @category metrics
 * @since 0.1.0
 */
export const overdueTimers = Metric.gauge("gossip_entity_timers_overdue", {
  description: "Durable entities whose next timer or task is over 5 s late"
})

/**
 * Number of writes that the store has refused, because the entity had a newer owner. The cluster repeats their calls, so
 * nothing is lost. A few are normal after a freeze, a partition or an outage of the store.
 *
 * @category metrics
 * @since 0.1.0
 */
export const refusedWrites = Metric.counter("gossip_entity_writes_refused_total", {
  description: "Writes that the store has refused, because the entity had a newer owner"
})
