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
  yield* publish(sim, number)
  yield* sim.advance(10)
  yield* cut.heal
})

describe("a subscriber gets a gap", () => {
  it.simulation(
    "for the last message of a publisher that had been quiet before",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const log = yield* follow(sim)
        yield* sim.advance(100)
        yield* publish(sim, 1)
        yield* sim.advance("10 seconds")
        // n1 stays in contact with n2, so only the number of the publisher can reveal the loss
        yield* sim.partition(["n0"])
        yield* publish(sim, 2)
        yield* sim.advance("40 seconds")
        yield* sim.heal
        yield* sim.advance("40 seconds")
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
        yield* sim.advance(100)
        yield* sim.partition(["n1"], ["n2"])
        yield* publishWithout(sim, 1, ["n1"])
        yield* publishWithout(sim, 2, ["n1", "n2"])
        yield* publish(sim, 3)
        yield* sim.advance(5)
        yield* sim.crash("n0")
        yield* sim.advance("6 seconds")
        assert.deepStrictEqual(fast, ["Lost"])
        yield* sim.heal
        yield* sim.advance("40 seconds")
        assert.deepStrictEqual(fast, ["Lost", 1, "Lost", 3])
        assert.deepStrictEqual(slow, fast)
      })
  )
})
