import { Readiness } from "@effect-gossip/core/Readiness"
import * as Lease from "@effect-gossip/lease/Lease"
import * as LeaseStore from "@effect-gossip/lease/LeaseStore"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import * as Fault from "@effect-gossip/testkit/Fault"
import { OutageMode } from "@effect-gossip/testkit/SimulatedStore"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import { logTo } from "../../../../../packages/core/test/support/logs.ts"
import { decodeSession } from "../../../src/internal/store/sessionRecord.ts"

type Sim = Simulation.Simulation<Lease.Lease | LeaseStore.LeaseStore>
type Store = LeaseStore.LeaseStore["Service"]
type Options = Partial<Simulation.Options<Lease.Lease | LeaseStore.LeaseStore, Error>>

const simulate = (program: (sim: Sim) => Effect.fn.Return<void, Error>, options?: Options) =>
  Simulation.runSync(
    { nodes: 3, layer: LeaseTest.layer(), invariants: [LeaseTest.oneHolder], ...options },
    (sim) => Effect.andThen(sim.advance("3 seconds"), Effect.gen(() => program(sim)))
  )

/** Replaces operations of the store. */
const withStore = (change: (store: Store) => Partial<Store>) => ({
  layer: Layer.provide(
    Lease.layer(),
    Layer.effect(LeaseStore.LeaseStore, LeaseStore.LeaseStore.useSync((store) => ({ ...store, ...change(store) })))
  ).pipe(Layer.provideMerge(LeaseTest.layerStore))
})

const withLog = (lines: Array<string>): Options => ({
  minimumLogLevel: "Warn",
  layer: Layer.provide(LeaseTest.layer(), logTo(lines))
})

const token = Lease.withLease("job", ({ token }) => Effect.succeed(token))
const hold = (sim: Sim, node: string) =>
  Effect.tap(sim.on(node, Effect.forkScoped(Effect.flip(Lease.withLease("job", Effect.never)))), sim.advance(500))
const timeToGet = Effect.fnUntraced(function*(sim: Sim, node: string) {
  const start = sim.now()
  return (yield* sim.on(node, Effect.timeout(Lease.withLease("job", Effect.sync(sim.now)), "1 minute"))) - start
})
const acquire = (names: ReadonlyArray<string>) => Lease.Lease.use((lease) => lease.acquire(names))
const holders = (prefix?: string) => Lease.Lease.use((lease) => lease.holders(prefix))
const records = LeaseStore.LeaseStore.use(({ list }) => list)
const shards = Array.from({ length: 300 }, (_, index) => `shard:${index}`)

