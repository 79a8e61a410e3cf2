/** The next holder of a lock sees the writes that the former holders have made to maps and CRDTs. */
import { Crdt, type Gossip, ReplicatedCrdt, ReplicatedMap } from "@effect-gossip/core"
import { Status } from "@effect-gossip/core/Status"
import { Lease } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Fiber, Layer, Option, Schema } from "effect"
import { logTo } from "../../../../packages/core/test/support/logs.ts"

const schemas = { key: Schema.String, value: Schema.Int }
class Shop extends ReplicatedMap.Service<Shop>()("Shop", schemas) {}
class Tickets extends ReplicatedCrdt.Service<Tickets>()("Tickets", { crdt: Crdt.GCounter }) {}

const sold = Shop.use((shop) => Effect.map(shop.get("sold"), Option.getOrElse(() => 0)))

/** Returns the new count. */
const sell = Effect.gen(function*() {
  const shop = yield* Shop
  const before = yield* sold
  yield* shop.set(`order ${before}`, 1)
  yield* shop.set("sold", before + 1)
  return before + 1
})
const sellLocked = Lease.withLease("stock", sell)

const layer = Layer.merge(Shop.layer, LeaseTest.layer())
/** A node that opens the map only for a while. */
const withoutMap = LeaseTest.layer() as typeof layer
const withOwnMap = Effect.provide(Layer.fresh(Shop.layer))

/** Runs an effect some times at each node, and returns all results in ascending order. */
const compete = <R, E>(
  sim: Simulation.Simulation<R>,
  nodes: ReadonlyArray<string>,
  times: number,
  work: Effect.Effect<number, E, NoInfer<R> | Gossip.Services>
) =>
  Effect.forEach(nodes, (name) => sim.on(name, Effect.replicateEffect(work, times)), { concurrency: "unbounded" }).pipe(
    Effect.map((results) => results.flat().sort((a, b) => a - b))
  )

const blockedLocks = Effect.map(
  Status.use(({ get }) => get),
  ({ problems }) => problems.filter(({ kind }) => kind === "LockBlocked").map(({ about, nodes }) => ({ about, nodes }))
)

const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1)

