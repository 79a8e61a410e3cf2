import { ceilLog } from "../../../internal/numbers/math.ts"
import type { Options } from "../../Heartbeat.ts"
import { suspicionTimeout } from "../detection/suspicionTimeout.ts"
import { spreadTime } from "../dissemination/updateGossip.ts"
import { silenceAt } from "./arrivalWindow.ts"

/** The options of `Heartbeat`, with times in milliseconds. */
export type HeartbeatSettings = typeof Options.Type

/**
 * Size of a digest in bytes: 12 bytes for the member's fingerprint and generation, and up to 4 for a usual heartbeat
 * counter. A digest is the entry about one member in a heartbeat message.
 */
const digestSize = 16

/** Upper bound for the size of a message without its digests. */
export const messageOverhead = 40

/**
 * Average number of rounds that a node needs to send the digest of each member once. The result is 1 if all digests fit
 * into one datagram.
 */
export const roundsForAll = (clusterSize: number, maxDatagramSize: number): number =>
  Math.max(1, clusterSize * digestSize / Math.max(digestSize, maxDatagramSize - messageOverhead))

/**
 * Number of rounds until a heartbeat has reached all members with near certainty. In each round, the number of members
 * that have the heartbeat grows by more than half (Karp et al. 2000). Reaching the last few members doubles the number
 * of rounds, and two more are a margin. For example, 100 members need 2 * 7 + 2 = 16 rounds.
 */
export const spreadRounds = (clusterSize: number): number => 2 * ceilLog(Math.max(2, clusterSize), 2) + 2

/**
 * Returns the settings for the code that Heartbeat shares with Swim. These settings are the defaults of Swim, scaled to
 * `gossipInterval`. But a suspicion has a fixed duration, because φ (how unusual the silence of a member is) already
 * expresses how certain the suspicion is.
 */
export const gossipSettings = (settings: HeartbeatSettings) => {
  const { gossipInterval, phiThreshold } = settings
  return {
    ...settings,
    probeInterval: gossipInterval,
    gossipInterval: gossipInterval / 5,
    gossipNodes: 3,
    gossipToTheDead: 30 * gossipInterval,
    retransmitMultiplier: 4,
    suspicionMultiplier: 4,
    suspicionMaxMultiplier: 1,
    // Periodic syncs are unnecessary, because each heartbeat message carries a hash of the sender's member table.
    syncInterval: Infinity,
    // This process counts as paused if a timer is late by more than this time. It is a quarter of the silence after
    // which a member is suspected.
    pauseTolerance: Math.max(20, silenceAt(phiThreshold) * gossipInterval / 4)
  }
}

/** Number of recent heartbeat intervals that a node keeps for each member, as in Cassandra. */
export const sampleWindow = 1000

/** Upper bound for the average interval between the heartbeats of a member. A new member starts with this interval. */
export const maxInterval = ({ gossipInterval }: HeartbeatSettings): number => 2 * gossipInterval

/** Maximum size of the messages in a datagram of the usual size, in bytes. */
const usualDatagramSize = 1390

/** Returns the longest time until all nodes know that a member has failed, in milliseconds. */
export const detectionTime = (settings: HeartbeatSettings, nodes: number): number => {
  const { gossipInterval, phiThreshold } = settings
  const gossip = gossipSettings(settings)
  // The member's last heartbeat still spreads after its failure. Only then does φ begin to grow towards the threshold.
  const silence = silenceAt(phiThreshold) * maxInterval(settings) + spreadRounds(nodes) * gossipInterval
  // Both steps take longer if the digests need several datagrams, and a node looks at φ only once per round.
  const untilSuspected = roundsForAll(nodes, usualDatagramSize) * silence + gossipInterval
  const untilDead = untilSuspected + suspicionTimeout(gossip.suspicionMultiplier, nodes, gossipInterval)
  return untilDead + spreadTime(gossip, nodes)
}
