/** A node must finish its first sync, even if a defect interrupts it. */
import { Presence, Readiness, ReplicatedMap } from "@effect-gossip/core"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, Schema } from "effect"
import { onTestFinished, vi } from "vitest"
import { Pulls } from "../../src/presence/internal/pulls.ts"
import { breakProtocol } from "../replication/breaking.ts"

class Online extends Presence.Service<Online>()("test/Online", { key: Schema.Int, value: Schema.Int }) {}
class Prices extends ReplicatedMap.Service<Prices>()("test/Prices", { key: Schema.Int, value: Schema.Int }) {}

const options = { nodes: 2, layer: Layer.merge(Online.layer, Prices.layer), allowDefects: true, link: { latency: 50 } }
const isReady = Readiness.Readiness.use(({ isReady }) => isReady)
const write = Effect.andThen(Online.use((online) => online.set(1, 1)), Prices.use((prices) => prices.set(1, 1)))
const prices = Prices.use(({ entries }) => entries)
const online = Online.use(({ entries }) => entries)

it.simulation(
  "a node becomes ready although the first load of presence has a defect",
  options,
  (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("10 seconds")
      yield* sim.on("n0", write)
      yield* sim.stop("n1")
      const load = vi.spyOn(Pulls.prototype, "load").mockImplementationOnce(() => {
        throw new Error("planted")
      })
      onTestFinished(() => load.mockRestore())
      yield* sim.start("n1")
      yield* sim.advance("3 minutes")
      assert.isTrue(yield* sim.on("n1", isReady))
      assert.lengthOf(yield* sim.on("n1", online), 1)
    })
)

for (let at = 25; at < 1500; at += 200) {
  it.simulation(`a first sync survives a defect after ${at} ms`, options, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("5 seconds")
      yield* sim.on("n0", write)
      yield* sim.stop("n1")
      yield* sim.start("n1")
      yield* sim.advance(at)
      yield* sim.on("n1", Effect.andThen(breakProtocol("presence"), breakProtocol("replication")))
      yield* sim.on("n1", Effect.timeout(Readiness.Readiness.use((readiness) => readiness.await), "10 seconds"))
      assert.lengthOf(yield* sim.on("n1", prices), 1)
      assert.lengthOf(yield* sim.on("n1", online), 1)
    }))
}
