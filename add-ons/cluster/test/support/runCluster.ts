/** A shorthand for simulations with `ClusterTest.layer`. */
import type { SimulatedNetworkError } from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import type * as Exit from "effect/Exit"
import type * as Layer from "effect/Layer"
import { type ClusterOptions, layer, type Services, type StartError } from "../../src/ClusterTest.ts"

/** Options of {@link runCluster}. `layer` contains the entities, singletons and crons. */
export interface RunOptions<R = never, E = never>
  extends Omit<Simulation.RunOptions<R | Services, E | StartError>, "layer">, ClusterOptions
{
  readonly layer: Layer.Layer<R, E, Simulation.Services | Services>
}

/** Like `Simulation.runSyncExit`, with Effect Cluster on each node. */
export const runCluster = <A, E, R = never, E2 = never>(
  { layer: application, leaseDuration, persistMessages, shardingConfig, ...options }: RunOptions<R, E2>,
  program: Simulation.Program<A, E, R | Services>
): Exit.Exit<A, E | Simulation.SimulationError | SimulatedNetworkError> =>
  Simulation.runSyncExit(
    { ...options, layer: layer(application, { leaseDuration, persistMessages, shardingConfig }) },
    program
  )
