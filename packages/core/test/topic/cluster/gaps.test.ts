import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Schema, Stream } from "effect"
import * as Topic from "../../../src/topic/Topic.ts"

class News extends Topic.Service<News>()("News", { payload: Schema.Int }) {}

type Sim = Simulation.Simulation<News>

const options = { nodes: 3, layer: News.layer, gossip: { broadcast: { retention: "30 seconds" } } } as const

/** Subscribes at n1, and returns the list of its messages and gaps. The subscriber begins to read after a delay. */
const follow = Effect.fnUntraced(function*(sim: Sim, delay = 0) {
  const log: Array<number | string> = []
  const stream = yield* sim.on("n1", News.use((news) => news.subscribe()))
  yield* Stream.runForEach(
    stream,
    (next) => Effect.sync(() => log.push(next._tag === "Gap" ? next.kind : next.payload))
  )
    .pipe(Effect.delay(delay), Effect.forkScoped)
  return log
})

const publish = (sim: Sim, number: number) => sim.on("n0", News.use((news) => news.publish(number)))

/** Lets n0 publish a message while it cannot reach some nodes. */
const publishWithout = Effect.fnUntraced(function*(sim: Sim, number: number, nodes: ReadonlyArray<string>) {
  const cut = yield* sim.partition(["n0"], nodes)
  yield* Effect.all([publish(sim, number), sim.advance(10), cut.heal])
})

describe("a subscriber gets a gap", () => {
  it.simulation(
    "for the last message of a publisher that had been quiet before",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const log = yield* follow(sim)
        yield* Effect.all([sim.advance(100), publish(sim, 1), sim.advance("10 seconds")])
        // n1 stays in contact with n2, so only the number of the publisher can reveal the loss
        yield* Effect.all([sim.partition(["n0"]), publish(sim, 2), sim.advance("40 seconds")])
        yield* Effect.andThen(sim.heal, sim.advance("40 seconds"))
        assert.deepStrictEqual(log, [1, "Lost"])
      })
  )

  it.simulation(
    "again if a loss follows a late message, even if it reads slowly",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const [fast, slow] = [yield* follow(sim), yield* follow(sim, 40_000)]
        yield* Effect.all([sim.advance(100), sim.partition(["n1"], ["n2"])])
        yield* Effect.all([publishWithout(sim, 1, ["n1"]), publishWithout(sim, 2, ["n1", "n2"]), publish(sim, 3)])
        yield* Effect.all([sim.advance(5), sim.crash("n0"), sim.advance("6 seconds")])
        assert.deepStrictEqual(fast, ["Lost"])
        yield* Effect.andThen(sim.heal, sim.advance("40 seconds"))
        assert.deepStrictEqual(fast, ["Lost", 1, "Lost", 3])
        assert.deepStrictEqual(slow, fast)
      })
  )
})
