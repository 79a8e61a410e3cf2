import { Fault } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect } from "effect"
import { Status } from "../../../src/node/Status.ts"
import { agree, Feed, listen, publish, startLoad } from "./helpers.ts"

const options = { nodes: 3, layer: Feed.layer }
const smallStore = { ...options, gossip: { broadcast: { maxBytes: 2 * 1024 * 1024 } } }

describe("under a lasting load of 1 MB/s", () => {
  for (
    const [title, setup, bandwidth, seconds, maxDelay] of [
      ["a member with 1 Mbit/s delays nobody", options, 125_000, 80, 100],
      ["a member with 1 Mbit/s delays the others by under 4 s, with a small store", smallStore, 125_000, 30, 4000],
      ["a member that is only a little too slow delays the others by under 4 s", smallStore, 400_000, 30, 4000]
    ] as const
  ) {
    it.simulation(title, setup, (sim) =>
      Effect.gen(function*() {
        yield* agree(sim)
        yield* sim.inject(Fault.link(["n2"], { bandwidth }))
        const [healthy, slow] = [yield* listen(sim, "n1"), yield* listen(sim, "n2")]
        yield* startLoad(sim, "n0", { count: 20 * seconds, everyMillis: 50, size: 50_000 })
        yield* sim.advance(1000 * seconds + 100)
        assert.deepInclude(healthy, { messages: 20 * seconds, gaps: 0 })
        assert.isBelow(healthy.longestDelay, maxDelay)
        assert.isAbove(slow.gaps, 0)
      }))
  }
})

it.simulation(
  "a slow member does not set the pace while the healthy one restarts",
  options,
  (sim) =>
    Effect.gen(function*() {
      yield* agree(sim)
      yield* sim.inject(Fault.link(["n2"], { bandwidth: 125_000 }))
      const own = yield* listen(sim, "n0")
      yield* startLoad(sim, "n0", { count: 600, everyMillis: 50, size: 50_000 })
      yield* sim.advance("10 seconds")
      yield* sim.stop("n1")
      yield* sim.advance("15 seconds")
      // 25 s of the load have passed, with 20 messages per second.
      assert.isAtLeast(own.messages, 500)
      assert.isBelow(own.longestDelay, 100)

      // The new process of n1 sets the pace, and may first have to fetch the batches that it has missed during its
      // join. It asks the publisher for them after 500 ms at the latest, so `publish` can wait for about that long.
      yield* sim.start("n1")
      yield* sim.advance("6 seconds")
      assert.strictEqual(own.messages, 600)
      assert.isBelow(own.longestDelay, 1000)
    })
)

it.simulation("a member with 100 Mbit/s loses nothing of a burst of 80 MB", options, (sim) =>
  Effect.gen(function*() {
    yield* agree(sim)
    yield* sim.inject(Fault.link(["n2"], { bandwidth: 12_500_000 }))
    const slow = yield* listen(sim, "n2")
    yield* publish(sim, "n0", { count: 1600, size: 50_000 })
    yield* sim.advance("10 seconds")
    assert.deepInclude(slow, { messages: 1600, gaps: 0 })
  }))

describe("a member that sends slowly", () => {
  for (
    const [title, zones, size] of [
      ["as the entry of a zone", "abbbb", 10_000],
      ["as a source of large messages", "", 100_000]
    ] as const
  ) {
    const zoned = { nodes: 5, layer: Feed.layer, gossip: (_: unknown, index: number) => ({ zone: zones[index] }) }

    it.simulation(
      `${title} delays the others by under 3 s, and no problem blames them`,
      zoned,
      (sim) =>
        Effect.gen(function*() {
          yield* agree(sim)
          // the entry is the node that gets most bytes from the publisher
          const bytes = new Map<string, number>()
          yield* sim.network.observe((event) => {
            if (event._tag !== "ConnectionDataSent" || event.from !== sim.nodes[0]!.address) return
            bytes.set(event.to, (bytes.get(event.to) ?? 0) + event.bytes)
          })
          yield* publish(sim, "n0", { size })
          yield* sim.advance("3 seconds")
          const [slow, ...healthy] = sim.nodes.slice(1)
            .toSorted((a, b) => (bytes.get(b.address) ?? 0) - (bytes.get(a.address) ?? 0)).map(({ name }) => name)
          yield* sim.inject(Fault.link([slow!], { bandwidth: 125_000 }, { oneWay: true }))

          const subscribers = yield* Effect.forEach(healthy, (name) => listen(sim, name))
          const count = 12_000_000 / size
          yield* startLoad(sim, "n0", { count, everyMillis: size / 1000, size })
          for (let second = 0; second < 16; second++) {
            yield* sim.advance("1 second")
            const { problems } = yield* sim.peek("n0", Status.use((status) => status.get))
            assert.deepStrictEqual(problems.flatMap(({ nodes }) => nodes).filter((name) => healthy.includes(name)), [])
          }
          for (const heard of subscribers) {
            assert.deepInclude(heard, { messages: count, gaps: 0 })
            assert.isBelow(heard.longestDelay, 3000)
          }
        })
    )
  }
})

it.simulation(
  "at 1,000 messages per second, a member gets all of them after an outage of 50 s",
  options,
  (sim) =>
    Effect.gen(function*() {
      yield* agree(sim)
      const heard = yield* listen(sim, "n2")
      yield* sim.inject(Fault.partition(["n2"], { for: "50 seconds" }))
      for (const name of ["n0", "n1"]) yield* startLoad(sim, name, { count: 27_500, everyMillis: 2, size: 100 })
      yield* sim.advance("65 seconds")
      assert.strictEqual(heard.messages, 55_000)
    })
)
