import { Simulation } from "@effect-gossip/testkit"
import { Effect, Option } from "effect"
import { App, Prices } from "./app.ts"

const price = Prices.use((prices) => prices.get("tea")).pipe(Effect.map(Option.getOrNull))

Simulation.runSync({ nodes: 4, layer: App }, (sim) =>
  Effect.gen(function*() {
    const everywhere = Effect.forEach(sim.running(), (name) => sim.on(name, price))
    yield* sim.advance("1 second")
    yield* sim.partition(["n0", "n1"], ["n2", "n3"])
    yield* sim.on("n0", Prices.use((prices) => prices.set("tea", 4)))
    yield* sim.advance("1 second")
    yield* sim.on("n3", Prices.use((prices) => prices.set("tea", 5)))
    yield* sim.advance("2 minutes")
    console.log(`split:  ${yield* everywhere}`)
    yield* sim.heal
    yield* sim.advance("1 minute")
    console.log(`healed: ${yield* everywhere}`)
  }))
