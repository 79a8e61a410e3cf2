/** `processEnd.system.test.ts` of the package `node` tests the line that real processes print. */
import { Lifecycle, LocalNode, Presence, ReplicatedMap, Topic } from "@effect-gossip/core"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Array, Effect, Layer, Schema } from "effect"

class Texts extends ReplicatedMap.Service<Texts>()("Texts", { key: Schema.Int, value: Schema.String }) {}
class News extends Topic.Service<News>()("News", { payload: Schema.String }) {}
class Users extends Presence.Service<Users>()("Users", { key: Schema.Int, value: Schema.String }) {}

type Sim = Simulation.Simulation<Texts | News | Users>

const options = { nodes: 2, layer: Layer.mergeAll(Texts.layer, News.layer, Users.layer) }

const entries = (count: number, size = 5000) => Array.makeBy(count, (key) => [key, "x".repeat(size)] as const)
const write = (count: number) => Texts.use((texts) => texts.setAll(entries(count)))
const publish = (count: number) => News.use((news) => Effect.forEach(entries(count), ([, text]) => news.publish(text)))

/** Lets the other nodes fetch a large value from n0, so that they have a connection to it. */
const connect = Effect.fnUntraced(function*(sim: Sim) {
  yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
  yield* sim.advance("3 seconds")
  yield* sim.on("n0", write(1))
  yield* sim.advance("3 seconds")
})

/** Returns the names that n0 would print if it exited now. */
const namesAtExit = (sim: Sim) =>
  sim.on(
    "n0",
    Effect.gen(function*() {
      const node = yield* LocalNode.LocalNode
      const lifecycle = yield* Lifecycle.Lifecycle
      return lifecycle.findUnsent(node.flushAtExit()).toSorted()
    })
  )

describe("the backlog at an exit", () => {
  it.simulation("adds up a map and a topic", options, (sim) =>
    Effect.gen(function*() {
      yield* connect(sim)
      yield* sim.partition(["n1"])
      yield* sim.on("n0", write(8))
      yield* sim.advance(100)
      assert.deepStrictEqual(yield* namesAtExit(sim), [])
      yield* sim.on("n0", publish(8))
      yield* sim.advance(100)
      assert.deepStrictEqual(yield* namesAtExit(sim), ["Texts", "the topic messages"])
    }))

  it.simulation("ends when anti-entropy shows that a member has the writes", options, (sim) =>
    Effect.gen(function*() {
      yield* connect(sim)
      yield* sim.on("n0", write(30))
      yield* sim.advance("5 seconds")
      assert.deepStrictEqual(yield* namesAtExit(sim), [])
      // That confirmation does not cover later writes.
      yield* sim.partition(["n1"])
      yield* sim.on("n0", write(30))
      yield* sim.advance(100)
      assert.deepStrictEqual(yield* namesAtExit(sim), ["Texts"])
    }))

  it.simulation(
    "has no acknowledged message, even if that member has ended",
    { ...options, nodes: 3 },
    (sim) =>
      Effect.gen(function*() {
        yield* connect(sim)
        yield* sim.on("n0", publish(30))
        yield* sim.advance("5 seconds")
        assert.deepStrictEqual(yield* namesAtExit(sim), [])
        yield* sim.stop("n1")
        yield* sim.stop("n2")
        yield* sim.join("n3")
        yield* sim.advance(100)
        assert.deepStrictEqual(yield* namesAtExit(sim), [])
      })
  )

  it.simulation("does not count presence, which no member confirms", options, (sim) =>
    Effect.gen(function*() {
      yield* connect(sim)
      yield* sim.on("n0", Users.use((users) => users.setAll(entries(2000, 200))))
      yield* sim.advance("5 seconds")
      yield* sim.partition(["n1"])
      yield* sim.on("n0", write(1))
      yield* sim.advance(100)
      assert.deepStrictEqual(yield* namesAtExit(sim), [])
    }))
})
