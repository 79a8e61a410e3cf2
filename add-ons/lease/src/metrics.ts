/**
 * The metrics of leases. The rules of `Gossip.Metrics` apply.
 *
 * @since 0.1.0
 */
import * as Metric from "effect/Metric"

/**
 * Leases that this node holds.
 *
 * @category metrics
 * @since 0.1.0
 */
export const leases = Metric.gauge("gossip_leases", { description: "Leases that this node holds" })

/**
 * Number of times that this node acquired, lost or released a lease, by `change` (`Granted`, `Lost`, `Released`).
 *
 * @category metrics
 * @since 0.1.0
 */
export const leaseChanges = Metric.counter("gossip_lease_changes_total", {
  description: "Granted, lost and released leases"
})
