/** The search for deploys and faults that give a lease two holders, or leave a shard without an owner. */
import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Fault, Invariant, Operation, type Simulation } from "@effect-gossip/testkit"
import { Arbitrary, Effect } from "effect"
import { Room } from "../rooms.ts"
import { historyOf, lobby } from "./history.ts"
import { settle } from "./invariants.ts"
import { cluster, faults, layerOf, type Services } from "./search.ts"

/** Named voters grant nothing after most of them have gone for good, for example after two crashes. */
const hasGrantor = (sim: Simulation.Simulation<Services>, voters: ReadonlyArray<string> | undefined) =>
  voters === undefined ||
  sim.nodes.filter(({ id, name }) => voters.includes(id) && sim.running().includes(name)).length > voters.length / 2

const recovers = (voters: ReadonlyArray<string> | undefined) =>
  Invariant.always<Services>(
    "in the end, each shard has its owner, the pages know the host of the lobby, and the cron job runs",
    Effect.fnUntraced(function*(sim) {
      const { overAt, tabs } = historyOf(sim)
      if (sim.now() < overAt + settle || !hasGrantor(sim, voters)) return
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

/** Turns an operation into one that keeps the voters. Otherwise most runs would end without leases, and prove little. */
const keepVoters = (fault: Fault.Fault): Fault.Fault => {
  if (fault._tag === "Scale") return { ...fault, nodes: Math.max(3, fault.nodes) }
  if (fault._tag !== "RollingDeploy" && fault._tag !== "BlueGreen") return fault
  const { at, cutOff, startup, version } = fault
  return Operation.rollingDeploy({ names: "same", at, cutOff, startup, version })
}

const schedules = Fault.arbitraryUnsafe(["n0", "n1", "n2"], bounds)

const searchOf = (voters?: ReadonlyArray<string>) => ({
  ...cluster,
  layer: layerOf(voters),
  invariants: new Array<Invariant.Invariant<Services>>(Invariant.leases, ClusterTest.oneOwner, recovers(voters)),
  checkEvery: 200,
  faults: voters === undefined ? schedules : Arbitrary.map(schedules, (schedule) => schedule.map(keepVoters))
})

export const searches = { "a store": searchOf(), voters: searchOf(["n0", "n1", "n2"]) }
