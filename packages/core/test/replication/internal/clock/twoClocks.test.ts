/** Neither a clock that is behind nor a late message moves the cluster time. */
import { ReplicatedMap } from "@effect-gossip/core"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Clock, Effect, Layer, Schema } from "effect"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const options = { nodes: ["old", "new"], start: false }

/** Opens the map at a node. Returns an effect that writes there, and compares the timestamp with the correct time. */
const openMap = Effect.fnUntraced(function*(sim: Simulation.Simulation, name: string) {
  const services = yield* sim.on(name, Layer.build(Flags.layer))
  const write = Effect.provide(Flags.use((flags) => flags.set(name, true)), services)
  const assertCorrectTime = Effect.gen(function*() {
    const { timestamp } = yield* sim.on(name, write)
    assert.closeTo(timestamp.millis, yield* sim.on("old", Clock.currentTimeMillis), 1000)
  })
  return { assertCorrectTime }
})

for (const joinsAfter of [0, 15]) {
  for (const opensAfter of [0, 3, 60, undefined]) {
    const opens = opensAfter === undefined ? "no map" : `its map after ${opensAfter} s`
    it.simulation(
      `a new node whose clock is an hour behind does not impose it, if it joins after ${joinsAfter} s and opens ${opens}`,
      options,
      Effect.fnUntraced(function*(sim: Simulation.Simulation) {
        yield* sim.start("old")
        const maps = [yield* openMap(sim, "old")]
        yield* sim.inject(Fault.clockJump("new", "-1 hour"))
        yield* sim.advance("1 minute")
        if (joinsAfter > 0) yield* sim.inject(Fault.partition(["new"], ["old"], { for: joinsAfter * 1000 }))
        yield* sim.start("new")
        if (opensAfter !== undefined) {
          yield* sim.advance(opensAfter * 1000)
          maps.push(yield* openMap(sim, "new"))
        }
        yield* sim.advance("1 minute")
        for (const map of maps) yield* map.assertCorrectTime
      })
    )
  }
}

for (const age of [1, 60]) {
  it.simulation(
    `a node that freezes ${age} s after its start keeps its time when it reads its old messages`,
    { nodes: ["old", "other", "new"] },
    Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      yield* openMap(sim, "old")
      yield* openMap(sim, "other")
      const map = yield* openMap(sim, "new")
      yield* sim.advance(age * 1000)
      yield* sim.inject(Fault.pause("new", { for: "45 seconds" }))
      // Cut the link before the node resumes, so that no fresh message corrects its time.
      yield* sim.advance("5 seconds")
      yield* sim.partition(["new"])
      yield* sim.advance("40100 millis")
      yield* map.assertCorrectTime
    })
  )
}
