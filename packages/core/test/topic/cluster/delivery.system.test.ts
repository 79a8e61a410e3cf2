/** Checks that each node gets each message, with each strategy and with each mode of anti-entropy. */
import { AntiEntropy, DirectMail, DirectMailWithRepair, PushThenPull, RumorMongering, Topic } from "@effect-gossip/core"
import { Fault, Latency, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Array, Effect, Schema } from "effect"

class News extends Topic.Service<News>()("News", { payload: Schema.Int }) {}

type Sim = Simulation.Simulation<News>

const setups = [
  ["DirectMailWithRepair", DirectMailWithRepair.layer(), "pushPull"],
  ["DirectMail", DirectMail.layer(), "pushPull"],
  ["RumorMongering", RumorMongering.layer(), "pushPull"],
  ["PushThenPull", PushThenPull.layer(), "pushPull"],
  ["anti-entropy alone", AntiEntropy.layerOnly, "pushPull"],
  ["DirectMail", DirectMail.layer(), "push"],
  ["DirectMail", DirectMail.layer(), "pull"]
] as const

/** Subscribes at a node, and returns the list of the messages that arrive from now on. */
const follow = Effect.fnUntraced(function*(sim: Sim, name: string) {
  const log: Array<number> = []
  const onMessage = ({ payload }: Topic.Message<number>) => Effect.sync(() => log.push(payload))
  yield* sim.on(name, News.use((news) => news.listen({ onMessage, onGap: () => Effect.void })))
  return log
})

const publish = (sim: Sim, number: number) => sim.on("n0", News.use((news) => news.publish(number)))

const start = (sim: Sim) => Effect.andThen(sim.until(sim.isAgreed, { atMost: "5 seconds" }), sim.advance("1 second"))

for (const [strategy, parts, mode] of setups) {
  describe(`with ${strategy}, and anti-entropy by ${mode}`, () => {
    const options = { nodes: 3, layer: News.layer, parts, gossip: { broadcast: { antiEntropy: { mode } } } }

    it.simulation(
      "each node gets each message once and in order, although datagrams are lost, repeated and reordered",
      options,
      (sim) =>
        Effect.gen(function*() {
          yield* start(sim)
          const logs = yield* Effect.forEach(sim.running(), (name) => follow(sim, name))
          yield* sim.inject(Fault.link(sim.running(), { loss: 0.2, duplication: 0.2, latency: Latency.uniform(1, 50) }))
          const numbers = Array.range(1, 30)
          for (const number of numbers) {
            yield* publish(sim, number)
            yield* sim.advance(10)
          }
          yield* sim.advance("30 seconds")
          for (const log of logs) assert.deepStrictEqual(log, numbers)
        })
    )

    it.simulation(
      "a node catches up after an outage of 40 s, although the publisher has crashed",
      options,
      (sim) =>
        Effect.gen(function*() {
          yield* start(sim)
          const [near, cutOff] = [yield* follow(sim, "n1"), yield* follow(sim, "n2")]
          yield* sim.advance(100)
          yield* sim.inject(Fault.partition(["n2"], { for: "40 seconds" }))
          yield* publish(sim, 1)
          yield* sim.until(Effect.sync(() => near.length > 0), { atMost: "20 seconds" })
          yield* sim.crash("n0")
          yield* sim.advance("1 minute")
          assert.deepStrictEqual(cutOff, [1])
        })
    )
  })
}

it.simulation(
  "a publisher that stops hands its message to one member of each zone",
  {
    nodes: 5,
    layer: News.layer,
    // Nothing else spreads the message: the strategy sends nothing, and anti-entropy is off.
    parts: AntiEntropy.layerOnly,
    gossip: ({ name }) => ({ zone: `zone-of-${name}`, broadcast: { antiEntropy: { mode: "off" } } })
  },
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim)
      const logs = yield* Effect.forEach(["n1", "n2", "n3", "n4"], (name) => follow(sim, name))
      yield* sim.advance(100)
      yield* publish(sim, 1)
      yield* sim.advance("1 second")
      assert.isEmpty(logs.flat())
      yield* sim.stop("n0")
      yield* sim.advance(100)
      assert.deepStrictEqual(logs, [[1], [1], [1], [1]])
    })
)
