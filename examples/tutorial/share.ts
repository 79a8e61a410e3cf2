import { Simulation } from "@effect-gossip/testkit"
import { Effect, Option } from "effect"
import { App, Prices } from "./app.ts"

const price = Prices.use((prices) => prices.get("tea")).pipe(Effect.map(Option.getOrNull))

Simulation.runSync({ nodes: 3, layer: App }, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("1 second")
    yield* sim.on("n0", Prices.use((prices) => prices.set("tea", 3)))
    console.log(`n1, at once: ${yield* sim.on("n1", price)}`)
    yield* sim.advance("100 millis")
    console.log(`n1, 100 ms later: ${yield* sim.on("n1", price)}`)
    yield* sim.advance("2 minutes")
    yield* sim.join("late")
    console.log(`a new node, 2 minutes later: ${yield* sim.on("late", price)}`)
  }))
