/**
 * A slow node is under a steady load. It is cut off for 1.2 s, and misses the only message of a quiet topic, whose
 * publisher then crashes. Two other nodes have that message.
 */
import { Topic } from "@effect-gossip/core"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"

class Busy extends Topic.Service<Busy>()("Busy", { payload: Schema.Int }) {}
class Quiet extends Topic.Service<Quiet>()("Quiet", { payload: Schema.String }) {}

const nodes = ["a", "b", "slow", "p"]
const layer = Layer.merge(Busy.layer, Quiet.layer)

/** Returns what the slow node gets first: "message" or "gap". `step` is the time of each of its steps, in milliseconds. */
const firstEvent = (step: number, retention: number) =>
  Simulation.runSync({ nodes, layer, gossip: { broadcast: { retention } } }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance(retention / 2)
      const events: Array<string> = []
      const record = (event: string) => () => Effect.sync(() => events.push(event))
      yield* sim.on("slow", Quiet.use((quiet) => quiet.listen({ onMessage: record("message"), onGap: record("gap") })))
      yield* sim.on("slow", Busy.use((busy) => busy.listen({ onMessage: () => Effect.void, onGap: () => Effect.void })))
      yield* sim.inject(Fault.slow("slow", step))
      const load = Busy.use((busy) => Effect.forever(Effect.delay(busy.publish(0), "40 millis")))
      for (const name of ["a", "b"]) yield* sim.on(name, Effect.forkScoped(load))
      yield* sim.advance("2 seconds")

      yield* sim.inject(Fault.partition(["slow"], { for: 1200 }))
      yield* sim.on("p", Quiet.use((quiet) => quiet.publish("x")))
      yield* sim.advance("5 millis")
      yield* sim.crash("p")
      yield* sim.until(Effect.sync(() => events.length > 0), { atMost: retention + 30_000 })
      return events[0]
    }))

it("a node under a steady load gets a lost message from another node", { tags: "pinned-seed" }, () => {
  assert.strictEqual(firstEvent(2.8, 60_000), "message")
})

it.each([3.2, 8, 12])("an overloaded node with steps of %s ms gets the message or a gap", (step) => {
  assert.oneOf(firstEvent(step, 12_000), ["message", "gap"])
})