describe("leases in a store", () => {
  it.each([0, 130, 260, 390, 520])(
    "fails over within 3.7 s if two of three nodes crash after %d ms",
    (delay) =>
      simulate(function*(sim) {
        yield* hold(sim, "n0")
        yield* hold(sim, "n1")
        yield* sim.advance(delay)
        yield* Effect.forEach(["n0", "n1"], sim.crash)
        assert.isBelow(yield* timeToGet(sim, "n2"), 3700)
      }, { seed: delay })
  )

  it.each([0, 250, 500])(
    "fails over within 3.7 s to a node that stands by for a scheduled job, after a crash at %d ms",
    (delay) =>
      simulate(function*(sim) {
        for (const name of ["n0", "n1"]) {
          yield* sim.on(name, Effect.forkScoped(Lease.cron("job", "0 3 * * *", Effect.void)))
          yield* sim.advance(3000 + delay)
        }
        yield* sim.crash("n0")
        yield* sim.until(sim.peek("n1", Lease.Lease.useSync((lease) => lease.holds("job"))), { atMost: 3700 })
      }, { nodes: 2 })
  )

  it("hands a lease over at once in a deploy with new names, down to one process", () =>
    simulate(function*(sim) {
      yield* sim.join("m0")
      yield* sim.advance("3 seconds")
      for (const name of ["n0", "n1", "n2"]) {
        yield* hold(sim, name)
        yield* sim.stop(name)
        assert.isBelow(yield* timeToGet(sim, "m0"), 50)
      }
      const records = yield* sim.on("m0", LeaseStore.LeaseStore.use((store) => store.list))
      assert.deepStrictEqual(records.flatMap((record) => decodeSession(record)?.node ?? []), ["m0"])
    }))

  it("keeps a lease through a pause or an outage of 1.5 s", () =>
    simulate(function*(sim) {
      const job = yield* hold(sim, "n0")
      const outages = OutageMode.literals.map((mode) => Fault.storeOutage({ mode, for: 1500 }))
      for (const fault of [Fault.pause("n0", { for: 1500 }), ...outages]) {
        for (const rest of [3100, 3300, 3500]) {
          yield* sim.inject(fault)
          yield* sim.advance(rest)
        }
      }
      assert.isUndefined(job.pollUnsafe())
    }))

  it.each(["stall", "refuse", "mute"] as const)(
    "ends leases in an outage of 5 s (%s), and recovers within 1.5 s",
    (mode) =>
      simulate(function*(sim) {
        const job = yield* hold(sim, "n0")
        yield* sim.inject(Fault.storeOutage({ mode, for: 5000 }))
        yield* sim.advance(5000)
        assert.isDefined(job.pollUnsafe())
        assert.isBelow(yield* timeToGet(sim, "n1"), 1500)
      })
  )

  it("waits for the duration of the holder, not for its own", () =>
    simulate(function*(sim) {
      yield* hold(sim, "n0")
      yield* sim.inject(Fault.storeOutage({ group: ["n0"] }))
      assert.isAbove(yield* timeToGet(sim, "n1"), 8000)
    }, { layer: ({ name }) => LeaseTest.layer({ duration: name === "n0" ? "10 seconds" : "1 second" }) }))

  /** The holder loses the store after one last renewal. The answer takes `answerDelay`. Another node waits. */
  const loseStore = (answerDelay: number, offset: number, faults: Fault.Schedule = []) => {
    let state: "Works" | "LastAnswer" | "Hangs" = "Works"
    const { layer: failing } = withStore((store) => ({
      list: Effect.suspend(() => state === "Hangs" ? Effect.never : store.list),
      compareAndSet: (...write) =>
        Effect.suspend(() => {
          if (state === "Hangs") return Effect.never
          if (state === "Works") return store.compareAndSet(...write)
          state = "Hangs"
          return Effect.tap(store.compareAndSet(...write), Effect.sleep(answerDelay))
        })
    }))
    Simulation.runSync({
      nodes: 2,
      seed: 1,
      faults,
      layer: ({ name }) => name === "n0" ? failing : LeaseTest.layer(),
      invariants: [LeaseTest.oneHolder],
      checkEvery: "20 millis"
    }, (sim) =>
      Effect.gen(function*() {
        for (const name of ["n0", "n1"]) {
          yield* hold(sim, name)
          yield* sim.advance(500 + offset)
        }
        state = "LastAnswer"
        yield* sim.advance("6 seconds")
        assert.isTrue(yield* sim.peek("n1", Lease.Lease.useSync((lease) => lease.holds("job"))))
      }))
  }

  it("counts a session from the request, not from a late answer", () => loseStore(900, 0))

  it.each([0, 100, 200])(
    "allows for a holder whose clock is 9 percent slow (offset %d ms)",
    (offset) => loseStore(0, offset, [Fault.clockDrift("n0", 0.91)])
  )

  it("gives waiters a lease in turn", () =>
    simulate(function*(sim) {
      const turns: Array<string> = []
      for (const name of sim.running()) {
        const batch = Effect.delay(Effect.sync(() => turns.push(name)), 200)
        yield* sim.on(name, Effect.forkScoped(Effect.forever(Lease.withLease("outbox", batch))))
      }
      yield* sim.advance("15 seconds")
      assert.sameMembers(turns.slice(0, 3), ["n0", "n1", "n2"])
      assert.deepStrictEqual(turns.slice(3, 30), turns.slice(0, 27))
    }))

  it("skips a waiter that has given up", () =>
    simulate(function*(sim) {
      yield* hold(sim, "n0")
      yield* sim.on("n1", Effect.timeoutOption(token, 500))
      yield* sim.stop("n0")
      assert.isBelow(yield* timeToGet(sim, "n2"), 50)
    }))

  it.each([1, 2, 3])("gives a turn to a node that is further from the store (seed %i)", (seed) => {
    const distant = withStore((store) => ({
      compareAndSet: (...write) => Effect.delay(store.compareAndSet(...write), 40)
    }))
    simulate(function*(sim) {
      yield* sim.on("n0", Effect.forkScoped(Effect.forever(Lease.withLease("job", Effect.sleep(20)))))
      assert.isBelow(yield* timeToGet(sim, "n1"), 3000)
    }, { seed, layer: ({ name }) => name === "n1" ? distant.layer : LeaseTest.layer() })
  })

  it("starts tokens above the Unix time, and raises them whatever the clocks show", () =>
    simulate(function*(sim) {
      const now = yield* sim.on("n0", Clock.currentTimeMillis)
      const first = yield* sim.on("n0", token)
      assert.isAtLeast(first, now)
      yield* sim.crash("n0")
      yield* sim.inject(Fault.clockJump("n1", "-1 hour"))
      assert.isAbove(yield* sim.on("n1", token), first)
    }))

  it("starts the tokens of a new store above `lastToken`", () =>
    simulate(function*(sim) {
      assert.isAbove(yield* sim.on("n0", token), 2 ** 46)
    }, { layer: LeaseTest.layer({ lastToken: 2 ** 46 }) }))

  it("names the clock if its step ends a lease", () => {
    const lines: Array<string> = []
    simulate(function*(sim) {
      yield* hold(sim, "n0")
      yield* sim.inject(Fault.clockJump("n0", "1 minute"))
      yield* sim.advance(1000)
    }, withLog(lines))
    assert.include(lines.join(), "lost the lease job: the wall clock has jumped")
  })

  it("takes and releases 300 leases with at most three writes", () => {
    let writes = 0
    const counting = withStore((store) => ({
      compareAndSet: (key, version, value) => {
        if (key === "leases") writes++
        return store.compareAndSet(key, version, value)
      }
    }))
    simulate(function*(sim) {
      writes = 0
      assert.lengthOf(yield* sim.on("n0", acquire(shards)), 300)
      yield* sim.advance(2000)
      assert.isEmpty(yield* sim.on("n1", acquire(shards)))
      const release = (name: string) => Lease.Lease.use((lease) => lease.release([name]))
      yield* sim.on("n0", Effect.forEach(shards, release, { concurrency: "unbounded" }))
      assert.isAtMost(writes, 3)
      assert.lengthOf(yield* sim.on("n1", acquire(shards)), 300)
    }, counting)
  })

  it("serves 30 nodes that ask at the same moment", () =>
    simulate(function*(sim) {
      for (const name of sim.running()) yield* sim.on(name, Effect.forkScoped(acquire([name])))
      yield* sim.advance(1000)
      assert.strictEqual((yield* sim.on("n0", holders())).size, 30)
    }, { nodes: 30 }))

  it("keeps leases and gives turns while 20 nodes write without a break", () =>
    simulate(function*(sim) {
      const job = yield* hold(sim, "n0")
      const turns = sim.running().map(() => 0)
      for (const index of turns.keys()) {
        const work = Effect.map(Effect.sleep(5), () => turns[index]!++)
        yield* sim.on(`n${index}`, Effect.forkScoped(Effect.forever(Lease.withLease(`own:${index}`, work))))
      }
      yield* sim.advance("10 seconds")
      assert.isUndefined(job.pollUnsafe())
      assert.isAtLeast(Math.min(...turns), 5, String(turns))
    }, { nodes: 20 }))

  it("ends a lease that is not refreshed", () =>
    simulate(function*(sim) {
      yield* sim.on("n0", acquire(["job"]))
      assert.approximately(yield* timeToGet(sim, "n1"), 3300, 350)
    }))

  it("lists holders, and fails if the list is old", () =>
    simulate(function*(sim) {
      yield* sim.on("n0", acquire(["a:1", "b:1"]))
      yield* sim.advance(400)
      assert.deepStrictEqual([...yield* sim.on("n1", holders("a:"))], [["a:1", "n0"]])
      yield* sim.inject(Fault.storeOutage())
      yield* sim.advance(2000)
      assert.strictEqual((yield* sim.on("n1", Effect.orDie(Effect.flip(holders())))).reason._tag, "LeaseStoreFailed")
    }))

  it("leaves nothing of crashed processes in the store", () =>
    simulate(function*(sim) {
      for (const name of ["m0", "m1", "m2", "m3", "m4"]) {
        yield* sim.join(name)
        yield* hold(sim, name)
        yield* sim.advance(1000)
        yield* sim.crash(name)
      }
      yield* sim.advance(4000)
      const all = yield* sim.on("n0", records)
      assert.lengthOf(all, 4)
      assert.notInclude(all.find(({ key }) => key === "leases")!.value, "session")
    }))

  it("frees a lease that a write without an answer has taken", () => {
    const losing = withStore((store) => ({
      compareAndSet: (key, version, value) =>
        Effect.tap(store.compareAndSet(key, version, value), value.includes("unlucky") ? Effect.never : Effect.void)
    }))
    simulate(function*(sim) {
      assert.isEmpty(yield* sim.on("n0", acquire(["job", "unlucky"])))
      assert.isBelow(yield* timeToGet(sim, "n1"), 2000)
    }, losing)
  })

  it.each(
    [
      ["hangs and ignores interruption", Effect.uninterruptible(Effect.never)],
      ["has a defect", Effect.die("bug")]
    ] as const
  )(
    "keeps a lease if a renewal %s",
    (_, broken) => {
      let calls = 0
      const flaky = withStore((store) => ({
        compareAndSet: (...write) => ++calls === 12 ? broken : store.compareAndSet(...write)
      }))
      simulate(function*(sim) {
        const job = yield* hold(sim, "n0")
        yield* sim.advance("10 seconds")
        assert.isUndefined(job.pollUnsafe())
      }, { ...flaky, nodes: 1 })
    }
  )

  it("does not end a session that is only missing from a list", () =>
    simulate(function*(sim) {
      const job = yield* hold(sim, "n0")
      assert.isEmpty(yield* sim.on("n1", acquire(["job"])))
      assert.isUndefined(job.pollUnsafe())
    }, withStore(({ list }) => ({ list: Effect.map(list, (all) => all.filter(({ key }) => key === "leases")) }))))

  it("grants nothing from a malformed table, and says so", () => {
    const lines: Array<string> = []
    const damage = Effect.gen(function*() {
      const store = yield* LeaseStore.LeaseStore
      yield* store.compareAndSet("leases", Option.getOrThrow(yield* store.read("leases")).version, `{"token":-1}`)
    })
    simulate(function*(sim) {
      yield* sim.on("n0", damage)
      assert.isEmpty(yield* sim.on("n0", acquire(["job"])))
    }, withLog(lines))
    assert.include(lines.join(), `the record "leases" is malformed`)
  })

  it("grants nothing to a new process if the table is an empty text", () =>
    simulate(function*(sim) {
      const store = yield* sim.on("n0", Effect.service(LeaseStore.LeaseStore))
      const { version } = Option.getOrThrow(yield* sim.on("n0", store.read("leases")))
      yield* sim.on("n0", store.compareAndSet("leases", version, ""))
      yield* sim.crash("n0")
      yield* sim.start("n0")
      yield* sim.advance("10 seconds")
      assert.isEmpty(yield* sim.on("n0", acquire(["job"])))
    }, { nodes: 1 }))

  it("ends a lease at once if the store is emptied, and continues with a higher token", () =>
    simulate(function*(sim) {
      const first = yield* sim.on("n0", token)
      const job = yield* hold(sim, "n0")
      for (const { key, version } of yield* sim.on("n0", records)) {
        yield* sim.on("n0", LeaseStore.LeaseStore.use((store) => store.delete(key, version)))
      }
      yield* sim.advance(700)
      assert.isDefined(job.pollUnsafe())
      assert.isAbove(yield* sim.on("n1", token), first)
    }))

  const loseRecords = (prefix: string) =>
    Effect.gen(function*() {
      const store = yield* LeaseStore.LeaseStore
      const lost = (yield* store.list).filter(({ key }) => key.startsWith(prefix))
      yield* Effect.forEach(lost, ({ key, version }) => store.delete(key, version), { concurrency: "unbounded" })
    })
  const changeTable = (change: object) =>
    Effect.gen(function*() {
      const store = yield* LeaseStore.LeaseStore
      const { value, version } = Option.getOrThrow(yield* store.read("leases"))
      yield* store.compareAndSet("leases", version, JSON.stringify({ ...JSON.parse(value), holders: [], ...change }))
    })

  it.each([
    { loss: "is missing", lose: loseRecords("") },
    { loss: "has another id", lose: changeTable({ id: "other" }) },
    { loss: "has a lower token", lose: changeTable({ token: 1 }) }
  ])("grants no lease until the earlier ones have expired if the table $loss", ({ lose }) => {
    const lines: Array<string> = []
    simulate(function*(sim) {
      yield* hold(sim, "n0")
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: 2000 }))
      yield* sim.on("n1", lose)
      assert.isAbove(yield* timeToGet(sim, "n1"), 3300)
      yield* sim.join("new")
      assert.isBelow(yield* timeToGet(sim, "new"), 1000)
    }, withLog(lines))
    assert.include(lines.join(), "the lease store has lost its records")
  })

  it("waits for a holder that renews its session, but has not seen the loss of the table", () => {
    let canList = true
    const holder = withStore(({ list }) => ({ list: Effect.suspend(() => canList ? list : Effect.never) }))
    simulate(function*(sim) {
      yield* hold(sim, "n0")
      canList = false
      yield* sim.on("n1", loseRecords("leases"))
      assert.isTrue(Option.isNone(yield* sim.on("n1", Effect.timeoutOption(token, "10 seconds"))))
      canList = true
      assert.isBelow(yield* timeToGet(sim, "n1"), 6000)
    }, { layer: ({ name }) => name === "n0" ? holder.layer : LeaseTest.layer() })
  })

  it("waits for the holders of a second lost table, if its write after the first loss arrives late", () => {
    let delayed: Effect.Effect<unknown, Error> | undefined
    let isCutOff = false
    let mustDelay = false
    const slow = withStore(({ compareAndSet, list }) => ({
      list: Effect.suspend(() => isCutOff ? Effect.never : list),
      compareAndSet: (key, version, value) => {
        if (!mustDelay || key !== "leases") return compareAndSet(key, version, value)
        delayed = compareAndSet(key, version, value)
        mustDelay = false
        isCutOff = true
        return Effect.never
      }
    }))
    simulate(function*(sim) {
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: 1000 }))
      mustDelay = true
      yield* sim.on("n1", loseRecords(""))
      yield* sim.advance(500)
      yield* sim.inject(Fault.storeOutage({ group: ["n1"], mode: "refuse", for: 10_000 }))
      yield* hold(sim, "n0")
      yield* sim.advance(11_000)
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: 10_000 }))
      yield* sim.on("n1", Effect.andThen(loseRecords(""), delayed!))
      isCutOff = false
      assert.isAbove(yield* timeToGet(sim, "n1"), 3300)
    }, { nodes: 2, layer: ({ name }) => name === "n1" ? slow.layer : LeaseTest.layer() })
  })

  it("does not repeat a finished run on a node that was cut off during the whole recovery", () =>
    simulate(function*(sim) {
      let runs = 0
      yield* sim.on("n0", Effect.forkScoped(Lease.cron("report", "* * * * *", Effect.sync(() => runs++))))
      yield* sim.advance(59_000 - (yield* sim.on("n0", Clock.currentTimeMillis)) % 60_000)
      yield* sim.inject(Fault.storeOutage({ group: ["n1"], mode: "refuse", for: 2000 }))
      yield* sim.advance(1500)
      yield* sim.on("n0", loseRecords(""))
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: 8000 }))
      yield* sim.advance("20 seconds")
      assert.strictEqual(runs, 1)
    }, { nodes: 2 }))

  const isReady = Readiness.use((readiness) => readiness.isReady)

  it("continues a deploy whose new node has replaced the lost table, while an old node is cut off", () =>
    simulate(function*(sim) {
      yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: 12_000 }))
      yield* sim.on("n1", loseRecords(""))
      yield* sim.inject(Fault.storeOutage({ group: ["n1"], mode: "refuse", for: 1000 }))
      yield* sim.join("new")
      yield* sim.advance("10 seconds")
      for (const name of ["n0", "n1", "new"]) assert.isTrue(yield* sim.on(name, isReady), name)
      assert.isBelow(yield* timeToGet(sim, "new"), 1000)
    }, { nodes: 2 }))

  it("keeps a serving node ready if its first lock comes right after the loss of the table", () =>
    Simulation.runSync(
      { nodes: 2, layer: LeaseTest.layerStore },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", Layer.build(Lease.layer()))
        yield* sim.advance("3 seconds")
        yield* sim.inject(Fault.storeOutage({ group: ["n0"], mode: "refuse", for: 300 }))
        yield* sim.on("n1", loseRecords(""))
        const lock = yield* sim.on("n1", Effect.forkScoped(Effect.provide(token, Lease.layer())))
        for (let step = 0; step < 60; step++) {
          yield* sim.advance(100)
          assert.isTrue(yield* sim.on("n1", isReady))
        }
        assert.strictEqual(lock.pollUnsafe()?._tag, "Success")
      })
    ))

  it("passes 40 contended locks of 14 ms between two nodes within 2 s", () =>
    simulate(function*(sim) {
      let count = 0
      const lock = Lease.withLease("job", Effect.delay(Effect.sync(() => count++), 14))
      for (const name of ["n0", "n1"]) yield* sim.on(name, Effect.forkScoped(Effect.replicateEffect(lock, 20)))
      yield* sim.advance(2000)
      assert.strictEqual(count, 40)
    }))

  it("causes no additional reads after 2 s in a queue that does not move", () => {
    let reads = 0
    const counting = LeaseStore.LeaseStore.useSync((store) => ({
      ...store,
      list: Effect.tap(store.list, Effect.sync(() => reads++))
    }))
    const layer = Layer.provideMerge(
      Layer.provide(Lease.layer({ duration: "30 seconds" }), Layer.effect(LeaseStore.LeaseStore, counting)),
      LeaseTest.layerStore
    )
    simulate(function*(sim) {
      yield* hold(sim, "n0")
      yield* hold(sim, "n1")
      yield* sim.advance(1500)
      reads = 0
      yield* sim.advance("30 seconds")
      assert.isAtMost(reads, 2 * 10)
    }, { nodes: 2, layer })
  })

  it("fails a lock that does not fit into the table, and grants it when there is room", () =>
    simulate(function*(sim) {
      const names = Array.from({ length: 1830 }, (_, index) => String(index).padEnd(128, "x"))
      const lock = Lease.withLease("y".repeat(128), Effect.void)
      assert.lengthOf(yield* sim.on("n0", acquire(names)), names.length)
      assert.include((yield* sim.on("n0", Effect.orDie(Effect.flip(lock)))).message, "the lease table has no room")
      yield* sim.advance(4000)
      yield* sim.on("n0", lock)
    }, { nodes: 1 }))

  it("refuses leases that do not fit into the table", () =>
    simulate(function*(sim) {
      const names = Array.from({ length: 2000 }, (_, index) => String(index).padEnd(128, "x"))
      assert.isEmpty(yield* sim.on("n0", acquire(names)))
      assert.lengthOf(yield* sim.on("n0", acquire(shards)), 300)
    }))
})
