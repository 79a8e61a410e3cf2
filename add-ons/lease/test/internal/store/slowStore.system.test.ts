import { ReplicatedMap, Status, Swim } from "@effect-gossip/core"
import { Readiness } from "@effect-gossip/core/Readiness"
import { Lease, StoreDiscovery } from "@effect-gossip/lease"
import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"

/** Each call takes `latency()` milliseconds, and takes effect after half of this time. */
const slowStore = (latency: () => number) => {
  const slow = <A, E>(call: Effect.Effect<A, E>) =>
    Effect.suspend(() => {
      const way = latency() / 2
      return Effect.tap(Effect.delay(call, way), Effect.sleep(way))
    })
  return Layer.effect(
    LeaseStore,
    LeaseStore.useSync((store) => ({
      list: slow(store.list),
      read: (key) => slow(store.read(key)),
      compareAndSet: (...write) => slow(store.compareAndSet(...write)),
      delete: (key, expected) => slow(store.delete(key, expected))
    }))
  ).pipe(Layer.provide(LeaseTest.layerStore))
}

type Sim = Simulation.Simulation<Lease.Lease>
type Options = Partial<Simulation.Options<Lease.Lease, Error>>

const simulate = (latency: () => number, program: (sim: Sim) => Effect.fn.Return<void, Error>, options?: Options) =>
  Simulation.runSync({
    nodes: 2,
    layer: Layer.provide(Lease.layer(), slowStore(latency)),
    invariants: [LeaseTest.oneHolder],
    ...options
  }, (sim) => Effect.gen(() => program(sim)))

const holds = Lease.Lease.useSync((lease) => lease.holds("job"))
const compete = Effect.forkScoped(Effect.flip(Lease.withLease("job", Effect.never)))
const hold = (sim: Sim, node: string, atMost = 15_000) =>
  Effect.tap(sim.on(node, compete), sim.until(sim.peek(node, holds), { atMost, every: 100 }))

describe.each([1100, 1400])("a lease store whose calls take %d ms", (millis) => {
  const latency = () => millis

  it("ends no lease when it becomes slow", () => {
    let current = 0
    simulate(() => current, function*(sim) {
      const job = yield* hold(sim, "n0")
      yield* sim.on("n1", compete)
      current = millis
      yield* sim.advance("1 minute")
      assert.isUndefined(job.pollUnsafe())
    })
  })

  it.each([["stop", 10_000], ["crash", 13_000]] as const)(
    "hands a lease over after a %s within %d ms",
    (end, atMost) => {
      for (const delay of [10_000, 10_400, 10_800, 11_200]) {
        simulate(latency, function*(sim) {
          yield* hold(sim, "n0")
          yield* sim.on("n1", compete)
          yield* sim.advance(delay)
          yield* Effect.forkChild(sim[end]("n0"))
          yield* sim.until(sim.peek("n1", holds), { atMost, every: 100 })
        })
      }
    }
  )

  it("answers acquire and holders", () =>
    simulate(latency, function*(sim) {
      yield* sim.advance("10 seconds")
      assert.deepStrictEqual(yield* sim.on("n0", Lease.Lease.use((lease) => lease.acquire(["a"]))), ["a"])
      yield* hold(sim, "n0")
      yield* sim.advance("3 seconds")
      for (let count = 0; count < 30; count++) {
        assert.strictEqual((yield* sim.on("n1", Lease.Lease.use((lease) => lease.holders()))).get("job"), "n0")
        yield* sim.advance(170)
      }
    }))

  it("gives a lease to each of 8 nodes that ask together", () =>
    simulate(latency, function*(sim) {
      const served = new Set<string>()
      for (const name of sim.running()) {
        yield* sim.on(name, Effect.forkScoped(Lease.withLease(name, Effect.sync(() => served.add(name)))))
      }
      yield* sim.until(Effect.sync(() => served.size === 8), { atMost: "1 minute", every: 500 })
    }, { nodes: 8 }))

  it("records each run of a scheduled job", () => {
    const runs: Array<number> = []
    const job = Lease.cron(
      "job",
      "*/30 * * * * *",
      ({ scheduledAt }) => Effect.sync(() => runs.push(DateTime.toEpochMillis(scheduledAt) / 1000 % 86_400))
    )
    simulate(latency, function*(sim) {
      yield* sim.on("n0", Effect.forkScoped(job))
      yield* sim.advance("20 seconds")
      yield* sim.on("n1", Effect.forkScoped(job))
      yield* sim.advance("55 seconds")
      yield* sim.crash("n0")
      yield* sim.advance("50 seconds")
    })
    assert.deepStrictEqual(runs, [30, 60, 90, 120])
  })

  it("lets a new node find the cluster and get a lease", () =>
    simulate(latency, function*(sim) {
      yield* hold(sim, "n0", 20_000)
      yield* sim.crash("n1")
      yield* sim.join("m0")
      yield* sim.until(sim.peek("m0", Readiness.use(({ isReady }) => isReady)), { atMost: "15 seconds", every: 100 })
      yield* sim.until(sim.isAgreed, { atMost: "15 seconds", every: 100 })
      yield* sim.stop("n0")
      yield* hold(sim, "m0")
    }, {
      gossip: { seeds: [] },
      parts: Layer.merge(Swim.layer(), Layer.provide(StoreDiscovery.layer, slowStore(latency)))
    }))
})

