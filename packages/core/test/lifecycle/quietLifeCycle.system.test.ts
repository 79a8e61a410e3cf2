/** Ordinary events must cause no warning, because a user who learns to ignore warnings will miss the real one. */
import { ReplicatedMap, Status, Topic } from "@effect-gossip/core"
import { Latency, Operation, Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Layer, Redacted, Schedule, Schema } from "effect"
import { logTo } from "../support/logs.ts"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}
class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

const Traffic = Layer.effectDiscard(Effect.gen(function*() {
  const news = yield* News
  const prices = yield* Prices
  yield* news.listen({ onMessage: () => Effect.void })
  const write = Effect.andThen(news.publish("hello"), prices.set("tea", 3))
  yield* Effect.forkScoped(Effect.repeat(Effect.ignore(write), Schedule.spaced(200)))
}))
const layer = Layer.provide(Traffic, [News.layer, Prices.layer])

type Event = (sim: Simulation.Simulation) => Effect.Effect<unknown, object>

const events: Record<string, Event> = {
  "a rolling restart": (sim) => sim.perform(Operation.rollingDeploy({ names: "same" })),
  "a rolling deploy": (sim) => sim.perform(Operation.rollingDeploy({ names: "new", surge: 1 })),
  "a scale-down to one node": (sim) => sim.perform(Operation.scale(1)),
  "a kill and a restart": (sim) => Effect.all([sim.kill("n1"), sim.advance(300), sim.start("n1")]),
  "a kill and a replacement": (sim) => Effect.all([sim.kill("n1"), sim.advance(3000), sim.join("new")])
}

for (const [name, event] of Object.entries(events)) {
  it.each([0, 1, 2])(
    `${name}, and then a stop of all nodes, cause no warning and leave no problem, with seed %i`,
    (seed) => {
      const lines: Array<string> = []
      const options = {
        nodes: 3,
        seed,
        layer,
        link: { latency: Latency.uniform(1, 40) },
        hosts: { app: ({ running }: Simulation.Lookup) => running },
        gossip: { keys: Redacted.make("A".repeat(43) + "="), seeds: ["app:7946"] },
        parts: logTo(lines)
      }
      Simulation.runSync({ ...options, minimumLogLevel: "Warn" }, (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("10 seconds")
          yield* event(sim)
          yield* sim.advance("15 seconds")
          for (const node of sim.running()) {
            const { problems } = yield* sim.on(node, Status.Status.use((status) => status.get))
            assert.deepStrictEqual(problems, [])
          }
          yield* Effect.forEach(sim.running(), sim.stop, { concurrency: "unbounded" })
        }))
      assert.deepStrictEqual(lines, [])
    }
  )
}
