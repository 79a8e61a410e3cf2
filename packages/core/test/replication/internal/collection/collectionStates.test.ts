/** Tests each transition in the life of a collection (`collectionHandle.ts`), as the application sees it. */
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as GossipMetrics from "../../../../src/internal/reporting/metrics.ts"
import * as ReplicaStore from "../../../../src/replication/ReplicaStore.ts"
import * as ReplicatedMap from "../../../../src/replication/ReplicatedMap.ts"
import { reasonTagOf } from "../../../support/failures.ts"
import { breakProtocol } from "../../breaking.ts"

class Numbers extends ReplicatedMap.Service<Numbers>()("test/Numbers", { key: Schema.Int, value: Schema.Int }) {}

/** A durable store that needs 2 s to open a collection, and 2 s each time that it loads the entries. */
const slowStore = Layer.effect(
  ReplicaStore.ReplicaStore,
  ReplicaStore.ReplicaStore.useSync((store) => ({
    isDurable: true,
    open: (name, options) =>
      store.open(name, options).pipe(
        Effect.map((opened) => ({ commit: opened.commit, load: Effect.delay(opened.load, "2 seconds") })),
        Effect.delay("2 seconds")
      )
  }))
).pipe(Layer.provide(ReplicaStore.layerKeyValueStore()), Layer.orDie)

/** Lets a test open and close the map at n0, whose peer n1 has the map too. */
const run = <A, E>(test: (actions: Effect.Success<ReturnType<typeof actionsOf>>) => Effect.Effect<A, E, Scope.Scope>) =>
  Simulation.runSync(
    {
      nodes: 2,
      allowDefects: true,
      parts: slowStore,
      layer: ({ name }) => name === "n1" ? Numbers.layer : Layer.empty
    },
    (sim) => Effect.flatMap(actionsOf(sim), test)
  )

const actionsOf = Effect.fnUntraced(function*(sim: Simulation.Simulation<never>) {
  yield* sim.until(sim.isAgreed, { atMost: "10 seconds" })
  const scope = yield* Scope.make()
  const open = Effect.map(sim.on("n0", Layer.buildWithScope(Layer.fresh(Numbers.layer), scope)), Context.get(Numbers))
  return {
    sim,
    open,
    /** Opens the map, writes the key 1, and waits for the first sync. */
    openWithEntry: Effect.tap(open, (numbers) => Effect.andThen(numbers.set(1, 1), numbers.size)),
    close: sim.on("n0", Scope.close(scope, Exit.void)),
    /** Causes a defect. The protocol restarts within a second, and then needs 2 s to load the map again. */
    defect: Effect.andThen(sim.on("n0", Effect.forkDetach(breakProtocol("replication"))), sim.advance("1 second")),
    restarts: () => sim.count("n0", GossipMetrics.protocolRestarts)
  }
})

describe("a collection", () => {
  it("takes reads and writes once it has loaded", () =>
    run(Effect.fnUntraced(function*({ openWithEntry }) {
      const numbers = yield* openWithEntry
      assert.deepStrictEqual(yield* numbers.get(1), Option.some(1))
    })))

  it.each([["opens", 0], ["loads", 2000]])(
    "survives a defect while its store %s",
    (_, delay) =>
      run(Effect.fnUntraced(function*({ defect, openWithEntry, restarts, sim }) {
        const opening = yield* Effect.forkScoped(openWithEntry)
        yield* sim.advance(delay + 1)
        yield* defect
        const numbers = yield* Fiber.join(opening)
        assert.deepStrictEqual(yield* numbers.get(1), Option.some(1))
        assert.strictEqual(restarts(), 1)
      }))
  )

  it("frees its name if it closes while it loads", () =>
    run(Effect.fnUntraced(function*({ close, open, sim }) {
      const opening = yield* Effect.forkScoped(open)
      yield* sim.advance("3 seconds")
      yield* Fiber.interrupt(opening)
      yield* close
      yield* sim.on("n0", Effect.scoped(Layer.build(Layer.fresh(Numbers.layer))))
    })))

  it("serves its former entries after a defect, and lets writes wait until it is open again", () =>
    run(Effect.fnUntraced(function*({ defect, openWithEntry, sim }) {
      const numbers = yield* openWithEntry
      yield* defect
      const write = yield* Effect.forkScoped(numbers.set(2, 2))
      yield* sim.advance("500 millis")
      assert.deepStrictEqual(yield* numbers.entries, [[1, 1]])
      yield* Fiber.join(write)
      assert.deepStrictEqual(yield* numbers.get(2), Option.some(2))
    })))

  it("opens again after a second defect in that time", () =>
    run(Effect.fnUntraced(function*({ defect, openWithEntry, restarts }) {
      const numbers = yield* openWithEntry
      yield* defect
      yield* defect
      yield* numbers.set(2, 2)
      assert.strictEqual(yield* numbers.size, 2)
      assert.strictEqual(restarts(), 2)
    })))

  it("fails a waiting write if it closes in that time", () =>
    run(Effect.fnUntraced(function*({ close, defect, openWithEntry, sim }) {
      const numbers = yield* Effect.tap(openWithEntry, (numbers) => numbers.delete(1))
      yield* sim.stop("n1")
      yield* defect
      const write = yield* Effect.forkScoped(reasonTagOf(numbers.set(2, 2)))
      yield* sim.advance("10 millis")
      yield* close
      assert.strictEqual(yield* Fiber.join(write), "CollectionClosed")
    })))

  it.each([["without", false], ["also after", true]])(
    "serves reads but refuses writes during its handoff, %s a defect",
    (_, hasDefect) =>
      run(Effect.fnUntraced(function*({ close, defect, openWithEntry, sim }) {
        const numbers = yield* openWithEntry
        // The handoff lasts, because it cannot reach the peer.
        yield* sim.partition(["n0"])
        const closing = yield* Effect.forkScoped(close)
        yield* sim.advance("100 millis")
        if (hasDefect) yield* Effect.andThen(defect, sim.advance("2 seconds"))
        assert.isUndefined(closing.pollUnsafe())
        assert.strictEqual(yield* reasonTagOf(numbers.set(2, 2)), "CollectionClosed")
        assert.deepStrictEqual(yield* numbers.entries, [[1, 1]])
      }))
  )

  it("refuses reads and writes once it is closed, also after a defect", () =>
    run(Effect.fnUntraced(function*({ close, defect, openWithEntry, sim }) {
      const numbers = yield* openWithEntry
      yield* close
      yield* Effect.andThen(defect, sim.advance("5 seconds"))
      assert.strictEqual(yield* reasonTagOf(numbers.set(2, 2)), "CollectionClosed")
      assert.strictEqual(yield* reasonTagOf(numbers.entries), "CollectionClosed")
    })))
})
