/** Two maps on simulated nodes, for the tests of `ReplicatedMap`. */
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Metric from "effect/Metric"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as ReplicaStore from "../../src/replication/ReplicaStore.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"

export class Flags extends ReplicatedMap.Service<Flags>()("test/Flags", {
  key: Schema.String,
  value: Schema.Struct({ on: Schema.Boolean }),
  maxValueSize: 1000,
  maxKeys: 100
}) {}

export class Numbers extends ReplicatedMap.Service<Numbers>()("test/Numbers", {
  key: Schema.Int,
  value: Schema.Int
}) {}

export type Maps = Flags | Numbers

export const maps = Layer.mergeAll(Flags.layer, Numbers.layer)
export const durable = maps.pipe(Layer.provide(ReplicaStore.layerKeyValueStore()), Layer.orDie)

export type Sim = Simulation.Simulation<Maps>

export const flags = <A, E>(sim: Sim, name: string, use: (flags: Flags["Service"]) => Effect.Effect<A, E>) =>
  sim.on(name, Flags.use(use))
export const numbers = <A, E>(sim: Sim, name: string, use: (numbers: Numbers["Service"]) => Effect.Effect<A, E>) =>
  sim.on(name, Numbers.use(use))
export const entriesOf = (sim: Sim, name: string) =>
  Effect.map(
    numbers(sim, name, (numbers) => numbers.entries),
    (entries) => Object.fromEntries(entries.filter(ReplicatedMap.isReadable).sort(([a], [b]) => a - b))
  )

/** Advances time until all nodes have the same entries, and returns them. */
export const converge = Effect.fnUntraced(function*(sim: Sim, names: ReadonlyArray<string> = sim.running()) {
  for (let i = 0; i < 200; i++) {
    const held = yield* Effect.forEach(names, (name) => entriesOf(sim, name))
    if (held.every((entries) => JSON.stringify(entries) === JSON.stringify(held[0]))) return held[0]!
    yield* sim.advance("100 millis")
  }
  return assert.fail("the maps do not agree")
})

export const countOf = (sim: Sim, name: string, metric: Metric.Counter<number>) =>
  sim.on(name, Effect.map(Metric.value(Metric.withAttributes(metric, { node: name })), ({ count }) => count))

export const collect = Effect.fnUntraced(function*(sim: Sim, name: string) {
  const told: Array<ReplicatedMap.Change<number, number>> = []
  const changes = yield* sim.on(name, Numbers.useSync((numbers) => numbers.changes))
  const fiber = yield* Effect.forkScoped(
    Stream.runForEach(changes, (change) => Effect.sync(() => void told.push(change))),
    { startImmediately: true }
  )
  return { told, fiber }
})

export const gauge = (sim: Sim, name: string, metric: Metric.Gauge<number>) =>
  sim.on(
    name,
    Effect.map(
      Metric.value(Metric.withAttributes(metric, { node: name, collection: "test/Numbers" })),
      ({ value }) => value
    )
  )

export const brief = (changes: ReadonlyArray<ReplicatedMap.Change<number, number>>) =>
  changes.map((change) =>
    change._tag === "Set" ? [change.key, change.value] : change._tag === "Deleted" ? [change.key] : []
  )
