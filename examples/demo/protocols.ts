/** The membership protocols of the demo, and how their behaviour differs. */
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import type { GossipError } from "@effect-gossip/core/Gossip"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import type { MembershipProtocol } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import * as Duration from "effect/Duration"
import type * as Layer from "effect/Layer"

/** A membership protocol. */
export interface Protocol {
  /** Short description. */
  readonly about: string
  /** The layer of the protocol, with short timeouts, so that the demo is short. */
  readonly layer: Layer.Layer<MembershipProtocol, GossipError>
  /** How long a process stays paused, at most, after it is first suspected. */
  readonly pauseTimeout: Duration.Input
  /** Whether a suspected process always has a higher incarnation after it has resumed. */
  readonly refutes: boolean
}

export const protocols = {
  swim: {
    about: "probes, suspicion and gossip",
    layer: Swim.layer(),
    // Resume the process early enough to refute the suspicion, which lasts at least `suspicionMultiplier` probe
    // intervals.
    pauseTimeout: Duration.times(
      Duration.fromInputUnsafe(Swim.defaults.probeInterval),
      Swim.defaults.suspicionMultiplier / 2
    ),
    refutes: true
  },
  heartbeat: {
    about: "gossiped heartbeats, suspicion by φ",
    layer: Heartbeat.layer({ gossipInterval: "200 millis" }),
    pauseTimeout: "2 seconds",
    refutes: true
  },
  "cluster-bus": {
    about: "pings, a majority decides",
    layer: ClusterBus.layer({ nodeTimeout: "2 seconds" }),
    pauseTimeout: "1 second",
    // Until a majority agrees, a suspicion ends as soon as the member responds. This needs no new incarnation.
    refutes: false
  }
} satisfies { readonly [name: string]: Protocol }

export type Name = keyof typeof protocols

export const names = Object.keys(protocols) as [Name, ...Array<Name>]

export const get = (name: Name): Protocol => protocols[name]
