import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Array, Effect, Schema, Stream } from "effect"
import * as DirectMail from "../../../src/broadcast/DirectMail.ts"
import * as DirectMailWithRepair from "../../../src/broadcast/DirectMailWithRepair.ts"
import * as PushThenPull from "../../../src/broadcast/PushThenPull.ts"
import * as RumorMongering from "../../../src/broadcast/RumorMongering.ts"
import * as Topic from "../../../src/topic/Topic.ts"

class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}

const options = { nodes: 3, layer: News.layer }

/** Lets a new process publish before its join, and kills it after half a second. n2 must get the messages. */
const runJob = Effect.fnUntraced(function*(sim: Simulation.Simulation<News>, payloads: ReadonlyArray<string>) {
  const messages = yield* sim.on("n2", News.use((news) => news.subscribe({ onGap: Effect.fail })))
  const received: Array<string> = []
  yield* Effect.forkScoped(Stream.runForEach(messages, ({ payload }) => Effect.sync(() => received.push(payload))))
  yield* Effect.andThen(sim.advance(100), sim.join("job"))
  yield* sim.on("job", News.use((news) => Effect.forEach(payloads, news.publish)))
  assert.lengthOf(yield* sim.members("job"), 1)
  yield* Effect.all([sim.advance(500), sim.kill("job"), sim.advance("5 seconds")])
  assert.deepStrictEqual(received, payloads)
})

const start = (sim: Simulation.Simulation<News>) => sim.until(sim.isAgreed, { atMost: "5 seconds" })

describe("messages from before the join", () => {
  for (const [name, strategy] of Object.entries({ DirectMailWithRepair, DirectMail, PushThenPull, RumorMongering })) {
    it.simulation(
      `leave at the join, with ${name}`,
      { ...options, parts: strategy.layer() },
      (sim) => Effect.andThen(start(sim), runJob(sim, ["small", "large".repeat(1000), "huge".repeat(20_000)]))
    )
  }

  it.simulation("reach a member without TCP, even in batches", options, (sim) =>
    Effect.all([
      start(sim),
      sim.inject(Fault.blockTcp(["n2"])),
      runJob(sim, Array.makeBy(400, (i) => `${i}`.padEnd(100)))
    ]))
})