describe("no update is lost", () => {
  for (const loss of [0, 0.05, 0.2]) {
    it.simulation(
      `in a map, with a loss of ${loss}`,
      { nodes: 3, link: { loss }, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("3 seconds")
          assert.deepStrictEqual(yield* compete(sim, sim.running(), 30, sellLocked), upTo(90))
        })
    )
  }

  const cleanUps = {
    "deletes an entry": (shop: Shop["Service"], count: number) => shop.delete(`order ${count - 2}`),
    "deletes several entries": (shop: Shop["Service"], count: number) => shop.deleteAll([`order ${count - 2}`, "none"]),
    "writes an entry that expires": (shop: Shop["Service"], count: number) =>
      shop.set(`receipt ${count}`, 1, { timeToLive: "20 millis" })
  }
  for (const [title, cleanUp] of Object.entries(cleanUps)) {
    it.simulation(
      `if the work also ${title}`,
      { nodes: 3, link: { loss: 0.05 }, layer },
      (sim) =>
        Effect.gen(function*() {
          const work = Effect.tap(
            sell,
            (count) => Shop.use((shop): Effect.Effect<unknown, Error> => cleanUp(shop, count))
          )
          yield* sim.advance("3 seconds")
          assert.deepStrictEqual(yield* compete(sim, sim.running(), 30, Lease.withLease("stock", work)), upTo(90))
        })
    )
  }

  it.simulation(
    "in a CRDT",
    { nodes: 3, link: { loss: 0.05 }, layer: Layer.merge(Tickets.layer, layer) },
    (sim) =>
      Effect.gen(function*() {
        const draw = Tickets.use((tickets) =>
          Effect.andThen(tickets.update((state, writer) => Crdt.GCounter.increment(state, writer)), tickets.value)
        )
        yield* sim.advance("3 seconds")
        assert.deepStrictEqual(yield* compete(sim, sim.running(), 20, Lease.withLease("draw", draw)), upTo(60))
      })
  )

  it.simulation("if an inner lock has made the write", { nodes: 2, layer }, (sim) =>
    Effect.gen(function*() {
      const sellInside = (inner: string) => Lease.withLease("stock", Lease.withLease(inner, sell))
      yield* sim.advance("3 seconds")
      yield* sim.inject(Fault.partition(["n0"], { for: "2 seconds" }))
      yield* sim.on("n0", sellInside("first"))
      assert.strictEqual(yield* sim.on("n1", sellInside("second")), 2)
    }))

  it.simulation(
    "if the lease table is full, and the leases are still renewed and released",
    { nodes: 2, layer },
    (sim) =>
      Effect.gen(function*() {
        const fillTable = Effect.gen(function*() {
          const lease = yield* Lease.Lease
          const held: Array<string> = []
          for (const count of [1500, 256, 128, 64, 32, 16, 8, 4, 2, 1, 1]) {
            held.push(...yield* lease.acquire(upTo(count).map((index) => `${held.length + index}`.padStart(128, "x"))))
          }
          yield* Effect.forkScoped(Effect.forever(Effect.delay(lease.refresh(held), "500 millis")))
        })
        yield* sim.advance("3 seconds")
        const first = yield* Effect.forkChild(sim.on("n0", Lease.withLease("stock", Effect.delay(sell, "10 seconds"))))
        yield* sim.advance("1 second")
        const second = yield* Effect.forkChild(sim.on("n1", sellLocked))
        yield* sim.advance("1 second")
        yield* sim.on("n0", fillTable)
        const refusal = yield* Effect.flip(sim.on("n1", Lease.withLease("y".repeat(128), Effect.void)))
        assert.strictEqual(refusal.reason._tag, "InvalidOption")
        yield* sim.inject(Fault.partition(["n0"], { at: 12_900 - sim.now(), for: "500 millis" }))
        assert.deepStrictEqual(yield* Fiber.joinAll([first, second]), [1, 2])
      })
  )

  it.simulation("if the work has failed after its write", { nodes: 2, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.inject(Fault.partition(["n0"], { for: "2 seconds" }))
      yield* Effect.flip(sim.on("n0", Lease.withLease("stock", Effect.andThen(sell, Effect.fail("no receipt")))))
      assert.strictEqual(yield* sim.on("n1", sellLocked), 2)
    }))

  it.simulation(
    "if the holder has taken a thousand other locks since",
    { nodes: 2, layer },
    (sim) =>
      Effect.gen(function*() {
        const pay = (index: number) => {
          const word = index.toString(26).replaceAll(/\d/g, (digit) => "qrstuvwxyz"[Number(digit)]!)
          return Lease.withLease(`${word}:${index}`, Shop.use((shop) => shop.set("paid", index)))
        }
        yield* sim.advance("3 seconds")
        yield* sim.inject(Fault.partition(["n0"], { for: "30 seconds" }))
        yield* sim.on("n0", sellLocked)
        yield* sim.on("n0", Effect.forEach(upTo(1000), pay))
        assert.strictEqual(yield* sim.on("n1", sellLocked), 2)
      })
  )

  for (const seed of [1, 2, 3]) {
    it.simulation(`if the map opens and closes inside the lock, with seed ${seed}`, {
      nodes: 5,
      seed,
      link: { loss: 0.2 },
      layer: (_, index) => index < 3 ? layer : withoutMap
    }, (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("10 seconds")
        const results = yield* Effect.all([
          compete(sim, ["n0", "n1"], 10, sellLocked),
          compete(sim, ["n3", "n4"], 10, Lease.withLease("stock", withOwnMap(sell)))
        ], { concurrency: "unbounded" })
        assert.sameMembers(results.flat(), upTo(40))
      }))
  }

  it.simulation("if the holder stops, and has handed its writes to a member that the next holder cannot hear", {
    nodes: 3,
    layer
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.inject(Fault.partition(["n2"], { for: "2500 millis" }))
      yield* sim.on("n0", sellLocked)
      yield* Effect.forkChild(sim.stop("n0"))
      assert.strictEqual(yield* sim.on("n2", sellLocked), 2)
    }))
})

