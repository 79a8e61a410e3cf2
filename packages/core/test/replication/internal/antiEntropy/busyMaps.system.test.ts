import { ReplicatedMap } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { Effect, Layer, Option, Schema } from "effect"

const mapOf = (name: string) => {
  class Values extends ReplicatedMap.Service<Values>()(name, { key: Schema.String, value: Schema.Int }) {}
  return Values
}

for (const count of [8, 16]) {
  const busy = Array.from({ length: count }, (_, index) => mapOf(`busy${index}`))
  const Settings = mapOf("settings")
  const layer = Layer.mergeAll(Layer.empty, ...busy.map((map) => map.layer), Settings.layer)
  const write = Effect.forEach(busy, (map) => map.use((values) => values.set("load", 1))).pipe(
    Effect.delay("15 millis"),
    Effect.forever,
    Effect.forkScoped
  )

  it.simulation(
    `a quiet map gets a lost write beside ${count} busy maps`,
    { nodes: 2, layer },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.on("n0", Settings.use((settings) => settings.set("price", 1)))
        yield* sim.advance("1 second")
        for (const node of ["n0", "n1"]) yield* Effect.andThen(sim.on(node, write), sim.advance("7 millis"))
        const partition = yield* sim.partition(["n1"])
        yield* sim.on("n0", Settings.use((settings) => settings.set("price", 2)))
        yield* sim.advance("1 second")
        yield* partition.heal
        const price = sim.on("n1", Effect.map(Settings.use((settings) => settings.get("price")), Option.getOrUndefined))
        yield* sim.until(Effect.map(price, (price) => price === 2), { atMost: "4 seconds", every: "1 second" })
      })
  )
}
