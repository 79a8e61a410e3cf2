/** Reads the status of simulated nodes from outside, as `effect-gossip doctor` does. */
import { Overview, Status } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { Clock, Effect } from "effect"

export const document = Status.Status.use(({ get }) => get)

export const observe = Effect.fnUntraced(function*(sim: Simulation.Simulation) {
  const now = yield* Clock.currentTimeMillis
  const documents = yield* Effect.forEach(sim.running(), (name) => sim.peek(name, document))
  return Overview.compare(documents.map((document) => ({ document, askedAt: now, receivedAt: now })))
})

/** Returns the kind of each problem, followed by its nodes. */
export const summarize = ({ problems }: { readonly problems: ReadonlyArray<Status.Problem> }) =>
  problems.map(({ kind, nodes }) => [kind, ...nodes.toSorted()].join(" "))

export const diagnose = (sim: Simulation.Simulation) => Effect.map(observe(sim), summarize)

export const recovers = (sim: Simulation.Simulation) =>
  sim.until(Effect.map(diagnose(sim), (all) => all.length === 0), { atMost: "65 seconds", every: "5 seconds" })