describe("an async function", () => {
  const options = { nodes: 2, layer, clock: "TestClock" } as const
  const inFunction = <A, E, R>(name: string, work: Effect.Effect<A, E, R>) =>
    Effect.flatMap(Effect.context<R>(), (context) =>
      Lease.withLease(name, async () => {
        await Promise.resolve()
        return Effect.runPromiseWith(context)(work)
      }))

  const locks = {
    "by itself": () => inFunction("stock", sell),
    "whose result starts the work only when it is awaited": () =>
      Effect.flatMap(Effect.context<Shop>(), (context) =>
        Lease.withLease("stock", (): PromiseLike<number> => ({
          // oxlint-disable-next-line unicorn/no-thenable -- a query builder is such an object
          then: (onValue, onError) => Effect.runPromiseWith(context)(sell).then(onValue, onError)
        }))),
    "around another lock": (other: string) => inFunction("stock", Lease.withLease(other, sell)),
    "inside another lock": (other: string) => Lease.withLease(other, inFunction("stock", sell)),
    "whose outer lock protects the map": (other: string) => Lease.withLease("stock", inFunction(other, sell))
  }
  for (const [title, lock] of Object.entries(locks)) {
    it.simulation(
      `${title} loses no update that it makes with Effect.runPromise`,
      options,
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("3 seconds")
          yield* sim.inject(Fault.partition(["n0"], { for: "2 seconds" }))
          yield* sim.on("n0", lock("first"))
          assert.strictEqual(yield* sim.on("n1", lock("second")), 2)
        })
    )
  }

  it.simulation(
    "does not wait for the writes that other code has made during its work",
    options,
    (sim) =>
      Effect.gen(function*() {
        const slowLock = inFunction("import", Effect.sleep("1 second"))
        yield* sim.advance("3 seconds")
        yield* sim.partition(["n0"])
        yield* sim.on("n0", Effect.all([slowLock, Effect.delay(sell, "500 millis")], { concurrency: "unbounded" }))
        assert.isTrue(Option.isSome(yield* sim.on("n1", Effect.timeoutOption(slowLock, "3 seconds"))))
      })
  )

  const lines: Array<string> = []
  it.simulation("that waits for its own lock logs the cause", {
    ...options,
    parts: logTo(lines),
    minimumLogLevel: "Warn"
  }, (sim) =>
    Effect.gen(function*() {
      const inner = Effect.timeoutOption(Lease.withLease("stock", Effect.void), "5 seconds")
      yield* sim.on("n0", inFunction("stock", inner))
      assert.match(lines.join("\n"), /the lock stock is taken inside the same lock/)
    }))
})

