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

/** Limits that leave room for two messages of 1 kB. */
const smallLimits = { maxRumors: { maxRumors: 2 }, maxBytes: { maxBytes: 2500, maxPayloadSize: 2000 } }

/** Lets a new process publish before its join, and kills it after half a second. n2 must get the messages. */
const runJob = Effect.fnUntraced(function*(sim: Simulation.Simulation<News>, payloads: ReadonlyArray<string>) {
  const messages = yield* sim.on("n2", News.use((news) => news.subscribe({ onGap: Effect.fail })))
  const received: Array<string> = []
  yield* Effect.forkScoped(Stream.runForEach(messages, ({ payload }) => Effect.sync(() => received.push(payload))))
  yield* sim.advance(100)
  yield* sim.join("job")
  yield* sim.on("job", News.use((news) => Effect.forEach(payloads, news.publish)))
  assert.lengthOf(yield* sim.knownMembers("job"), 1)
  yield* sim.advance(500)
  yield* sim.kill("job")
  yield* sim.advance("5 seconds")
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

  /** Lets a new process publish five messages of 1 kB, and join after a delay. Returns what n2 gets. */
  const joinAfter = Effect.fnUntraced(function*(sim: Simulation.Simulation<News>, delay: number) {
    yield* start(sim)
    const log: Array<string> = []
    const onMessage = ({ payload }: Topic.Message<string>) => Effect.sync(() => log.push(payload.trim()))
    const onGap = () => Effect.sync(() => log.push("gap"))
    yield* sim.on("n2", News.use((news) => news.listen({ onMessage, onGap })))
    yield* sim.advance("1 second")
    yield* sim.join("job")
    yield* sim.partition(["job"])
    for (const text of "12345") yield* sim.on("job", News.use((news) => news.publish(text.padEnd(1000))))
    yield* sim.advance(delay)
    yield* sim.heal
    yield* sim.advance("30 seconds")
    return log
  })

  for (const [limit, broadcast] of Object.entries(smallLimits)) {
    it.simulation(
      `lose the oldest ones beyond ${limit}, with a gap in their place`,
      { ...options, gossip: { broadcast } },
      (sim) => Effect.map(joinAfter(sim, 1000), (log) => assert.deepStrictEqual(log, ["gap", "4", "5"]))
    )
  }

  it.simulation(
    "become a gap if the node joins after the retention",
    { ...options, gossip: { broadcast: { retention: "5 seconds" } } },
    (sim) => Effect.map(joinAfter(sim, 6000), (log) => assert.deepStrictEqual(log, ["gap"]))
  )
})
