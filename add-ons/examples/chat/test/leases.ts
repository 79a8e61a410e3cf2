/** The search for deploys and faults that give a lease two holders, or leave a shard without an owner. */
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Invariant } from "@effect-gossip/testkit"
import { Effect } from "effect"
import { Room } from "../rooms.ts"
import { historyOf, lobby } from "./history.ts"
import { settle } from "./invariants.ts"
import { cluster, faults, type Services } from "./search.ts"

const recovers = Invariant.always<Services>(
  "in the end, each shard has its owner, the pages know the host of the lobby, and the cron job runs",
  Effect.fnUntraced(function*(sim) {
    const { overAt, tabs } = historyOf(sim)
    if (sim.now() < overAt + settle) return
    if (!(yield* ClusterTest.isServed(sim))) return yield* Effect.fail("a shard is not at its runner")
    const runner = yield* Effect.orDie(ClusterTest.runnerOf(sim, Room, lobby))
    const { id } = sim.nodes.find(({ name }) => name === runner)!
    for (const { chimedAt = 0, host, node } of tabs) {
      if (host !== id) return yield* Effect.fail(`a tab at ${node} shows the host ${host} instead of ${id}`)
      if (chimedAt < overAt) return yield* Effect.fail(`a tab at ${node} has had no chime since ${chimedAt} ms`)
    }
  })
)

// leases need clock rates that differ by less than 10%
const bounds: Fault.Bounds = { ...faults, driftRates: [0.96, 1.04], longest: 20_000, moves: true }

export const leaseSearch = {
  ...cluster,
  invariants: new Array<Invariant.Invariant<Services>>(LeaseTest.oneHolder, ClusterTest.oneOwner, recovers),
  checkEvery: 200,
  faults: Fault.arbitraryUnsafe(["n0", "n1", "n2"], bounds)
}
