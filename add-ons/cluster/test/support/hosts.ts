/** Runs one program against the same entities in a simulated cluster, and in `EntityTest`. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { Effect, Layer } from "effect"
import type { Sharding } from "effect/cluster/Sharding"
import { TestClock } from "effect/testing"
import * as ClusterTest from "../../src/ClusterTest.ts"
import * as EntityTest from "../../src/EntityTest.ts"

export interface Host {
  readonly name: string
  /** The number of processes that run the program, one after another. */
  readonly callers: number
  /** Returns the result of each caller. `ofCluster` is provided to the layer of the cluster. */
  readonly run: <A, E, E2>(
    entities: Layer.Layer<never, E2, Sharding>,
    program: Effect.Effect<A, E, Sharding>,
    ofCluster?: Layer.Layer<never>
  ) => Promise<ReadonlyArray<A>>
}

/** Each entity is local to one of the two callers, and remote to the other. */
export const twoRunners: Host = {
  name: "ClusterTest",
  callers: 2,
  run: async (entities, program, ofCluster = Layer.empty) => {
    const layer = Layer.provide(ClusterTest.layer(entities, { shardingConfig: { shardsPerGroup: 2 } }), ofCluster)
    return Simulation.runSync(
      { nodes: 2, layer },
      (sim) => Effect.andThen(sim.advance("3 seconds"), Effect.forEach(["n0", "n1"], (name) => sim.on(name, program)))
    )
  }
}

const entityTest: Host = {
  name: "EntityTest",
  callers: 1,
  run: async (entities, program, ofCluster = Layer.empty) => {
    const layer = Layer.provide(EntityTest.layer(entities), [ofCluster, TestClock.layer()])
    return [await Effect.runPromise(Effect.provide(program, layer))]
  }
}

export const hosts: ReadonlyArray<Host> = [twoRunners, entityTest]
