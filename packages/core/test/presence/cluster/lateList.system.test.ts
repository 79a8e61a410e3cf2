/** The members ask a new node for its presence list in a datagram. In these tests, the answer is late or lost. */
import { Presence } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { PresenceMachine } from "../../../src/presence/internal/machine.ts"
import * as Plant from "../../planted/plant.ts"

class Online extends Presence.Service<Online>()("Online", { key: Schema.Int, value: Schema.String }) {}

/** Only the node `new` has entries. */
const withEntries = (count: number) => ({ name }: Simulation.SimulatedNode) => {
  const keys = Array.from({ length: name === "new" ? count : 0 }, (_, key) => key)
  const setAll = Online.use((online) => Effect.forEach(keys, (key) => online.set(key, "x".repeat(100))))
  return Layer.provideMerge(Layer.effectDiscard(setAll), Online.layer)
}

const assertEntries = Effect.fnUntraced(function*(sim: Simulation.Simulation<Online>, count: number) {
  for (const name of sim.running()) {
    assert.lengthOf(yield* sim.on(name, Online.use((online) => online.entries)), count, name)
  }
})

it("a new member that stands still for 1.5 s causes at most 25 connections among 30 nodes", () =>
  Simulation.runSync({ nodes: 30, layer: withEntries(1) }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("12 seconds")
      const before = sim.network.totals().connections
      yield* sim.join("new")
      yield* sim.advance("50 millis")
      yield* sim.inject(Fault.pause("new", { for: "1500 millis" }))
      yield* sim.advance("5 seconds")
      yield* assertEntries(sim, 1)
      assert.isAtMost(sim.network.totals().connections - before, 25)
    })))

it.each([0, 1, 50])("anti-entropy brings a list of %i entries if its rumors and all answers are lost", (count) => {
  const hashes: Array<number> = []
  const loseAnswers = Plant.method(
    PresenceMachine.prototype,
    "receive",
    (receive) =>
      function(this: PresenceMachine, sender, message) {
        if (message._tag === "PresenceDigest") hashes.push(message.hash)
        if (message._tag !== "PresenceList") receive.call(this, sender, message)
      }
  )
  const loseRumors = Plant.method(PresenceMachine.prototype, "receiveRumor", () => () => {})
  Plant.during(
    Plant.all(loseAnswers, loseRumors),
    () =>
      Simulation.runSync({ nodes: 10, layer: withEntries(count) }, (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* sim.join("new")
          yield* sim.advance("15 seconds")
          yield* assertEntries(sim, count)
          // An empty list shows only in the digests, which are equal once each node has loaded the list.
          hashes.length = 0
          yield* sim.advance("6 seconds")
          assert.strictEqual(new Set(hashes).size, 1)
        }))
  )
})

it("a node sends a digest each second while it waits for a list, although no peer reports a difference", () => {
  let digests = 0
  const ignoreMessages = Plant.method(PresenceMachine.prototype, "receive", () => (sender, message) => {
    if (message._tag === "PresenceDigest" && sender.id === "n0") digests++
  })
  Simulation.runSync({ nodes: 10, layer: withEntries(0) }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("15 seconds")
      yield* Effect.acquireRelease(Effect.sync(ignoreMessages), (undo) => Effect.sync(undo))
      yield* sim.join("new")
      yield* sim.advance("15 seconds")
      assert.isAtLeast(digests, 12)
    }))
})
