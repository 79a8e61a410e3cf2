/** A search for a member that is declared dead without a suspicion timeout, although its process was not killed. */
import { Metrics as MembershipMetrics } from "@effect-gossip/core/Membership"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import { durationOf } from "../../../../testkit/src/internal/faults/faultExtent.ts"
import * as Plant from "../../planted/plant.ts"

/** The shortest suspicion timeout of a small cluster is 4 s. */
const early = 3500

/** Whether a fault can keep all answers of a member away for half a second. */
const silences = (fault: Fault.Fault): boolean =>
  fault._tag === "Link"
    ? fault.link.duplication === undefined && (fault.link.loss ?? 1) > 0.4
    : fault._tag === "Block"
    ? fault.protocol === "UDP"
    : ["Pause", "Partition", "OneWayPartition"].includes(fault._tag)

const noFalseDeath = Invariant.ofEvents("only a killed process is dead early", (sim) => {
  /** The id and the first incarnation of each node's process, unless it was killed or has crashed. */
  const processes = new Map<string, { readonly id: string; incarnation?: number | undefined }>()
  for (const { id, name } of sim.nodes) processes.set(name, { id })
  const suspectedAt = new Map<string, number>()
  const faults: Array<{ readonly fault: Fault.Fault; readonly at: number }> = []
  // the documented limit: a member that falls silent just when its proxy restarts looks like a killed one
  const isExcused = (now: number) =>
    faults.some(({ at: resetAt, fault }) =>
      fault._tag === "ResetConnections" && now - resetAt < early &&
      faults.some(({ at, fault }) => silences(fault) && at + durationOf(fault) > resetAt)
    )
  return (event) => {
    if (event._tag === "FaultBegan") faults.push(event)
    if (event._tag === "NodeStarted") processes.set(event.node, { id: event.id ?? event.node })
    if (event._tag === "NodeCrashed") processes.delete(event.node)
    if (event._tag !== "MemberChanged") return undefined
    const { at, change, incarnation, member, node } = event
    const own = processes.get(node)
    if (own?.id === member) own.incarnation ??= incarnation
    const key = `${member} ${incarnation}`
    if (change === "Suspected" && !suspectedAt.has(key)) suspectedAt.set(key, at)
    if (change !== "Died" || at - (suspectedAt.get(key) ?? -Infinity) >= early || isExcused(at)) return undefined
    // a node that is stopping has no counters that the test could read
    if (!sim.running().includes(node)) return undefined
    // the suspicions of a node that is still starting are not observed, so its deaths can look early
    if (sim.count(node, MembershipMetrics.probes, { result: "refused" }) === 0) return undefined
    const isWrong = [...processes.values()].some((each) => each.id === member && each.incarnation! <= incarnation!)
    return isWrong ? `${node} declares ${member} dead, but its process was not killed` : undefined
  }
})

/** Turns each drawn reset into a restart of a proxy, and puts a firewall that rejects TCP around each pause. */
const sharpen = (fault: Fault.Fault): Fault.Schedule =>
  fault._tag === "ResetConnections"
    ? [Fault.rejectTcp(fault.group, { at: fault.at, for: 3000 }), fault]
    : fault._tag === "Pause"
    ? [Fault.rejectTcp([fault.node], { at: Math.max(0, fault.at - 2000), for: 6000 }), fault]
    : [fault]

export const search = (size: number, seeds: number, maxShrinks = 50) => {
  const nodes = Array.from({ length: size }, (_, index) => `n${index}`)
  const faults = Fault.arbitraryUnsafe(nodes, {
    kinds: ["Kill", "Crash", "Pause", "Partition", "OneWayPartition", "Link", "Block", "ResetConnections"],
    operations: Operation.kinds,
    maxOperations: 1,
    minFaults: 4,
    maxFaults: 10,
    from: "1 second",
    within: "20 seconds",
    longest: "5 seconds"
  })
  return Simulation.explore({
    nodes,
    seeds,
    maxShrinks,
    hosts: { "gossip.local": ({ node, running }) => running.length === 0 ? [node] : running },
    gossip: { seeds: ["gossip.local"] },
    faults: Arbitrary.map(faults, (schedule): Fault.Schedule => schedule.flatMap(sharpen)),
    invariants: [noFalseDeath],
    checkEvery: "1 second",
    settle: "2 seconds"
  })
}

export const assertFinds = (plant: Plant.Plant) =>
  assert.include(Simulation.format(Plant.during(plant, () => search(3, 300, 0))), "its process was not killed")
