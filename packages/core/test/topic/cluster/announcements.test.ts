/**
 * Each node announces a message only to its successor: n3 to n4, n4 to n5, and so on. These tests check that a message
 * also arrives without that chain.
 */
import { AntiEntropy, Topic } from "@effect-gossip/core"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Schema } from "effect"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

/** Publishes a message that some nodes miss. The publisher then crashes, so that it cannot repair the loss itself. */
const publishWithout = Effect.fnUntraced(function*(sim: Simulation.Simulation<News>, missing: ReadonlyArray<string>) {
  yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
  const receivers: Array<string> = []
  for (const name of missing) {
    yield* sim.on(name, News.use((news) => news.listen({ onMessage: () => Effect.sync(() => receivers.push(name)) })))
  }
  yield* sim.advance("1 second")
  yield* sim.inject(Fault.partition(["n0"], missing))
  yield* sim.on("n0", News.use((news) => news.publish("hello")))
  yield* sim.advance("20 millis")
  yield* sim.crash("n0")
  assert.isEmpty(receivers)
  return receivers
})

it.simulation(
  "two neighbours that both miss a message get it without anti-entropy",
  { nodes: 8, layer: News.layer, gossip: { broadcast: { antiEntropy: { mode: "off" } } } },
  (sim) =>
    Effect.gen(function*() {
      const receivers = yield* publishWithout(sim, ["n4", "n5"])
      yield* sim.advance("600 millis")
      assert.deepStrictEqual(receivers, ["n4", "n5"])
    })
)

it.simulation(
  "a node whose announcer has crashed gets a lost message by anti-entropy",
  { nodes: 8, layer: News.layer },
  (sim) =>
    Effect.gen(function*() {
      const receivers = yield* publishWithout(sim, ["n4"])
      yield* sim.crash("n3")
      yield* sim.advance("15 seconds")
      assert.deepStrictEqual(receivers, ["n4"])
    })
)

it.simulation(
  "the successor of the publisher gets a message although the link between the two is down",
  { nodes: 8, layer: News.layer, gossip: { broadcast: { antiEntropy: { mode: "off" } } } },
  (sim) =>
    Effect.gen(function*() {
      const receivers = yield* publishWithout(sim, ["n1"])
      yield* sim.advance("600 millis")
      assert.deepStrictEqual(receivers, ["n1"])
    })
)

for (const asksPublishers of [true, false]) {
  it.simulation(
    `a message that nothing else spreads arrives only if the node asks its publisher: ${asksPublishers}`,
    {
      nodes: 2,
      layer: News.layer,
      parts: AntiEntropy.layerOnly,
      gossip: { broadcast: { retention: "1 hour", antiEntropy: { asksPublishers, interval: "20 minutes" } } }
    },
    (sim) =>
      Effect.gen(function*() {
        const received: Array<string> = []
        const onMessage = ({ payload }: { payload: string }) => Effect.sync(() => received.push(payload))
        yield* sim.on("n1", News.use((news) => news.listen({ onMessage })))
        yield* sim.advance("10 seconds")
        yield* sim.on("n0", News.use((news) => news.publish("hello")))
        yield* sim.advance("10 seconds")
        assert.deepStrictEqual(received, asksPublishers ? ["hello"] : [])
      })
  )
}
