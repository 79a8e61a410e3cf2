/** Topics and membership repeat their unfinished commands, so a defect neither drops a message, nor undoes a leave. */
import { Gossip, Membership, Topic } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Fiber, Layer, Schema } from "effect"
import { onTestFinished, vi } from "vitest"
import { SupervisedProtocol } from "../../src/node/internal/supervisedProtocol.ts"

class News extends Topic.Service<News>()("test/News", { payload: Schema.String }) {}
const options = { nodes: 5, allowDefects: true, link: { latency: 50 } }

/** Returns an effect that lets the protocol of the latest command throw at its next message. */
const watchCommands = () => {
  const run = vi.spyOn(SupervisedProtocol.prototype, "run")
  onTestFinished(() => run.mockRestore())
  return Effect.sync(() => {
    const { machine } = run.mock.contexts.at(-1) as SupervisedProtocol
    Reflect.set(machine!, "receive", () => {
      throw new Error("planted")
    })
  })
}

const received: Array<string> = []
const Listener = Layer.effectDiscard(
  News.use((news) =>
    news.listen({
      onMessage: ({ payload }) => Effect.sync(() => received.push(payload.trim())),
      onGap: () => Effect.void
    })
  )
)

it.simulation("messages that wait in publish survive a defect", {
  ...options,
  layer: ({ name }) => Layer.provideMerge(name === "n0" ? Listener : Layer.empty, News.layer)
}, (sim) =>
  Effect.gen(function*() {
    received.length = 0
    yield* sim.advance("5 seconds")
    const plant = watchCommands()
    const all = Array.from({ length: 600 }, (_, index) => String(index))
    const publish = (text: string) => News.use((news) => Effect.ignore(news.publish(text.padEnd(10_000))))
    yield* Effect.forkChild(sim.on("n1", Effect.forEach(all, publish, { concurrency: 50 })))
    yield* sim.advance(20)
    yield* plant
    yield* sim.advance("30 seconds")
    assert.strictEqual(sim.count("n1", Gossip.Metrics.protocolRestarts), 1)
    assert.strictEqual(received.length, 600)
  }))

it.simulation(
  "a leave survives a defect",
  { ...options, nodes: 12, link: { latency: 5 } },
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("10 seconds")
      const run = vi.spyOn(SupervisedProtocol.prototype, "run")
      onTestFinished(() => run.mockRestore())
      const leave = yield* Effect.forkChild(
        sim.on("n1", Membership.Membership.use(({ leave }) => Effect.ignore(leave)))
      )
      yield* sim.advance(1)
      const { context } = run.mock.contexts.at(-1) as SupervisedProtocol
      context!.setTimer(0, () => {
        throw new Error("planted")
      })
      yield* sim.advance("20 seconds")
      yield* Fiber.join(leave)
      assert.strictEqual(sim.count("n1", Gossip.Metrics.protocolRestarts), 1)
      assert.strictEqual((yield* sim.on("n1", Membership.Membership.use(({ self }) => self))).status, "Left")
    })
)
