import { Presence } from "@effect-gossip/core"
import { Fault } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import { isReady, protocols, run, schemas } from "../support/deploys.ts"

class Players extends Presence.Service<Players>()("test/Players", schemas) {}

const count = Players.use(({ entries }) => Effect.map(entries, ({ length }) => length))

// ClusterBus never declares one of two nodes dead, so a partition drops no list
const options = { layer: Players.layer, parts: protocols.ClusterBus }

it("a node repairs a missed delete while the owner writes all the time", () =>
  run(
    { ...options, nodes: 2 },
    Effect.fnUntraced(function*(sim) {
      yield* sim.on("n0", Players.use((players) => players.setAll([[0, "departs"], [1, "moves"]])))
      yield* sim.advance("3 seconds")
      yield* sim.partition(["n1"])
      yield* sim.on("n0", Players.use((players) => players.delete(0)))
      yield* sim.advance("90 seconds")
      const move = Players.use((players) => players.set(1, `${sim.now()}`))
      yield* sim.on("n0", move.pipe(Effect.delay("100 millis"), Effect.forever, Effect.forkScoped))
      yield* sim.advance("1 second")
      yield* sim.heal
      yield* sim.advance("10 seconds")
      assert.strictEqual(yield* sim.on("n1", count), 1)
    })
  ))

describe("the first sync of presence", () => {
  it.each([true, false])("delays reads only with `waitForSync` (%s)", (waitForSync) => {
    class Guests extends Presence.Service<Guests>()("test/Guests", { ...schemas, waitForSync }) {}
    run(
      { nodes: 1, layer: Guests.layer, gossip: { seeds: ["10.9.9.9:1"] } },
      Effect.fnUntraced(function*(sim) {
        const read = yield* sim.on("n0", Effect.forkScoped(Guests.use(({ entries }) => entries)))
        yield* sim.advance("1 second")
        assert.strictEqual(read.pollUnsafe()?._tag, waitForSync ? undefined : "Success")
      })
    )
  })

  /** Runs a test in the middle of a transfer of 400 kB. */
  const midway = <E>(bandwidth: number, test: Parameters<typeof run<Players, unknown, E>>[1]) =>
    run(
      { ...options, nodes: 1, link: { bandwidth } },
      Effect.fnUntraced(function*(sim, lines) {
        const entries = Array.from({ length: 40 }, (_, key) => [key, "x".repeat(10_000)] as const)
        yield* sim.on("n0", Players.use((players) => players.setAll(entries)))
        yield* sim.advance("90 seconds")
        yield* sim.join("new")
        yield* sim.advance("1 second")
        yield* test(sim, lines)
      })
    )

  it("fails reads while the transfer stalls, and completes afterwards", () =>
    midway(
      100_000,
      Effect.fnUntraced(function*(sim) {
        yield* sim.inject(Fault.blockTcp(["new"], { for: "90 seconds" }))
        assert.include((yield* sim.on("new", Effect.flip(count))).reason, { _tag: "NotSynced", kind: "Stalled" })
        yield* sim.until(sim.on("new", isReady), { atMost: "2 minutes", every: "1 second" })
        assert.strictEqual(yield* sim.on("new", count), 40)
      })
    ))

  it("waits for a slow transfer", () =>
    midway(5000, (sim) => Effect.map(sim.on("new", count), (count) => assert.strictEqual(count, 40))))

  it("ends with a warning if the owner stays unreachable", () =>
    midway(
      100_000,
      Effect.fnUntraced(function*(sim, lines) {
        yield* sim.crash("n0")
        yield* sim.until(sim.on("new", isReady), { atMost: "90 seconds", every: "1 second" })
        assert.include(lines.join(), "presence may lack data")
      })
    ))
})
