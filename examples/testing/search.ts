/** The search for faults that break a leader election. */
import { Swim } from "@effect-gossip/core"
import { type Fault, Simulation } from "@effect-gossip/testkit"
import { neverTwo, oneAtLast } from "./invariant.ts"
import type { Election } from "./leader.ts"

const names = ["n0", "n1", "n2", "n3", "n4"]

/** Returns the options of a simulation in which each node runs the election. */
export const cluster = (election: Election) => ({
  nodes: names,
  gossip: { seeds: names },
  parts: Swim.layer({ reconnectInterval: "5 seconds" }),
  layer: election({ nodes: names.length }),
  invariants: [neverTwo, oneAtLast],
  checkEvery: "200 millis" as const
})

/** Bounds of the random faults. They start after the first election, and last long enough to cause a new one. */
const faults: Fault.Bounds = {
  kinds: ["Crash", "Pause", "ClockJump", "ClockDrift", "Partition", "OneWayPartition", "Link"],
  maxFaults: 4,
  from: "16 seconds",
  within: "40 seconds",
  shortest: "5 seconds",
  longest: "20 seconds"
}

/** Tries one random seed after another until a run fails. In a test, pass such options to `it.simulation` instead. */
export const search = (election: Election) =>
  Simulation.explore({ ...cluster(election), seeds: 10, faults, title: "a leader election" })
