import { Simulation } from "@effect-gossip/testkit"
import { Effect } from "effect"

Simulation.runSync({ nodes: 20 }, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("10 seconds")
    yield* sim.join("new")
    for (const time of [100, 200, 300, 400]) {
      yield* sim.advance("100 millis")
      const marks: Array<string> = []
      for (const name of sim.running()) {
        const members = yield* sim.members(name)
        const knowsNewNode = members.some((member) => member.id === "new")
        marks.push(knowsNewNode ? "●" : "·")
      }
      console.log(`${time} ms`, marks.join(" "))
    }
  }))
