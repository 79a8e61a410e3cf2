import { Metrics as BroadcastMetrics } from "@effect-gossip/core/Broadcast"
import { Metrics as GossipMetrics } from "@effect-gossip/core/Gossip"
import { assert } from "@effect/vitest"
import * as Effect from "effect/Effect"
import { OtherNews, type Register } from "./fixture.ts"
import { agree, areTold, publish, range } from "./helpers.ts"

const isOuter = (index: number, nodes: number) => index === 0 || index === nodes - 1
const isLast = (index: number, nodes: number) => index === nodes - 1

export const relaying = (test: Register): void => {
  test("nodes without the topic relay its messages", (fixture) =>
    Effect.gen(function*() {
      const { names, sim } = fixture
      const outer = [names[0]!, names.at(-1)!]
      yield* agree(fixture)
      for (const n of range(0, 5)) yield* publish(fixture, outer[n % 2]!, n)
      yield* areTold(fixture, outer, range(0, 5))
      // the two nodes that use the topic need the other nodes as relays
      const relays = names.slice(1, -1)
      yield* publish(fixture, outer[0]!, 5)
      yield* areTold(fixture, outer, range(0, 6))
      yield* sim.advance("5 seconds")
      for (const name of relays) {
        assert.isAtLeast(sim.count(name, BroadcastMetrics.rumorsDelivered), 6, `rumors at ${name}`)
      }
    }), { knows: isOuter })

  test("a topic can have its own strategy, which relaying nodes do not use", (fixture) =>
    Effect.gen(function*() {
      const { names } = fixture
      const outer = [names[0]!, names.at(-1)!]
      yield* agree(fixture)
      for (const n of range(0, 5)) yield* publish(fixture, outer[n % 2]!, n)
      yield* areTold(fixture, outer, range(0, 5))
    }), { ofTopic: true, knows: isOuter })

  test(
    "messages that do not match the schema are counted and dropped, and later ones arrive",
    (fixture) =>
      Effect.gen(function*() {
        const { names, sim } = fixture
        const others = names.slice(0, -1)
        yield* agree(fixture)
        yield* sim.on(names.at(-1)!, OtherNews.use((news) => news.publish({ n: "not a number" })))
        yield* publish(fixture, names[0]!, 1)
        yield* areTold(fixture, others, [1])
        yield* sim.advance(fixture.bounds.spread)
        for (const name of others) {
          assert.strictEqual(sim.count(name, GossipMetrics.drops, { reason: "InvalidPayload" }), 1, name)
        }
        yield* areTold(fixture, others, [1])
      }),
    { mistakes: isLast }
  )
}
