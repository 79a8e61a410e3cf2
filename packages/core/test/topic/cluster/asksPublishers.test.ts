import { AntiEntropy, Topic } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Schema } from "effect"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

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