describe("in a partition", () => {
  const lines: Array<string> = []
  const options = { nodes: 3, layer, parts: logTo(lines), minimumLogLevel: "Warn" } as const

  it.simulation(
    "a node without the writes waits and says why, and the others still get the lock",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.partition(["n2"])
        yield* sim.on("n0", sellLocked)
        const cutOff = yield* Effect.forkChild(sim.on("n2", sellLocked))
        yield* sim.advance("30 seconds")
        assert.strictEqual(yield* sim.on("n1", Effect.timeout(sellLocked, "500 millis")), 2)
        assert.match(
          lines.join("\n"),
          /the lease stock waits for the writes that its former holder n0 has made to Shop/
        )
        assert.deepStrictEqual(yield* sim.on("n2", blockedLocks), [{ about: "stock", nodes: ["n0"] }])
        yield* sim.heal
        assert.strictEqual(yield* Fiber.join(cutOff), 3)
        assert.isEmpty(yield* sim.on("n2", blockedLocks))
      })
  )

  it.simulation(
    "a lock goes on once the holder with the only copy of a write has crashed",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* sim.advance("3 seconds")
        yield* sim.partition(["n0"])
        yield* sim.on("n0", sellLocked)
        yield* sim.crash("n0")
        assert.strictEqual(yield* sim.on("n1", Effect.timeout(sellLocked, "10 seconds")), 1)
      })
  )

  it.simulation("work that opens the map, and cannot get the writes, fails and frees the lock", {
    nodes: 3,
    layer: ({ name }) => name === "n2" ? withoutMap : layer
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.partition(["n2"])
      yield* sim.advance("90 seconds")
      yield* sim.on("n0", sellLocked)
      const cutOff = yield* Effect.forkChild(Effect.flip(sim.on("n2", Lease.withLease("stock", withOwnMap(sell)))))
      yield* sim.advance("2 seconds")
      assert.strictEqual(yield* sim.on("n1", Effect.timeout(sellLocked, "70 seconds")), 2)
      const { message } = yield* Fiber.join(cutOff)
      assert.match(
        message,
        /Shop cannot be opened: the writes of the former holders of the lease stock have not arrived/
      )
    }))

  it.simulation("a next holder without the map does not wait", {
    nodes: 2,
    layer: ({ name }) => name === "n0" ? layer : withoutMap
  }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("3 seconds")
      yield* sim.partition(["n0"])
      yield* sim.on("n0", sellLocked)
      assert.strictEqual(yield* sim.on("n1", Effect.timeout(Lease.withLease("stock", Effect.succeed(1)), 500)), 1)
    }))
})

describe("a write that no node has any more does not delay the lock", () => {
  for (const second of ["n0", "n1"]) {
    it.simulation(
      `at ${second}, after the only copy of the map has closed`,
      { nodes: 2, layer: withoutMap },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("3 seconds")
          yield* sim.on("n0", withOwnMap(sellLocked))
          const waited = Effect.gen(function*() {
            yield* sold
            const startedAt = sim.now()
            yield* sellLocked
            return sim.now() - startedAt
          })
          assert.isBelow(yield* sim.on(second, withOwnMap(waited)), 500)
        })
    )
  }

  it.simulation("after a restart of the only process", { nodes: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.on("n0", sellLocked)
      yield* sim.stop("n0")
      yield* sim.start("n0")
      assert.strictEqual(yield* sim.on("n0", Effect.timeout(sellLocked, "500 millis")), 1)
    }))
})

describe("if the map is full at the next holder", () => {
  const Small = ReplicatedMap.Service<Shop>()("Shop", { ...schemas, maxKeys: 3 })
  const options = { nodes: 2, layer: Layer.merge(Small.layer, LeaseTest.layer()) }

  const overfill = Effect.fnUntraced(function*(sim: Simulation.Simulation<Shop | Lease.Lease>, lock: string) {
    yield* sim.advance("3 seconds")
    yield* sim.partition(["n0"])
    yield* sim.on("n1", Shop.use((shop) => shop.setAll([["a", 1], ["b", 1], ["c", 1]])))
    yield* sim.on("n0", Lease.withLease(lock, sell))
    yield* sim.heal
  })
  const makeRoom = Shop.use((shop) => Effect.forEach(["a", "b", "c"], (key) => shop.delete(key)))

  it.simulation(
    "a lock fails with the cause, and works again when the map has room",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* overfill(sim, "stock")
        const { message } = yield* Effect.flip(sim.on("n1", Effect.timeout(sellLocked, "20 seconds")))
        assert.match(message, /the lease stock needs .* refuses the writes of n0 to Shop, because Shop is full/)
        yield* sim.on("n1", makeRoom)
        assert.strictEqual(yield* sim.on("n1", sellLocked), 2)
      })
  )

  it.simulation("a job stands by, and runs when the map has room", options, (sim) =>
    Effect.gen(function*() {
      yield* overfill(sim, "count")
      const counts: Array<number> = []
      const count = Effect.map(sold, (value) => counts.push(value))
      yield* sim.on("n1", Effect.forkScoped(Lease.cron("count", "*/5 * * * * *", count)))
      yield* sim.advance("20 seconds")
      assert.isEmpty(counts)
      yield* sim.on("n1", makeRoom)
      yield* sim.advance("20 seconds")
      assert.strictEqual(counts[0], 1)
    }))
})

