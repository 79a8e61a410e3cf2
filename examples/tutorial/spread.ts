import { RumorMongering } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { Console, Effect } from "effect"
import { App, News } from "./app.ts"

const listen = Effect.fn(function*(name: string) {
  const news = yield* News
  yield* news.listen({
    onMessage: ({ hops, payload }) => Console.log(`${name} hears "${payload}", hops: ${hops}`),
    onGap: () => Console.log(`${name} has missed some news`)
  })
})

Simulation.runSync({ nodes: 6, layer: App, parts: RumorMongering.layer() }, (sim) =>
  Effect.gen(function*() {
    for (const name of sim.running()) yield* sim.on(name, listen(name))
    yield* sim.advance("1 second")
    yield* sim.on("n0", News.use((news) => news.publish("fresh tea")))
    yield* sim.advance("5 seconds")
  }))