describe("a lease store that needs over half of the duration", () => {
  it("grants no lease, and the problem names the remedy", () =>
    simulate(() => 1600, function*(sim) {
      yield* sim.on("n0", compete)
      yield* sim.advance("20 seconds")
      assert.isFalse(yield* sim.peek("n0", holds))
      const { problems } = yield* sim.on("n0", Status.Status.use(({ get }) => get))
      assert.include(problems.find(({ kind }) => kind === "LeaseStoreFails")?.remedy, "longer lease duration")
    }))

  it("works with a longer duration", () =>
    simulate(() => 1600, function*(sim) {
      const job = yield* hold(sim, "n0", 20_000)
      yield* sim.advance("20 seconds")
      assert.isUndefined(job.pollUnsafe())
    }, { layer: Layer.provide(Lease.layer({ duration: "4 seconds" }), slowStore(() => 1600)) }))
})

it("keeps a lease if a renewal gets no answer, and the other calls take a twelfth of the duration", () =>
  simulate(() => 250, function*(sim) {
    const job = yield* hold(sim, "n0")
    for (let count = 0; count < 6; count++) {
      yield* sim.inject(Fault.storeOutage({ mode: "mute", for: 650 }))
      yield* sim.advance(5100)
    }
    assert.isUndefined(job.pollUnsafe())
  }))

it("keeps a lease if two renewals in a row get no answer", () => {
  for (const at of [3000, 3150, 3300, 3450]) {
    simulate(() => 0, function*(sim) {
      const job = yield* hold(sim, "n0")
      yield* sim.inject(Fault.storeOutage({ mode: "mute", at, for: 1900 }))
      yield* sim.advance("10 seconds")
      assert.isUndefined(job.pollUnsafe())
    })
  }
})

it("keeps a lease if a store whose calls take 800 ms refuses one renewal", () => {
  for (const delay of [0, 200, 400, 600]) {
    simulate(() => 800, function*(sim) {
      const job = yield* hold(sim, "n0")
      yield* sim.inject(Fault.storeOutage({ mode: "refuse", at: 3000 + delay, for: 790 }))
      yield* sim.advance("10 seconds")
      assert.isUndefined(job.pollUnsafe())
    })
  }
})

describe("locks that write to a map", () => {
  class Orders extends ReplicatedMap.Service<Orders>()("Orders", { key: Schema.String, value: Schema.Int }) {}
  const layer = Layer.merge(Orders.layer, LeaseTest.layer())

  it.each([[5, 200], [10, 100], [10, 200]])(
    "do not fail among %d nodes if a call of the store takes %d ms",
    (nodes, by) => {
      const orders = new Map<string, number>()
      const failures: Array<string> = []
      const work = Effect.fnUntraced(function*(node: string) {
        for (let order = 1;; order++) {
          const write = Orders.use((map) => map.set(node, order))
          yield* Effect.match(Lease.withLease(`order/${node}/${order}`, write), {
            onSuccess: () => orders.set(node, order),
            onFailure: ({ message }) => failures.push(message)
          })
          yield* Effect.sleep(200)
        }
      })
      Simulation.runSync({ nodes, layer, seed: 1 }, (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* sim.inject(Fault.storeOutage({ mode: "late", by }))
          for (const node of sim.running()) yield* Effect.forkScoped(sim.on(node, work(node)))
          yield* sim.advance("60 seconds")
        }))
      assert.deepStrictEqual(failures, [])
      assert.strictEqual(orders.size, nodes)
    }
  )
})
