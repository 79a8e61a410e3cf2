import { Simulation } from "@effect-gossip/testkit"
import { Effect } from "effect"

Simulation.runSync({ nodes: 20 }, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("10 seconds")
    yield* sim.join("new")
    for (const time of [5, 10, 15, 20]) {
      yield* sim.advance("5 millis")
      const marks: Array<string> = []
      for (const name of sim.running()) {
        const members = yield* sim.members(name)
        const knowsNewNode = members.some((member) => member.id === "new")
        marks.push(knowsNewNode ? "●" : "·")
      }
      console.log(`${time} ms`.padStart(5), marks.join(" "))
    }
  }))
