import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Array, Effect, Schema, Stream } from "effect"
import * as EntityTopic from "../src/EntityTopic.ts"

class Prices extends EntityTopic.Service<Prices>()("test/Prices", { payload: Schema.Int }) {}

const options = { nodes: 3, layer: Prices.layer }
const publish = (price: number) => Prices.use((prices) => prices.publish("ACME", price))

const subscribe = Effect.fnUntraced(function*(sim: Simulation.Simulation<Prices>, node: string) {
  const received: Array<number> = []
  const stream = yield* sim.on(node, Prices.use((prices) => prices.subscribe("ACME")))
  yield* sim.on(node, Effect.forkScoped(Stream.runForEach(stream, (price) => Effect.sync(() => received.push(price)))))
  yield* sim.advance("2 seconds")
  return received
})

for (const fault of [Fault.crash("n2"), Fault.partition(["n0"], ["n2"]), Fault.pause("n2", { for: "1 minute" })]) {
  it.simulation(
    `one failed subscriber does not delay the others: ${fault._tag}`,
    options,
    (sim) =>
      Effect.gen(function*() {
        const received = yield* subscribe(sim, "n1")
        yield* subscribe(sim, "n2")
        yield* sim.inject(fault)
        const start = sim.now()
        yield* sim.on("n0", Effect.forEach(Array.range(1, 100), (price) => Effect.delay(publish(price), 200)))
        assert.deepStrictEqual(received, Array.range(1, 100))
        assert.isBelow(sim.now() - start, 21_000)
      })
  )
}

it.simulation(
  "a runner that falls behind gets the newest 1024 messages in order [slow]",
  options,
  (sim) =>
    Effect.gen(function*() {
      const received = yield* subscribe(sim, "n1")
      yield* sim.inject(Fault.pause("n1", { for: "1 second" }))
      yield* sim.advance("1 millis")
      yield* sim.on("n0", Effect.forEach(Array.range(1, 1100), publish))
      yield* sim.advance("2 seconds")
      assert.deepStrictEqual(received, [1, ...Array.range(77, 1100)])
    })
)
