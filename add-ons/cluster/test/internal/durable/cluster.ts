/** Runs a test of the entity in `scripts.ts` on a simulated cluster. */
import type { Simulation } from "@effect-gossip/testkit"
import { Effect, Exit, Layer } from "effect"
import type { Sharding } from "effect/cluster/Sharding"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import { EntityStore } from "../../../src/EntityStore.ts"
import { runCluster, type RunOptions } from "../../support/runCluster.ts"
import { Box, call, outcome } from "./scripts.ts"

export type Sim = Simulation.Simulation<ClusterTest.Services>

export interface Cluster {
  readonly sim: Sim
  /** The node that hosts the entity `a` at the start, and another one. */
  readonly owner: string
  readonly other: string
  /** Runs a script of the entity `a`, called from `other`. */
  readonly run: (name: string, text?: string) => Effect.Effect<string, Simulation.SimulationError>
  /** Starts an effect on a node. It goes on in the background. */
  readonly start: <A, E>(
    node: string,
    effect: Effect.Effect<A, E, Sharding>
  ) => Effect.Effect<unknown, Simulation.SimulationError>
}

export const inCluster = <E, E2>(
  layer: Layer.Layer<never, E2, ClusterTest.Services>,
  program: (cluster: Cluster) => Effect.Effect<void, E>,
  options?: Partial<Pick<RunOptions, "allowDefects" | "nodes" | "shardingConfig">>
) => {
  const shardingConfig = { shardsPerGroup: 12, ...options?.shardingConfig }
  const exit = runCluster(
    { nodes: 3, seed: 0, layer, ...options, shardingConfig },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds", every: "500 millis" })
        const owner = yield* ClusterTest.runnerOf(sim, Box, "a")
        const other = sim.running().find((name) => name !== owner) ?? owner
        yield* program({
          sim,
          owner,
          other,
          run: (name, text) => sim.on(other, outcome(call("a", name, text))),
          start: (node, effect) => sim.on(node, Effect.forkScoped(effect))
        })
      })
  )
  if (Exit.isFailure(exit)) Effect.runSync(exit)
}

/** Replaces operations of the store in the context. */
export const changeStore = (change: (store: EntityStore["Service"]) => Partial<EntityStore["Service"]>) =>
  Layer.effect(EntityStore, Effect.map(EntityStore, (store) => ({ ...store, ...change(store) })))