describe("a lock inside the same lock", () => {
  const lines: Array<string> = []
  const options = { nodes: 1, layer: LeaseTest.layer(), parts: logTo(lines), minimumLogLevel: "Warn" } as const

  it.simulation(
    "logs its cause if the outer work waits for it, and not otherwise",
    options,
    (sim) =>
      Effect.gen(function*() {
        const inner = Lease.withLease("stock", Effect.succeed("done"))
        const queued = yield* sim.on("n0", Lease.withLease("stock", Effect.forkDetach(inner)))
        assert.strictEqual(yield* Fiber.join(queued), "done")
        yield* sim.advance("10 seconds")
        assert.isEmpty(lines)

        yield* sim.on("n0", Effect.forkScoped(Lease.withLease("stock", Lease.withLease("other", inner))))
        yield* sim.advance("10 seconds")
        assert.match(lines.join("\n"), /the lock stock is taken inside the same lock/)
      })
  )
})

describe("a lock whose store is away at its release", () => {
  const options = { nodes: 3, layer: Layer.merge(layer, Tickets.layer) }
  const count = Tickets.use((tickets) => tickets.update((state, writer) => Crdt.GCounter.increment(state, writer)))
  const works = {
    "a map": sell,
    "a CRDT": count,
    "a map in an inner lock": Effect.ignore(Lease.withLease("inner", Effect.delay(sell, "400 millis"))),
    nothing: sold
  }

  /** Returns `Success`, or the reason of the failure. The outage begins while the work runs. */
  const lockThroughOutage = Effect.fnUntraced(function*<E>(
    sim: Simulation.Simulation<Layer.Success<typeof options.layer>>,
    work: Effect.Effect<unknown, E, Layer.Success<typeof options.layer>>,
    outage: number
  ) {
    yield* sim.advance("3 seconds")
    const lock = Lease.withLease("stock", Effect.andThen(Effect.orDie(work), Effect.sleep("400 millis")))
    const ending = Effect.match(lock, { onSuccess: () => "Success", onFailure: ({ reason }) => reason._tag })
    const holder = yield* Effect.forkChild(sim.on("n0", ending))
    yield* sim.advance(work === works["a map in an inner lock"] ? 600 : 200)
    yield* sim.inject(Fault.storeOutage({ group: ["n0"], for: outage }))
    return yield* Fiber.join(holder)
  })

  for (const [title, work] of Object.entries(works)) {
    const expected = title === "nothing" ? "Success" : "LeaseLost"
    it.simulation(`ends with ${expected} if it has written ${title}`, options, (sim) =>
      Effect.gen(function*() {
        assert.strictEqual(yield* lockThroughOutage<Error>(sim, work, 5000), expected)
      }))
  }

  it.simulation("succeeds if the store returns while the lease lasts", options, (sim) =>
    Effect.gen(function*() {
      assert.strictEqual(yield* lockThroughOutage(sim, sell, 1000), "Success")
    }))

  it.simulation("does not succeed if its node stops meanwhile", options, (sim) =>
    Effect.gen(function*() {
      const endings: Array<string> = []
      const lock = Lease.withLease("stock", Effect.delay(sell, "400 millis"))
      yield* sim.advance("3 seconds")
      yield* sim.on("n0", Effect.forkDetach(Effect.map(Effect.exit(lock), ({ _tag }) => endings.push(_tag))))
      yield* sim.advance(200)
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], for: "1 minute" }))
      yield* sim.advance(300)
      yield* sim.stop("n0")
      assert.deepStrictEqual(endings, ["Failure"])
    }))
})
