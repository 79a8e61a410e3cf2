/** Tests of the time at which an entry expires after an `update`. */
import * as Fault from "@effect-gossip/testkit/Fault"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as ReplicaStore from "../../src/replication/ReplicaStore.ts"
import * as ReplicatedMap from "../../src/replication/ReplicatedMap.ts"

class Hits extends ReplicatedMap.Service<Hits>()("test/Hits", {
  key: Schema.String,
  value: Schema.Int,
  timeToLive: "10 seconds"
}) {}

const cluster = { nodes: 3, layer: Hits.layer }

const increment = Hits.use((hits) => hits.update("key", Option.map((count) => count + 1)))

/** Lets the cluster form, sets the key, and returns the time of that write. */
const setKey = Effect.fn(function*(sim: Simulation.Simulation<Hits>, timeToLive: Duration.Input) {
  yield* sim.advance("5 seconds")
  yield* sim.on("n0", Hits.use((hits) => hits.set("key", 0, { timeToLive })))
  return sim.now()
})

/** Advances to the given time, and returns the number of nodes that have the key. */
const countCopiesAt = Effect.fn(function*(sim: Simulation.Simulation<Hits>, time: number) {
  yield* sim.advance(time - sim.now())
  const holders = yield* Effect.filter(sim.running(), (name) => sim.on(name, Hits.use((hits) => hits.has("key"))))
  return holders.length
})

describe("an update", () => {
  it.simulation("gives a new entry the time to live of the map", cluster, (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", Hits.use((hits) => hits.update("key", () => Option.some(0))))
      const start = sim.now()
      yield* sim.advance("5 seconds")
      yield* sim.on("n1", increment)
      assert.strictEqual(yield* countCopiesAt(sim, start + 9800), 3)
      assert.strictEqual(yield* countCopiesAt(sim, start + 10_200), 0)
    }))

  it.simulation("leaves a permanent entry permanent", cluster, (sim) =>
    Effect.gen(function*() {
      const start = yield* setKey(sim, Infinity)
      yield* sim.on("n0", increment)
      assert.strictEqual(yield* countCopiesAt(sim, start + 30_000), 3)
    }))

  it.simulation("creates a new entry if the old one has only just expired", cluster, (sim) =>
    Effect.gen(function*() {
      const start = yield* setKey(sim, "1 second")
      yield* sim.advance("1003 millis")
      yield* sim.on("n0", Hits.use((hits) => hits.update("key", () => Option.some(7))))
      assert.strictEqual(yield* countCopiesAt(sim, start + 10_800), 3)
    }))

  it.simulation(
    "of an expired entry does not end the new entry of a peer",
    { ...cluster, link: { latency: 40 } },
    (sim) =>
      Effect.gen(function*() {
        const start = yield* setKey(sim, "1 second")
        yield* sim.advance("1015 millis")
        yield* sim.on("n0", Hits.use((hits) => hits.set("key", 7)))
        yield* sim.advance("5 millis")
        yield* sim.on("n1", increment)
        assert.strictEqual(yield* countCopiesAt(sim, start + 3000), 3)
      })
  )

  for (const latency of [5, 40]) {
    const options = { ...cluster, link: { latency } }
    it.simulation(
      `keeps the expiry if nodes with different clocks take turns, at ${latency} ms`,
      options,
      (sim) =>
        Effect.gen(function*() {
          yield* sim.inject([Fault.clockJump("n1", 7000), Fault.clockJump("n2", -4000)])
          const start = yield* setKey(sim, "3 seconds")
          for (const [index, name] of sim.running().entries()) {
            const takeTurn = (change: ReplicatedMap.Change<string, number>) =>
              change._tag === "Set" && change.value % 3 === index ? increment : Effect.void
            yield* sim.on(name, Hits.use((hits) => hits.listen(takeTurn)))
          }
          assert.strictEqual(yield* countCopiesAt(sim, start + 2800), 3)
          assert.strictEqual(yield* countCopiesAt(sim, start + 3200), 0)
        })
    )
  }

  it.simulation("loses at most a second after a clock has jumped by an hour", cluster, (sim) =>
    Effect.gen(function*() {
      const start = yield* setKey(sim, "1 minute")
      yield* sim.inject(Fault.clockJump("n1", "1 hour"))
      for (const name of sim.running()) {
        yield* sim.advance("10 seconds")
        yield* sim.on(name, increment)
      }
      assert.strictEqual(yield* countCopiesAt(sim, start + 58_800), 3)
      assert.strictEqual(yield* countCopiesAt(sim, start + 60_200), 0)
    }))

  const durable = { ...cluster, parts: ReplicaStore.layerKeyValueStore() }
  it.simulation(
    "keeps the expiry through restarts of all nodes from their disks",
    durable,
    (sim) =>
      Effect.gen(function*() {
        const start = yield* setKey(sim, "2 minutes")
        const names = sim.running()
        for (const name of names) {
          yield* sim.advance("1 second")
          yield* Effect.forEach(names, (name) => sim.crash(name))
          yield* sim.advance("10 seconds")
          yield* Effect.forEach(names, (name) => sim.start(name))
          assert.isTrue(Option.isSome(yield* sim.on(name, increment)))
        }
        assert.strictEqual(yield* countCopiesAt(sim, start + 119_800), 3)
        assert.strictEqual(yield* countCopiesAt(sim, start + 120_200), 0)
      })
  )
})
