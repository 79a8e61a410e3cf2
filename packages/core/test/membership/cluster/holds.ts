/**
 * Helpers for the cluster tests.
 */
import type { Status } from "@effect-gossip/core/Membership"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Effect from "effect/Effect"

/** Returns the number of members with each status, added up over the member lists of all running nodes. */
export const statuses = (sim: Simulation.Simulation) =>
  Effect.gen(function*() {
    const counts: { [S in Status]: number } = { Alive: 0, Suspect: 0, Dead: 0, Left: 0 }
    for (const name of sim.running()) {
      for (const member of yield* sim.knownMembers(name)) counts[member.status]++
    }
    return counts
  })
