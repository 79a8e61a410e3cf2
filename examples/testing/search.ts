/** The simulation of both versions, and the search for faults that break them. */
import type { Membership } from "@effect-gossip/core/Membership"
import * as Swim from "@effect-gossip/core/Swim"
import { type Fault, Simulation } from "@effect-gossip/testkit"
import * as Effect from "effect/Effect"
import type * as Layer from "effect/Layer"
import { neverTwo, oneAtLast } from "./invariant.ts"
import { layerByLease, layerByView, type Leader } from "./leader.ts"

/** A version of the leader election. */
export interface Version {
  readonly name: string
  readonly summary: string
  readonly layer: Layer.Layer<Leader, never, Membership>
}

const names = ["n0", "n1", "n2"]
const size = { nodes: names.length }

export const byView: Version = {
  name: "by view",
  summary: "the live node with the lowest name leads, if it sees a majority",
  layer: layerByView(size)
}

export const byLease: Version = {
  name: "by lease",
  summary: "the same, but the node also needs promises of a majority",
  layer: layerByLease(size)
}

/** Returns the options of a simulation with three nodes. */
export const cluster = ({ layer }: Version) => ({
  nodes: names,
  gossip: { seeds: names },
  parts: Swim.layer({ reconnectInterval: "5 seconds" }),
  layer,
  invariants: [neverTwo, oneAtLast],
  checkEvery: "200 millis" as const
})

/** Bounds of the random faults. They start after the first election, and last long enough to cause a new one. */
export const bounds: Fault.Bounds = {
  kinds: ["Crash", "Pause", "ClockJump", "ClockDrift", "Partition", "OneWayPartition", "Link"],
  maxFaults: 4,
  from: "16 seconds",
  within: "40 seconds",
  shortest: "5 seconds",
  longest: "20 seconds"
}

/** Tries one seed after another until a run fails. Between two runs, other fibers can run, so that Ctrl-C works. */
export const search = Effect.fnUntraced(function*(
  version: Version,
  seeds: number,
  onRun: (runs: number) => Effect.Effect<void> = () => Effect.void
) {
  let faults = 0
  for (let seed = 0; seed < seeds; seed++) {
    yield* Effect.andThen(onRun(seed + 1), Effect.yieldNow)
    const outcome = Simulation.explore({
      ...cluster(version),
      seeds: [seed],
      faults: bounds,
      title: `a leader ${version.name}`
    })
    if (outcome._tag === "Failed") return { ...outcome, runs: seed + 1 }
    faults += outcome.faults
  }
  return { _tag: "Passed", runs: seeds, faults } satisfies Simulation.Passed
})

/** Replays one run and records its timeline. */
export const replay = (version: Version, { faults, seed }: Simulation.Attempt) =>
  Simulation.record({ ...cluster(version), seed, faults, title: `a leader ${version.name}` }, () => Effect.void)
