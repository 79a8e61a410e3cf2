import { ReplicaStore, ReplicatedMap, Status } from "@effect-gossip/core"
import { Fault } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Schema } from "effect"

class Flags extends ReplicatedMap.Service<Flags>()("Flags", { key: Schema.String, value: Schema.Boolean }) {}

const options = {
  nodes: 1,
  layer: Flags.layer,
  parts: ReplicaStore.layerKeyValueStore(),
  minimumLogLevel: "Error"
} as const

it.simulation("the problem StoreFails ends when writes work again", options, (sim) =>
  Effect.gen(function*() {
    const write = sim.on("n0", Effect.isSuccess(Flags.use((flags) => flags.set("sale", true))))
    const status = sim.on("n0", Status.Status.use(({ get }) => get))
    const hasProblem = Effect.map(status, ({ problems }) => problems.some(({ kind }) => kind === "StoreFails"))
    yield* sim.advance("3 seconds")
    yield* sim.inject(Fault.disk("n0", { for: "20 seconds" }))
    yield* sim.advance("1 second")
    assert.deepStrictEqual([yield* write, yield* hasProblem], [false, true])
    yield* sim.advance("18 seconds")
    assert.isTrue(yield* hasProblem)
    yield* sim.until(write, { atMost: "15 seconds" })
    assert.isFalse(yield* hasProblem)
  }))
