/**
 * The protocols under test, with options for the conformance suite. The time limits are computed from the parameters of
 * each protocol, so that they are valid for every cluster size.
 */
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import * as Swim from "@effect-gossip/core/Swim"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import { suspicionTimeout } from "../../src/membership/internal/detection/suspicionTimeout.ts"
import { spreadTime } from "../../src/membership/internal/dissemination/updateGossip.ts"
import * as DetectorInvariants from "../support/detectorInvariants.ts"
import type * as MembershipSuite from "./suite/MembershipSuite.ts"

/** Options for testing a protocol with a given cluster size. */
interface Tested {
  readonly options: MembershipSuite.Options
  /**
   * Options for searches with random faults: the protocol with more frequent reconnect attempts, and the maximum time
   * from the last fault until all nodes agree.
   */
  readonly searched: { readonly membership: MembershipSuite.Options["membership"]; readonly within: Duration.Duration }
}

const reconnectInterval = 5000

/**
 * Number of reconnect attempts that are almost always enough to find a live node. See `healing` in the `bounds` of each
 * protocol.
 */
const tries = 4

const swim = (nodes: number): Tested => {
  const { probeInterval, suspicionMaxMultiplier, suspicionMultiplier } = Swim.defaults
  const suspicion = suspicionTimeout(suspicionMultiplier, nodes, probeInterval)
  // in the worst case, the member is probed after two intervals, and no other node confirms the suspicion
  const crashed = 2 * probeInterval + suspicion * suspicionMaxMultiplier + spreadTime(Swim.defaults, nodes)
  return {
    options: { membership: Swim.layer(), bounds: { crashed } },
    searched: {
      membership: Swim.layer({ reconnectInterval }),
      // allow extra time, because probes take longer on a node with bad local health
      within: Duration.millis(crashed + tries * reconnectInterval + Swim.defaults.localHealthMax * probeInterval)
    }
  }
}

const heartbeat = (nodes: number): Tested => {
  const { detection, healing } = Effect.runSync(Heartbeat.bounds(nodes))
  return {
    options: { membership: Heartbeat.layer(), bounds: { crashed: detection, healed: healing } },
    searched: {
      membership: Heartbeat.layer({ reconnectInterval }),
      within: Effect.runSync(Heartbeat.bounds(nodes, { reconnectInterval })).healing
    }
  }
}

const clusterBus = (nodes: number): Tested => {
  // a node that cannot reach some members pings all others several times per timeout; in a large cluster, a longer
  // timeout limits this traffic
  const nodeTimeout = nodes < 20 ? 2000 : nodes < 100 ? 5000 : 15_000
  const { detection } = Effect.runSync(ClusterBus.bounds(nodes, { nodeTimeout }))
  return {
    options: {
      membership: ClusterBus.layer({ nodeTimeout }),
      bounds: {
        // add the latency of four datagrams, at most 120 ms each: a missed ping, the next ping, a report and a FAIL
        crashed: Duration.sum(detection, Duration.millis(500)),
        // two nodes that join at the same time learn of each other through gossip within half a timeout, because every
        // member is pinged by then
        joined: Duration.millis(Math.max(5000, nodeTimeout / 2 + 500))
      },
      // the outage must outlast failure reports (two timeouts) and handshakes (three timeouts)
      outage: Math.max(40_000, 4 * nodeTimeout),
      minorityDeclaresDeath: false
    },
    searched: {
      membership: ClusterBus.layer({ nodeTimeout, reconnectInterval }),
      // all members learn the result of the last attempt within one more timeout
      within: Duration.sum(
        Effect.runSync(ClusterBus.bounds(nodes, { nodeTimeout, reconnectInterval })).healing,
        Duration.millis(nodeTimeout)
      )
    }
  }
}

/** The protocols by name. Each function returns the test options for a cluster size. */
export const protocols: { readonly [name: string]: (nodes: number) => Tested } = {
  Swim: swim,
  Heartbeat: heartbeat,
  ClusterBus: clusterBus
}

/**
 * Returns options for a search with random faults. After the faults, all nodes must agree. With ClusterBus every
 * crashed node restarts, because without a majority no node could be declared dead.
 */
export const searchOf = (
  name: string,
  nodes: number,
  faults: Fault.Bounds
): Omit<Simulation.ExploreOptions, "seeds"> => {
  const { options, searched: { membership, within } } = protocols[name]!(nodes)
  // Corruption is no default, but it tests the decoders of the protocol.
  const bounds: Fault.Bounds = { kinds: [...Fault.kinds, "MissingLink", "Corruption"], ...faults }
  return {
    nodes,
    // nodes that are new or have a new address find the others through this host name
    hosts: { "gossip.local": ({ node, running }) => running.length === 0 ? [node] : running },
    gossip: { seeds: ["gossip.local"] },
    parts: membership,
    title: `${nodes} nodes with ${name}`,
    faults: options.minorityDeclaresDeath === false ? { ...bounds, stayDown: false } : bounds,
    invariants: [...Invariant.membership({ within }), DetectorInvariants.bystanders({ within })],
    // check less often in a large cluster, because a check compares every pair of nodes
    checkEvery: Math.max(200, 10 * nodes)
  }
}
