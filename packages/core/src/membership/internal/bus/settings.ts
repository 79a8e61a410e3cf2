import type { Options } from "../../ClusterBus.ts"

/** The options of `ClusterBus`, with times in milliseconds. */
export type BusSettings = typeof Options.Type

/**
 * Time between two checks of all members, in milliseconds: 100 as in Redis's `clusterCron`, or less if `nodeTimeout` is
 * short.
 */
export const tickOf = ({ nodeTimeout }: BusSettings): number => Math.min(100, Math.floor(nodeTimeout / 20))

/**
 * Number of pings per `nodeTimeout` that the node sends to a member that does not answer. The node retries because
 * datagrams can be lost.
 */
export const retriesPerTimeout = 8

/**
 * Time for which a node that has just joined waits for the members to ping it, in milliseconds. Afterwards it pings the
 * members that have not done so.
 */
export const introductionTime = (settings: BusSettings): number => 5 * tickOf(settings)

/** Time for which a failure report is valid, in milliseconds: Redis's `CLUSTER_FAIL_REPORT_VALIDITY_MULT`. */
export const reportValidity = ({ nodeTimeout }: BusSettings): number => 2 * nodeTimeout

/**
 * Number of failing members that one message can report, assuming 32 bytes for each member's name and address.
 */
const reportsPerMessage = 17

/**
 * Longest time until all members know of a failure, in milliseconds, if no datagram is lost. It is the sum of three
 * steps, and each step can be delayed until the next check of all members (`tickOf`):
 *
 * - The next ping to the failed member is sent at most half a `nodeTimeout` after its last pong.
 * - One `nodeTimeout` later, the sender marks the member as possibly failed (PFAIL).
 * - Within another half `nodeTimeout`, the nodes have reported the PFAIL to each other. If many members fail at once,
 *   the reports need several messages, and this step takes that many times longer.
 */
export const detectionTime = (settings: BusSettings, clusterSize: number): number => {
  const { nodeTimeout } = settings
  const pingInterval = nodeTimeout / 2
  // At most half of the members can fail at once, because the others must be a majority.
  const maxFailing = clusterSize / 2
  // In each interval, a node sends each peer two messages with reports: a ping, and the pong for that peer's ping.
  const reportIntervals = Math.max(1, Math.ceil(maxFailing / (2 * reportsPerMessage)))
  return pingInterval + nodeTimeout + reportIntervals * pingInterval + 3 * tickOf(settings)
}
