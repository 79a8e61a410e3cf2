/** Tests a node that has taken over the disk of another process. */
import { ReplicaStore, ReplicatedMap } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Option, Schema } from "effect"
import * as KeyValueStore from "effect/persistence/KeyValueStore"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const set = (key: string) => Flags.use((flags) => flags.set(key, true))
const getSale = Flags.use((flags) => Effect.map(flags.get("sale"), Option.getOrNull))
const writeDefault = Flags.use((flags) => flags.update("sale", Option.orElseSome(() => false)))

const Volume = ReplicaStore.layerKeyValueStore().pipe(Layer.provide(Simulation.shared(KeyValueStore.layerMemory)))
const withoutMap = Layer.empty as unknown as typeof Flags.layer
const shop = {
  start: false,
  hosts: { shop: ({ running }: { readonly running: ReadonlyArray<string> }) => running },
  gossip: { seeds: ["shop:7946"] }
} as const

for (const value of [true, null]) {
  it.simulation(`the only node with a map moves with its volume, and reads ${value} within seconds`, {
    ...shop,
    nodes: ["web", "web2", "worker"],
    parts: ({ name }) => name === "worker" ? Layer.empty : Volume,
    layer: ({ name }) => name === "worker" ? withoutMap : Flags.layer
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.start("worker")
      yield* sim.start("web")
      if (value) yield* sim.on("web", set("sale"))
      yield* sim.advance("10 seconds")
      yield* sim.crash("web")
      yield* sim.advance("15 seconds")
      yield* sim.start("web2")
      assert.strictEqual(yield* sim.on("web2", Effect.timeout(getSale, "10 seconds")), value)
    }))
}

// The disk of `old` has the ready mark. It has never had the map, or it lacks the last write.
for (const disk of ["a new map", "an old copy"]) {
  it.simulation(`a default replaces no value while another node, the only holder, stalls: ${disk}`, {
    ...shop,
    nodes: ["web", "old", "new", "worker"],
    parts: ({ name }) => name === "old" || name === "new" ? Volume : Layer.empty,
    layer: ({ name }) => name === "worker" || (name === "old" && disk === "a new map") ? withoutMap : Flags.layer
  }, (sim) =>
    Effect.gen(function*() {
      for (const name of ["worker", "web", "old"]) yield* sim.start(name)
      yield* sim.on("web", set("other"))
      yield* sim.advance("10 seconds")
      yield* sim.stop("old")
      yield* sim.on("web", set("sale"))
      yield* sim.advance("10 seconds")
      yield* sim.inject(Fault.pause("web", { for: "21 seconds" }))
      yield* sim.advance("9 seconds")
      yield* sim.start("new")
      yield* Effect.forkScoped(Effect.ignore(sim.on("new", writeDefault)))
      yield* sim.advance("52 seconds")
      assert.isTrue(yield* sim.on("web", getSale))
    }))
}
