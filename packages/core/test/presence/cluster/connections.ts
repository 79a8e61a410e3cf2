/** A presence service with a short list at each node, for tests that count connections. */
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import * as Presence from "../../../src/presence/Presence.ts"

export class Users extends Presence.Service<Users>()("Users", { key: Schema.String, value: Schema.String }) {}

const enter = Users.use((users) => users.setAll([["a", "online"], ["b", "online"], ["c", "away"]]))

export const withUsers = Layer.provideMerge(Layer.effectDiscard(enter), Users.layer)

/** Returns how many connections a change of the members opens: in total, and from or to the busiest node. */
export const countConnections = Effect.fnUntraced(
  function*<E>(sim: Simulation.Simulation<Users>, change: Effect.Effect<unknown, E>) {
    yield* sim.until(sim.isAgreed, { atMost: "1 minute", every: "500 millis" })
    yield* sim.advance("5 seconds")
    let total = 0
    const byAddress = new Map<string, number>()
    yield* sim.network.observe((event) => {
      if (event._tag !== "ConnectionOpened") return
      total++
      for (const address of [event.from, event.to]) byAddress.set(address, (byAddress.get(address) ?? 0) + 1)
    })
    yield* change
    yield* sim.advance("3 seconds")
    for (const name of sim.running()) {
      assert.lengthOf(yield* sim.on(name, Users.use((users) => users.entries)), 3 * sim.running().length)
    }
    return { total, busiest: Math.max(...byAddress.values()) }
  }
)
