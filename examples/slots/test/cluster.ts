/** The six nodes in the simulator. */
import type { Simulation } from "@effect-gossip/testkit"
import * as Effect from "effect/Effect"
import { ClusterState } from "../ClusterState.ts"
import { execute } from "../commands.ts"
import { Keys } from "../Keys.ts"
import { layerBus, layerNode } from "../node.ts"
import { names } from "../slots.ts"

export type Services = ClusterState | Keys
export type Sim = Simulation.Simulation<Services>

export const cluster = { nodes: names, gossip: { seeds: names }, parts: () => layerBus, layer: layerNode }

export const send = (sim: Sim, name: string, command: string) => sim.peek(name, execute(command.split(" ")))

export const stateOf = (sim: Sim, name: string) => sim.peek(name, ClusterState.use(({ get }) => get))

export const entriesOf = (sim: Sim, name: string) => sim.peek(name, Keys.use(({ entries }) => entries))

/** Waits until a node has a key, or any keys at all. */
export const awaitKeys = (sim: Sim, name: string, key?: string) =>
  sim.until(
    Effect.map(entriesOf(sim, name), (entries) => entries !== undefined && (key === undefined || entries.has(key))),
    { atMost: "30 seconds", every: "100 millis" }
  )
