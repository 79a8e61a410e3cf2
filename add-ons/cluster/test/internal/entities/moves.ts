/** Moves the entities of one runner, while processes of each kind call them. */
import { Membership } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { Effect, Layer } from "effect"
import type { Sharding } from "effect/cluster"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as GossipCluster from "../../../src/GossipCluster.ts"
import { layer as layerDatabase } from "../shards/database/simulatedDatabase.ts"

export const nodeName = Effect.flatMap(Membership.Membership, ({ self }) => Effect.map(self, ({ id }) => id))

/** With these ids and shards, some entities move when `n1` joins `n0`. */
export const ids = ["a", "b", "c", "d"]
const shardingConfig = { shardsPerGroup: 4 }

export type Sim = Simulation.Simulation<Sharding.Sharding>

type Entities = Layer.Layer<never, never, Sharding.Sharding | Simulation.Services>
type Node = Layer.Layer<Sharding.Sharding, Error, Simulation.Services>

/** The runner `n0`. A node with the name `client` hosts no entities. */
export const cluster = (entities: Entities, storage: "leases" | "messages" | "byo" = "leases") => ({
  nodes: 1,
  minimumLogLevel: "None" as const,
  hosts: { service: ({ running }: Simulation.Lookup) => running },
  gossip: { seeds: ["service"] },
  layer: ({ name }: { readonly name: string }): Node => {
    const isClient = name === "client"
    if (storage === "byo") {
      const runner = GossipCluster.layer({ storage, shardingConfig, clientOnly: isClient })
      return entities.pipe(Layer.provideMerge(runner), Layer.provide(layerDatabase))
    }
    return ClusterTest.layer(entities, {
      persistMessages: storage === "messages",
      shardingConfig: { ...shardingConfig, ...isClient && { assignedShardGroups: [] } }
    })
  }
})

/** In each situation, `caller` calls the entities at `n0`. Then `move` gives some or all of them to `n1`. */
export const situations = {
  "a runner joins, with a local caller": { caller: "n0", move: (sim: Sim) => sim.join("n1") },
  "a runner joins, with a remote caller": { caller: "client", move: (sim: Sim) => sim.join("n1") },
  "the runner stops": {
    caller: "client",
    move: (sim: Sim) => Effect.all([sim.join("n1"), sim.stop("n0")], { concurrency: 2 })
  }
}

export const start = Effect.fnUntraced(function*(sim: Sim, caller: string) {
  if (caller !== "n0") yield* sim.join(caller)
  yield* sim.advance("1500 millis")
})
