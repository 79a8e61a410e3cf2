import { Fault } from "@effect-gossip/testkit"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import { KeyValueStore } from "effect/persistence/KeyValueStore"
import * as Schema from "effect/Schema"
import { onTestFinished, vi } from "vitest"
import { ReplicaMachine } from "../../../../src/replication/internal/machine.ts"
import * as ReplicationMetrics from "../../../../src/replication/metrics.ts"
import * as ReplicaStore from "../../../../src/replication/ReplicaStore.ts"
import * as ReplicatedMap from "../../../../src/replication/ReplicatedMap.ts"
import { scaled } from "../../../support/scale.ts"
import { converge, countOf, durable, entriesOf, gauge, maps, numbers } from "../../maps.ts"

describe("ReplicatedMap", () => {
  it("a write fails if the store is full, and its data is stored as soon as there is space", () => {
    Simulation.runSync({ nodes: 1, layer: durable }, (sim) =>
      Effect.gen(function*() {
        const disk = yield* sim.disk("n0")
        yield* numbers(sim, "n0", (numbers) => numbers.set(1, 1))
        disk.setFaultsUnsafe({ full: true })
        const error = yield* numbers(sim, "n0", (numbers) => Effect.flip(numbers.set(2, 2)))
        assert.strictEqual(error.reason._tag, "StoreFull")
        assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 1: 1, 2: 2 })
        disk.setFaultsUnsafe({})
        yield* sim.advance("30 seconds")
        yield* sim.crash("n0")
        yield* sim.start("n0")
        assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 1: 1, 2: 2 })
      }))
  })

  it("a node can start with a full disk, and stores writes as soon as there is space", () => {
    Simulation.runSync({ nodes: 1, layer: durable }, (sim) =>
      Effect.gen(function*() {
        const disk = yield* sim.disk("n0")
        yield* numbers(sim, "n0", (numbers) => numbers.set(1, 1))
        yield* sim.crash("n0")
        disk.setFaultsUnsafe({ full: true })
        yield* sim.start("n0")
        assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 1: 1 })
        const error = yield* numbers(sim, "n0", (numbers) => Effect.flip(numbers.set(2, 2)))
        assert.strictEqual(error.reason._tag, "StoreFull")
        disk.setFaultsUnsafe({})
        yield* numbers(sim, "n0", (numbers) => numbers.set(3, 3))
        yield* sim.crash("n0")
        yield* sim.start("n0")
        assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 1: 1, 2: 2, 3: 3 })
      }))
  })

  it("if the disk was emptied, stores all data again and reports this", () => {
    Simulation.runSync({ nodes: 1, layer: durable }, (sim) =>
      Effect.gen(function*() {
        const disk = yield* sim.disk("n0")
        yield* numbers(sim, "n0", (numbers) => numbers.setAll([[1, 1], [2, 2]]))
        yield* disk.wipe
        yield* numbers(sim, "n0", (numbers) => numbers.set(3, 3))
        assert.strictEqual(yield* countOf(sim, "n0", ReplicationMetrics.replicaStoreRewrites), 1)
        yield* disk.wipe
        yield* sim.advance("2 seconds")
        yield* sim.crash("n0")
        yield* sim.start("n0")
        assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 1: 1, 2: 2, 3: 3 })
      }))
  })

  it("a map can be opened after an earlier attempt was interrupted", () => {
    class Much extends ReplicatedMap.Service<Much>()("test/Much", { key: Schema.Int, value: Schema.Int }) {}
    const layer = Much.layer.pipe(Layer.provide(ReplicaStore.layerKeyValueStore()))
    const keys = Array.from({ length: scaled(3000, 5000) }, (_, key) => key)
    const steps = vi.spyOn(ReplicaMachine.prototype, "open")
    onTestFinished(() => steps.mockRestore())
    Simulation.runSync({ nodes: 1, layer: durable }, (sim) =>
      Effect.gen(function*() {
        const use = <A, E>(use: (much: Much["Service"]) => Effect.Effect<A, E>) =>
          sim.on("n0", Effect.scoped(Effect.flatMap(Layer.build(layer), (context) => use(Context.get(context, Much)))))
        yield* use((much) => Effect.forEach(keys, (key) => much.set(key, key), { concurrency: "unbounded" }))
        const interrupt = Effect.gen(function*() {
          const opening = yield* Effect.forkScoped(Effect.scoped(Layer.build(layer)))
          while (steps.mock.results.at(-1)?.value._tag !== "Restoring") yield* Effect.yieldNow
          assert.isUndefined(opening.pollUnsafe())
          yield* Fiber.interrupt(opening)
        })
        yield* sim.on("n0", interrupt)
        assert.strictEqual((yield* use((much) => much.entries)).length, keys.length)
      }))
  })

  it("a node recovers writes from its peers if its damaged store has lost them, and does not treat them as deleted", () => {
    const layer = maps.pipe(Layer.provide(ReplicaStore.layerKeyValueStore({ onDamage: "recover" })), Layer.orDie)
    Simulation.runSync({ nodes: 2, layer }, (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "30 seconds" })
        for (const key of [1, 2, 3]) {
          yield* numbers(sim, "n0", (numbers) => numbers.set(key, key))
          yield* sim.advance("2 seconds")
        }
        // delete a key and wait for garbage collection; after that, an older entry that a node lacks could be mistaken
        // for a deleted one
        yield* numbers(sim, "n0", (numbers) => numbers.delete(3))
        yield* sim.advance("70 seconds")
        assert.strictEqual(yield* gauge(sim, "n0", ReplicationMetrics.replicaTombstones), 0)
        yield* sim.crash("n1")
        const disk = yield* sim.disk("n1")
        const [key, batch] = [...disk.entries()].find(([key]) =>
          key.includes("test/Numbers@") && key.endsWith("1.batch")
        )!
        const damaged = Uint8Array.from(batch as Uint8Array, (byte, at) => at === 30 ? byte ^ 1 : byte)
        yield* Effect.scoped(
          Effect.flatMap(disk.open, (context) => Context.get(context, KeyValueStore).set(key, damaged))
        )
        const partition = yield* sim.partition(["n1"])
        yield* sim.start("n1")
        assert.deepStrictEqual(yield* entriesOf(sim, "n1"), { 2: 2 })
        yield* sim.crash("n1")
        yield* sim.start("n1")
        yield* partition.heal
        yield* sim.advance("1 minute")
        assert.deepStrictEqual(yield* converge(sim), { 1: 1, 2: 2 })
      }))
  })

  it("writes fail while the store has a defect, and succeed again afterwards", () => {
    let isBroken = false
    const breaking = Layer.succeed(ReplicaStore.ReplicaStore, {
      isDurable: true,
      open: () =>
        Effect.succeed({
          load: Effect.succeed({ entries: [], meta: undefined, losses: [], isConsistent: true }),
          commit: () => isBroken ? Effect.die(new Error("planted")) : Effect.void
        })
    })
    Simulation.runSync({ nodes: 1, layer: Layer.provide(maps, breaking) }, (sim) =>
      Effect.gen(function*() {
        isBroken = true
        for (let i = 0; i < 3; i++) {
          const { reason } = yield* numbers(sim, "n0", (numbers) => Effect.flip(numbers.set(i, i)))
          assert.deepInclude(reason, { _tag: "StoreFailed", collection: "test/Numbers", operation: "commit" })
          assert.match(reason.message, /planted/)
        }
        isBroken = false
        yield* numbers(sim, "n0", (numbers) => numbers.set(3, 3))
        assert.deepStrictEqual(yield* entriesOf(sim, "n0"), { 0: 0, 1: 1, 2: 2, 3: 3 })
      }))
  })
})

class Prices extends ReplicatedMap.Service<Prices>()("Prices", { key: Schema.String, value: Schema.Int }) {}

it("a write that fails with StoreFailed still takes effect, and is stored later", () => {
  const layer = Layer.provide(Prices.layer, ReplicaStore.layerKeyValueStore())
  const price = Prices.use((prices) => prices.get("tea"))
  Simulation.runSync({ nodes: 2, seed: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.inject(Fault.disk("n0", { for: "10 seconds" }))
      yield* sim.advance("1 second")
      const error = yield* sim.on("n0", Effect.flip(Prices.use((prices) => prices.set("tea", 3))))
      assert.strictEqual(error.reason._tag, "StoreFailed")
      yield* sim.advance("1 second")
      assert.deepStrictEqual(yield* sim.on("n1", price), Option.some(3))
      yield* sim.crash("n1")
      yield* sim.advance("15 seconds")
      yield* sim.crash("n0")
      yield* sim.start("n0")
      assert.deepStrictEqual(yield* sim.on("n0", price), Option.some(3))
    }))
})
