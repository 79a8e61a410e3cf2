/** Describes each membership protocol in its own terms. The numbers are the defaults of the production code. */
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import * as Swim from "@effect-gossip/core/Swim"
import type { Crash } from "../run/crash.ts"
import type { Settings } from "../run/scenario.ts"

export interface Detector {
  readonly title: string
  readonly summary: string
  /** The names of the two opinions, and of the messages that spread them. */
  readonly suspect: string
  readonly dead: string
  /** `by` is the subject of a sentence, and `node` is the crashed node. */
  readonly steps: Record<Exclude<keyof Crash["milestones"], "known">, (by: string, node: string) => string>
}

export const { phiThreshold } = Heartbeat.defaults

const nodeTimeout = `${ClusterBus.defaults.nodeTimeout / 1000} s`

export const detectors: Record<Settings["detector"], Detector> = {
  swim: {
    title: "SWIM",
    summary: "Swim, the default: each node pings one peer per second. A peer that does not answer is suspected, and is "
      + "dead unless it refutes the suspicion in time.",
    suspect: "suspect",
    dead: "dead",
    steps: {
      asked: (by, node) => `${by} pings ${node}. Without an ack, it asks ${Swim.defaults.indirectProbes} peers to try.`,
      suspected: (by, node) => `${by} suspects ${node}, and gossips the suspicion.`,
      declared: (by, node) => `${by} declares ${node} dead, because no refutation has come.`
    }
  },
  phi: {
    title: "φ accrual",
    summary:
      "Heartbeat: the nodes gossip their heartbeat counters. The longer a counter stands still, the higher φ gets. "
      + "The ring around each node shows its φ for the crashed node.",
    suspect: "suspect",
    dead: "dead",
    steps: {
      asked: (by, node) => `${by} gets no answer from ${node}. That proves nothing: only φ counts.`,
      suspected: (by, node) => `${by} suspects ${node}, because its φ has reached ${phiThreshold}.`,
      declared: (by, node) => `${by} declares ${node} dead, because no refutation has come.`
    }
  },
  bus: {
    title: "Redis Cluster",
    summary:
      "ClusterBus: PFAIL is the opinion of one node, and FAIL needs a majority of all nodes. If you cut the network, "
      + "a side without a majority stays at PFAIL.",
    suspect: "PFAIL",
    dead: "FAIL",
    steps: {
      asked: (by, node) => `${by} sends ${node} a PING, and gets no PONG.`,
      suspected: (by, node) => `${by} marks ${node} as PFAIL after ${nodeTimeout}, and reports that to its peers.`,
      declared: (by) => `${by} has PFAIL reports from a majority, and sends FAIL to all.`
    }
  }
}
