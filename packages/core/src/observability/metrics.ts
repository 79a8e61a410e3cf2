/**
 * The metrics of `Propagation`, which broadcasts a test message (a canary) and measures when it reaches each member.
 * Like those of `Gossip.Metrics`, each metric has the attribute `node`, and disappears when the node ends.
 *
 * @since 0.1.0
 */
import * as Metric from "effect/Metric"

/**
 * Seconds until a canary of this node has reached a member. Each member that confirms a canary adds one value.
 *
 * @category metrics
 * @since 0.1.0
 */
export const propagationTime = Metric.histogram("gossip_propagation_seconds", {
  description: "Time until a canary of this node has reached a member, in seconds",
  boundaries: [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, Infinity]
})

/**
 * Number of times that a member has not confirmed a canary of this node.
 *
 * @category metrics
 * @since 0.1.0
 */
export const propagationUnconfirmed = Metric.counter("gossip_propagation_unconfirmed_total", {
  description: "Number of times that a member has not confirmed a canary of this node"
})
