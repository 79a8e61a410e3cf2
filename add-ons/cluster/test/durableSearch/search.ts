/** The search for faults and deploys that break a guarantee of durable entities. */
import * as Fault from "@effect-gossip/testkit/Fault"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Arbitrary from "effect/Arbitrary"
import * as Layer from "effect/Layer"
import { TracerEnabled } from "effect/References"
import * as ClusterTest from "../../src/ClusterTest.ts"
import type { EntityStore } from "../../src/EntityStore.ts"
import * as Ledger from "./ledger.ts"
import * as Workers from "./workers.ts"

const nodes = ["n0", "n1", "n2"]

const times = { from: "1 second", within: "9 seconds", shortest: "500 millis", longest: "5 seconds" } as const

/** A slow start would only add idle time. */
const quick = (fault: Fault.Fault): Fault.Fault => "startup" in fault ? { ...fault, startup: 2000 } : fault

/** Each schedule gets its outages of the entity store separately. */
const kinds = ClusterTest.faults.kinds?.filter((kind) => kind !== "StoreOutage:entities")

/** Leases keep working during these outages, so the entities notice them. */
const atEntityStore = (fault: Fault.Fault): Fault.Fault =>
  fault._tag === "StoreOutage" ? { ...fault, store: "entities" } : fault

/**
 * One node loses its shards, and its writes arrive only after others have taken over. One of these then crashes. Otherwise
 * its next commit would repair the damage of a late write.
 */
const lateWrites = (fault: Fault.Fault): Fault.Schedule => {
  if (fault._tag !== "Pause") return [fault]
  const { at, for: span = 0, node } = fault
  const other = nodes.filter((name) => name !== node)[at % 2]!
  return [Fault.storeOutage({ at, for: span, group: [node] }), Fault.crash(other, { at: at + span + 5, for: 500 })]
}

export const faults = Arbitrary.map(
  Arbitrary.all([
    // these clocks break the leases, so an entity can have two owners
    Fault.arbitraryUnsafe(nodes, { ...ClusterTest.faults, ...times, kinds, minFaults: 3, driftRates: [0.3, 3] }),
    Fault.arbitraryUnsafe(nodes, { ...times, kinds: ["StoreOutage"], minFaults: 1, maxFaults: 3 }),
    Fault.arbitraryUnsafe(nodes, {
      ...times,
      kinds: ["Pause"],
      maxFaults: 2,
      within: "6 seconds",
      shortest: "3 seconds"
    }),
    // `troubles.ts` corrects the clocks. A late step meets processes that no other fault restarts.
    Fault.arbitraryUnsafe(nodes, {
      ...times,
      kinds: ["ClockJump"],
      minFaults: 0,
      maxFaults: 3,
      within: "16 seconds",
      clockJumps: ["-1 day", "-10 minutes", "10 minutes", "1 day"]
    })
  ]),
  (
    [any, outages, pauses, steps]
  ): Fault.Schedule => [...any.map(quick), ...outages.map(atEntityStore), ...pauses.flatMap(lateWrites), ...steps]
)

/** `store` can replace the store that the entities use. */
export const layerOf =
  (store: Layer.Layer<never, never, EntityStore> = Layer.empty) => ({ name }: Simulation.SimulatedNode) =>
    ClusterTest.layer(
      Layer.merge(Ledger.layer, Workers.layer(name)).pipe(Layer.provide(store), Layer.provide(Workers.withLocks)),
      {
        leaseDuration: "1500 millis",
        // a hanging call holds up the move of its shard until `entityTerminationTimeout`, which must fit into a failover
        shardingConfig: {
          shardsPerGroup: 6,
          refreshAssignmentsInterval: "300 millis",
          entityTerminationTimeout: "3 seconds"
        }
      }
    ).pipe(Layer.provideMerge(Layer.succeed(TracerEnabled, false)))

export const cluster = {
  nodes,
  layer: layerOf(),
  link: { latency: { _tag: "Uniform", min: 1, max: 30 } },
  settle: 0
} satisfies Simulation.RunOptions<ClusterTest.Services | Workers.Process | Workers.Reports, unknown>
