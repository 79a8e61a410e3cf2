import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Option, Stream } from "effect"
import { App, News, Prices } from "./app.ts"

const price = Prices.use((prices) => prices.get("tea"))

it.simulation(
  "a sale reaches the other node, and ends after 20 seconds",
  { nodes: 2, layer: App },
  (sim) =>
    Effect.gen(function*() {
      // Wait until the two nodes know each other.
      yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
      const messages = yield* sim.on("n1", News.use((news) => news.subscribe({ onGap: Effect.fail })))

      yield* sim.on("n0", News.use((news) => news.publish("sale")))
      yield* sim.on("n0", Prices.use((prices) => prices.set("tea", 2, { timeToLive: "20 seconds" })))
      yield* sim.advance("1 second")
      assert.strictEqual(Option.getOrThrow(yield* Stream.runHead(messages)).payload, "sale")
      assert.deepStrictEqual(yield* sim.on("n1", price), Option.some(2))

      yield* sim.advance("20 seconds")
      assert.deepStrictEqual(yield* sim.on("n1", price), Option.none())
    })
)
