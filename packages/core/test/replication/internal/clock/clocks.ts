/** A cluster with one map, for the tests of the cluster time. */
import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { Readiness } from "@effect-gossip/core/Readiness"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { Effect, Layer, Option, Schema } from "effect"

export class Pages extends ReplicatedMap.Service<Pages>()("Pages", { key: Schema.String, value: Schema.String }) {}

export type Sim = Simulation.Simulation<Pages>

export const withDisk = Layer.provide(Pages.layer, ReplicaStore.layerKeyValueStore())
export const names = ["n0", "n1", "n2"]
export const hour = 3_600_000

export const moveClocks = (sim: Sim, nodes: ReadonlyArray<string>, by: number, wait = 10_000) =>
  Effect.andThen(sim.inject(nodes.map((name) => Fault.clockJump(name, by))), sim.advance(wait))

/** Sets a key, or deletes it if `value` is undefined, and gives the write time to spread. */
export const write = (sim: Sim, name: string, value: string | undefined, key = "home", timeToLive?: number) =>
  sim.on(name, Pages.use((map) => value === undefined ? map.delete(key) : map.set(key, value, { timeToLive }))).pipe(
    Effect.andThen(sim.advance("3 seconds"))
  )

/** Returns the value of a key at each running node. */
export const read = (sim: Sim, key = "home") =>
  Effect.forEach(
    sim.running(),
    (name) => Effect.map(sim.on(name, Pages.use((map) => map.get(key))), Option.getOrUndefined)
  )

/** Starts a process with a new name. */
export const launch = (sim: Sim, name: string) =>
  Effect.suspend(() => sim.start(name, { id: `${name}-${sim.startCountOf(name)}` }))

export const awaitReady = (sim: Sim, name: string) =>
  sim.until(sim.peek(name, Readiness.use(({ isReady }) => isReady)), { atMost: "3 minutes", every: 500 })
