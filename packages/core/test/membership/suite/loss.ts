import * as Effect from "effect/Effect"
import type { Register } from "./fixture.ts"
import { agree, areAll, eventually } from "./helpers.ts"

export const loss = (test: Register): void => {
  test("with loss, all nodes see a running node as alive again after it was declared dead", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture, bounds.healed)
      // loss alone rarely makes a protocol declare a node dead
      const isolated = names.at(-1)!
      const partition = yield* sim.partition([isolated])
      const isDead = areAll(fixture, "Dead", [isolated], names.slice(0, -1))
      yield* eventually(fixture, `expected ${isolated} to be dead`, bounds.healed, isDead)
      yield* partition.heal
      // a node that was declared dead must refute the report, even though datagrams are still being lost
      yield* eventually(
        fixture,
        "expected no node to be dead",
        bounds.healed,
        Effect.gen(function*() {
          for (const observer of names) {
            const members = yield* sim.knownMembers(observer)
            if (members.length < names.length) return `${observer} knows ${members.length} of ${names.length}`
            const gone = members.find((member) => member.status === "Dead" || member.status === "Left")
            if (gone !== undefined) return `${observer} sees ${gone.id} as ${gone.status}`
          }
          return undefined
        })
      )
      yield* sim.network.setDefaultLink({})
      yield* agree(fixture, bounds.healed)
    }))

  test("with loss, all nodes still detect that one node crashes and another one leaves", (fixture) =>
    Effect.gen(function*() {
      const { bounds, names, sim } = fixture
      yield* agree(fixture, bounds.healed)
      const crashed = names.at(-1)!
      yield* sim.crash(crashed)
      yield* eventually(fixture, `expected ${crashed} to be dead`, bounds.healed, areAll(fixture, "Dead", [crashed]))
      yield* sim.stop(names.at(-2)!)
      yield* agree(fixture, bounds.healed)
    }))
}
