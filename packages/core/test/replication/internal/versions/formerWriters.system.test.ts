import { Crdt, ReplicatedCrdt, ReplicatedMap, Swim } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Schema } from "effect"

class Flags extends ReplicatedMap.Service<Flags>()("app/Flags", { key: Schema.String, value: Schema.Int }) {}
class Visits extends ReplicatedCrdt.Service<Visits>()("app/Visits", { crdt: Crdt.GCounter, maxValueSize: 1024 }) {}

const parts = Swim.layer({ deadRetention: "10 seconds" })
const gossip = { replication: { maxOfflineTime: "10 seconds" } } as const

const replace = (sim: Simulation.Simulation, count: number) =>
  Effect.andThen(sim.stop("n2"), sim.start("n2", { id: `api-7d9f8c6b54-${10_000 + count}`, address: "new" }))

const bytesSent = ({ network }: Simulation.Simulation) =>
  network.totals().datagramBytesSent + network.totals().connectionBytesSent

it("a small counter stays exact through many processes with new names", () => {
  Simulation.runSync({ nodes: 3, seed: 1, parts, gossip, layer: Visits.layer }, (sim) =>
    Effect.gen(function*() {
      for (let count = 0; count < 60; count++) {
        yield* replace(sim, count)
        yield* sim.advance("5 seconds")
        yield* sim.on("n2", Visits.use((visits) => visits.update(Crdt.GCounter.increment)))
        yield* sim.advance("10 seconds")
      }
      assert.strictEqual(yield* sim.on("n0", Visits.use((visits) => visits.value)), 60)
    }))
})

it("the cost of a join does not grow with the number of former processes", () => {
  Simulation.runSync({ nodes: 3, seed: 1, parts, gossip, layer: Flags.layer }, (sim) =>
    Effect.gen(function*() {
      let count = 0
      const deploy = Effect.gen(function*() {
        yield* replace(sim, count++)
        yield* sim.advance("50 millis")
        yield* sim.on("n2", Flags.use((flags) => flags.set("key", count)))
        yield* sim.advance("50 millis")
      })
      const measure = Effect.gen(function*() {
        yield* sim.advance("2 minutes")
        const start = bytesSent(sim)
        yield* deploy
        yield* sim.advance("5 seconds")
        return bytesSent(sim) - start
      })
      const before = yield* Effect.andThen(deploy, measure)
      for (let i = 0; i < 150; i++) yield* deploy
      assert.isBelow(yield* measure, 2 * before)
    }))
})
