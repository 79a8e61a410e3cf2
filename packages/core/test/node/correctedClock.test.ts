import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, it } from "@effect/vitest"
import * as Clock from "effect/Clock"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as Topic from "../../src/topic/Topic.ts"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

it("a message has the present time a second after the clock was corrected by 45 s", () => {
  Simulation.runSync({ nodes: 1, layer: News.layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      yield* sim.inject(Fault.clockJump("n0", "45 seconds"))
      yield* sim.advance("1 second")
      const error = yield* sim.on(
        "n0",
        Effect.scoped(Effect.gen(function*() {
          const news = yield* News
          const messages = yield* news.subscribe({ onGap: () => Effect.void })
          yield* news.publish("hello")
          const [message] = yield* Stream.runCollect(Stream.take(messages, 1))
          return (yield* Clock.currentTimeMillis) - DateTime.toEpochMillis(message!.publishedAt)
        }))
      )
      assert.isBelow(Math.abs(error), 1000)
    }))
})
