/**
 * The metrics of the membership. The rules of `Gossip.Metrics` apply.
 *
 * **Details**
 *
 * This feature adds the following reasons to `gossip_drops_total`:
 *
 * - a table is full: `TableFull`, `NameTaken`, `RelaysFull`, `HandshakesFull`, `ReportsFull`;
 * - a message cannot be used: `LateAck`, `LatePong`, `FutureIncarnation`, `Unknown` (from or about an unknown node);
 * - a new member has not proved that it exists: `Unverified`.
 *
 * @since 0.1.0
 */
import * as Metric from "effect/Metric"

/**
 * Probes of the failure detector, by `result`. `direct`: the member acked a direct probe.
 * `indirect`: it acked an indirect probe. `tcp`: it acked only over a connection. `failed`: no ack arrived.
 * `refused`: no ack arrived after its port had refused a connection, so it is dead without a suspicion timeout.
 *
 * @category metrics
 * @since 0.1.0
 */
export const probes = Metric.counter("gossip_probes_total", { description: "Probes of the failure detector" })

/**
 * Suspicions, by `outcome` (`started`, `confirmed`).
 *
 * @category metrics
 * @since 0.1.0
 */
export const suspicions = Metric.counter("gossip_suspicions_total", { description: "Suspicions of members" })

/**
 * Refuted updates about this node, by `update` (`Suspect`, `Dead`, `Left`, `Alive`).
 *
 * @category metrics
 * @since 0.1.0
 */
export const refutations = Metric.counter("gossip_refutations_total", {
  description: "Refuted updates about this node"
})

/**
 * Push-pull syncs of member tables, by `reason` (`join`, `periodic`, `divergence`, `reconnect`, `push`). Failed syncs
 * have the reason `failed`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const syncs = Metric.counter("gossip_membership_syncs_total", {
  description: "Exchanges of whole member tables"
})

/**
 * Lifeguard's local health score, as measured by Swim's probes. 0 is healthy, and the maximum is `localHealthMax - 1`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const localHealth = Metric.gauge("gossip_local_health", {
  description: "Lifeguard's local health score, 0 is healthy"
})

/**
 * Number of members, by `status`.
 *
 * @category metrics
 * @since 0.1.0
 */
export const members = Metric.gauge("gossip_members", { description: "Number of members" })
