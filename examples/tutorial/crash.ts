import { Simulation } from "@effect-gossip/testkit"
import { Effect } from "effect"

Simulation.runSync({ nodes: 5 }, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("10 seconds")
    yield* sim.crash("n4")
    yield* sim.advance("30 seconds")
    for (const event of yield* sim.events("n0")) {
      if (event._tag === "Suspected" || event._tag === "Died") {
        console.log(`${(event.at / 1000).toFixed(1)} s: ${event.member.id} ${event._tag}`)
      }
    }
  }))
