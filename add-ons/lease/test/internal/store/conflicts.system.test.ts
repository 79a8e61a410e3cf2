/** Locks that write to a map, in a process whose writes to the lease table lose conflicts. */
import { ReplicatedMap } from "@effect-gossip/core"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Clock, Effect, Fiber, Layer, Schema } from "effect"
import { tableKey } from "../../../src/internal/store/leaseTable.ts"
import * as Lease from "../../../src/Lease.ts"
import { LeaseStore } from "../../../src/LeaseStore.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

class Orders extends ReplicatedMap.Service<Orders>()("Orders", { key: Schema.String, value: Schema.Int }) {}

const duration = 3000

interface Contention {
  /** For how many milliseconds each write of the table loses its conflicts. */
  millis: number
}

const contendedStore = (contention: Contention) =>
  Layer.effect(
    LeaseStore,
    LeaseStore.useSync((store) => {
      let firstAttemptAt: number | undefined
      const compareAndSet: typeof store.compareAndSet = Effect.fnUntraced(function*(key, expected, value) {
        if (key !== tableKey) return yield* store.compareAndSet(key, expected, value)
        yield* Effect.sleep(20)
        const now = yield* Clock.currentTimeMillis
        firstAttemptAt ??= now
        if (now < firstAttemptAt + contention.millis) return yield* Effect.succeedNone
        firstAttemptAt = undefined
        return yield* store.compareAndSet(key, expected, value)
      })
      return { ...store, compareAndSet }
    })
  ).pipe(Layer.provide(LeaseTest.layerStore))

type Sim = Simulation.Simulation<Lease.Lease | Orders>

const simulate = (program: (sim: Sim, contention: Contention) => Effect.fn.Return<void, Error>): void => {
  const contention = { millis: 0 }
  const layer = Layer.merge(Orders.layer, Layer.provide(Lease.layer({ duration }), contendedStore(contention)))
  Simulation.runSync({ nodes: 1, layer }, (sim) => Effect.gen(() => program(sim, contention)))
}

const write = Orders.use((orders) => orders.set("a", 1))

it("a lock ends although each round takes longer than a lease lasts, and other locks keep coming", () =>
  simulate(function*(sim, contention) {
    yield* sim.on("n0", Lease.withLease("warm-up", Effect.void))
    contention.millis = duration + 1000
    let ended = 0
    for (let order = 0; order < 60; order++) {
      yield* sim.on("n0", Effect.forkScoped(Effect.map(Lease.withLease(`order/${order}`, write), () => ended++)))
      yield* sim.advance("1 second")
    }
    assert.isAbove(ended, 30)
  }))

describe("a release that loses all conflicts", () => {
  const lock = (contention: Contention) =>
    Lease.withLease("order", Effect.tap(write, Effect.sync(() => Object.assign(contention, { millis: Infinity }))))

  it("delays an interrupted caller by one lease duration, and is recorded later", () =>
    simulate(function*(sim, contention) {
      const caller = yield* sim.on("n0", Effect.forkScoped(lock(contention)))
      yield* sim.advance("10 seconds")
      assert.isUndefined(caller.pollUnsafe())
      yield* sim.on("n0", Effect.forkScoped(Fiber.interrupt(caller)))
      yield* sim.advance(duration + 10)
      const hasEnded = caller.pollUnsafe() !== undefined
      contention.millis = 0
      yield* sim.advance(duration)
      assert.isTrue(hasEnded)
      assert.isEmpty(yield* sim.on("n0", Lease.Lease.use(({ holders }) => holders())))
    }))

  it("delays a stop by one lease duration, and then fails its lock", () =>
    simulate(function*(sim, contention) {
      const caller = yield* sim.on("n0", Effect.forkDetach(Effect.exit(lock(contention))))
      yield* sim.advance("10 seconds")
      const stop = yield* Effect.forkChild(sim.stop("n0"))
      yield* sim.advance(duration + 500)
      const hasStopped = stop.pollUnsafe() !== undefined
      contention.millis = 0
      assert.isTrue(hasStopped)
      const error = yield* Effect.orDie(Effect.flip(yield* Fiber.join(caller)))
      assert.strictEqual(error.reason._tag, "LeaseLost")
    }))
})
