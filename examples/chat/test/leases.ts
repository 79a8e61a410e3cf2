/** The search for deploys and faults that give a lease two holders, or leave a shard without an owner. */
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Invariant, type Simulation } from "@effect-gossip/testkit"
import { Effect } from "effect"
import { historyOf } from "./history.ts"
import { settle } from "./invariants.ts"
import { cluster, faults, layerOf, type Services } from "./search.ts"

/** Named voters grant nothing after most of them have gone for good, for example in a deploy with new names. */
const hasGrantor = (sim: Simulation.Simulation<Services>, voters: ReadonlyArray<string> | undefined) =>
  voters === undefined ||
  sim.nodes.filter(({ id, name }) => voters.includes(id) && sim.running().includes(name)).length > voters.length / 2

const recovers = (voters: ReadonlyArray<string> | undefined) =>
  Invariant.always<Services>(
    "in the end, each shard has its owner, the lobby answers, and the cron job runs",
    Effect.fnUntraced(function*(sim) {
      const { overAt, tabs } = historyOf(sim)
      if (sim.now() < overAt + settle || !hasGrantor(sim, voters)) return
      if (!(yield* ClusterTest.isServed(sim))) return yield* Effect.fail("a shard is not at its runner")
      for (const { chimedAt = 0, hasRecent, node } of tabs) {
        if (hasRecent !== true) return yield* Effect.fail(`the lobby has not answered a tab at ${node}`)
        if (chimedAt < overAt) return yield* Effect.fail(`a tab at ${node} has had no chime since ${chimedAt} ms`)
      }
    })
  )

const searchOf = (voters?: ReadonlyArray<string>) => ({
  ...cluster,
  layer: layerOf(voters),
  invariants: new Array<Invariant.Invariant<Services>>(Invariant.leases, ClusterTest.oneOwner, recovers(voters)),
  checkEvery: 200,
  // leases need clock rates that differ by less than 10%
  faults: { ...faults, driftRates: [0.96, 1.04], longest: 20_000 }
})

export const searches = { "a store": searchOf(), voters: searchOf(["n0", "n1", "n2"]) }
