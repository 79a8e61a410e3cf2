import { Fault } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Duration, Effect } from "effect"
import * as BroadcastMetrics from "../../../src/broadcast/metrics.ts"
import { agree, Feed, listen, publish, type Sim, startLoad } from "./helpers.ts"

describe("a publisher that stops", () => {
  const [east, west] = [["a0", "a1", "a2"], ["b0", "b1", "b2"]]
  const options = {
    nodes: [...east, ...west],
    gossip: ({ name }: { readonly name: string }) => ({ zone: name[0]! }),
    layer: Feed.layer
  }

  /** Connects the zones with 100 Mbit/s, and subscribes in the west. */
  const start = Effect.fnUntraced(function*(sim: Sim) {
    yield* sim.inject(Fault.link(east, { bandwidth: 12_500_000, latency: "40 millis" }, { to: west }))
    yield* agree(sim)
    return yield* listen(sim, "b2")
  })

  for (const seed of [1, 2, 3]) {
    it.simulation(
      `hands 2 MB to the other zone within 4 s, with seed ${seed}`,
      { ...options, seed },
      (sim) =>
        Effect.gen(function*() {
          const heard = yield* start(sim)
          yield* publish(sim, "a0", { count: 4000, size: 500 })
          yield* sim.advance(10)
          yield* sim.stop("a0")
          const isComplete = Effect.sync(() => heard.messages === 4000)
          const delay = yield* sim.until(isComplete, { atMost: "1 minute", every: "100 millis" })
          assert.isBelow(Duration.toMillis(delay), 4000)
          assert.strictEqual(heard.gaps, 0)
        })
    )
  }

  it.simulation(
    "does not wait for a zone that is cut off, which gets all messages later",
    options,
    (sim) =>
      Effect.gen(function*() {
        const heard = yield* start(sim)
        yield* sim.partition(west)
        // each message is a rumor of its own, so that anti-entropy needs many requests
        yield* startLoad(sim, "a0", { count: 10_000, everyMillis: 0.2, size: 500 })
        yield* sim.advance(2500)
        const stoppedAt = sim.now()
        yield* sim.stop("a0")
        assert.isBelow(sim.now() - stoppedAt, 3000)
        yield* sim.advance("35 seconds")
        yield* sim.heal
        yield* sim.advance("25 seconds")
        assert.strictEqual(heard.messages, 10_000)
      })
  )
})

describe("a process that starts", () => {
  // the topic uses 64% of each link
  const options = { nodes: 2, link: { bandwidth: 1_250_000 }, layer: Feed.layer }

  for (
    const [title, name, start] of [
      ["with a new name", "new", (sim: Sim) => sim.join("new")],
      ["with the name of a crashed one", "n1", (sim: Sim) => Effect.andThen(sim.crash("n1"), sim.start("n1"))]
    ] as const
  ) {
    it.simulation(
      `${title} does not fetch earlier messages, which would delay its live ones`,
      options,
      (sim) =>
        Effect.gen(function*() {
          yield* agree(sim)
          yield* startLoad(sim, "n0", { count: 1000, everyMillis: 50, size: 40_000 })
          yield* sim.advance("30 seconds")
          yield* start(sim)
          const heard = yield* listen(sim, name)
          yield* sim.advance("25 seconds")
          assert.isAtLeast(heard.messages, 399)
          assert.strictEqual(heard.gaps, 0)
          assert.isBelow(heard.longestDelay, 2000)
          const stored =
            sim.metrics().find(({ attributes, id }) =>
              id === BroadcastMetrics.rumorsHeld.id && attributes?.node === name
            )!.state
          assert.isBelow(Number("value" in stored && stored.value), heard.messages + 30)
        })
    )
  }

  it.simulation(
    "accepts a handoff of earlier messages, and passes them to a node that returns",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* agree(sim)
        const heard = yield* listen(sim, "n1")
        yield* sim.partition(["n1"])
        yield* publish(sim, "n0", { count: 3 })
        yield* sim.advance("10 seconds")
        yield* sim.join("new")
        yield* sim.advance("2 seconds")
        yield* sim.stop("n0")
        yield* sim.heal
        yield* sim.advance("40 seconds")
        assert.strictEqual(heard.messages, 3)
      })
  )
})

it.simulation(
  "a node that stops passes on the messages of a publisher that was killed",
  { nodes: 3, layer: Feed.layer },
  (sim) =>
    Effect.gen(function*() {
      yield* agree(sim)
      const heard = yield* listen(sim, "n2")
      yield* sim.advance("1 second")
      yield* sim.partition(["n2"])
      yield* publish(sim, "n0")
      yield* sim.advance("2 seconds")
      yield* sim.kill("n0")
      yield* sim.advance("3 seconds")
      yield* sim.start("n0")
      yield* sim.advance("5 seconds")
      yield* sim.stop("n1")
      yield* sim.start("n1")
      yield* sim.advance("10 seconds")
      yield* sim.heal
      yield* sim.advance("30 seconds")
      assert.deepInclude(heard, { messages: 1, gaps: 0 })
    })
)
