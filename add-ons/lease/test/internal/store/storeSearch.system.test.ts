/** A search for two holders of a lease in a store, and for a lease that stays without a holder. */
import * as Lease from "@effect-gossip/lease/Lease"
import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import * as Plant from "../../../../../packages/core/test/planted/plant.ts"
import { scaled } from "../../../../../packages/core/test/support/scale.ts"
import type { LeaseTable } from "../../../src/internal/store/leaseTable.ts"
import { SessionLeases } from "../../../src/internal/store/sessionLeases.ts"
import { SessionWatch } from "../../../src/internal/store/sessionWatch.ts"
import { TableRecovery } from "../../../src/internal/store/tableRecovery.ts"

type Store = LeaseStore["Service"]

const nodes = ["n0", "n1", "n2"]
const names = ["a", "b", "c"]

const work = (name: string) =>
  Effect.forever(Effect.exit(Lease.withLease(name, Effect.flatMap(Random.nextBetween(50, 3000), Effect.sleep))))

/** The speeds of the clocks differ by 9.5 %, which is just below the limit. */
const drift = nodes.map((name) => Fault.clockDrift(name, name === "n0" ? 1.04 : 0.95))

/** Limits most outages to one node, because a second holder needs the store while the first one cannot reach it. */
const isolate = (fault: Fault.Fault, index: number): Fault.Fault =>
  fault._tag === "StoreOutage" && index % 4 < nodes.length ? { ...fault, group: [nodes[index % 4]!] } : fault

const isHeldAgain = Invariant.watching<Lease.Lease>("each lease gets a new holder", (sim) =>
  Effect.sync(() => {
    const grants = new Map(names.map((name) => [name, { token: 0, at: sim.now() }]))
    return Effect.gen(function*() {
      for (const node of sim.running()) {
        for (const { name, token } of yield* sim.peek(node, Lease.Lease.use(({ held }) => held))) {
          if (token !== grants.get(name)!.token) grants.set(name, { token, at: sim.now() })
        }
      }
      const stuck = names.find((name) => Math.min(sim.quietFor(), sim.now() - grants.get(name)!.at) > 5000)
      if (stuck !== undefined) return yield* Effect.fail(`${stuck} has had no new holder for 5 s`)
    })
  }))

const explore = (seeds: number, bounds: Fault.Bounds, changeStore?: (store: Store) => Partial<Store>) =>
  Simulation.explore({
    nodes,
    seeds,
    faults: Arbitrary.map(
      Fault.arbitraryUnsafe(nodes, {
        minFaults: 5,
        maxFaults: 12,
        from: "1 second",
        within: "12 seconds",
        longest: "3 seconds",
        shortest: "700 millis",
        stayDown: false,
        moves: false,
        ...bounds
      }),
      (schedule): Fault.Schedule => [...drift.map((fault) => ({ ...fault, for: 15_000 })), ...schedule.map(isolate)]
    ),
    layer: Layer.effectDiscard(Effect.forEach(names, (name) => Effect.forkScoped(work(name)))).pipe(
      Layer.provideMerge(Lease.layer({ duration: "1 second" })),
      Layer.provide(Layer.effect(LeaseStore, LeaseStore.useSync((store) => ({ ...store, ...changeStore?.(store) })))),
      Layer.provide(LeaseTest.layerStore)
    ),
    invariants: [LeaseTest.oneHolder, isHeldAgain],
    checkEvery: "20 millis",
    settle: "6 seconds",
    maxShrinks: 0
  })

const seeds = scaled(30, 1000)

it(`a lease in a store has one holder, in ${seeds} runs with deploys and faults`, { timeout: 3_600_000 }, () => {
  const found = explore(seeds, { kinds: ["Crash", "Pause", "ClockJump", "StoreOutage"], operations: Operation.kinds })
  assert(found._tag === "Passed", Simulation.format(found))
})

/** Random faults. In about half of the runs, the store is also down when the nodes first use it. */
const faultsFromTheStart = Arbitrary.map(
  Fault.arbitraryUnsafe(nodes, {
    kinds: ["Crash", "Pause", "StoreOutage"],
    minFaults: 3,
    maxFaults: 8,
    within: "12 seconds",
    longest: "3 seconds",
    stayDown: false,
    moves: false
  }),
  (schedule): Fault.Schedule => {
    const firstOutage = Fault.storeOutage({ mode: "refuse", for: 300 * schedule.length })
    return [...schedule.length % 2 === 0 ? [firstOutage] : [], ...schedule.map(isolate)]
  }
)

/** Deletes the table, and in half of the cases all other records too. */
const loseRecords = Effect.gen(function*() {
  const store = yield* LeaseStore
  const records = yield* store.list
  const table = records.find(({ key }) => key === "leases")
  if (table === undefined || !(yield* store.delete(table.key, table.version))) return
  if (yield* Random.nextBoolean) return
  yield* Effect.forEach(records, ({ key, version }) => store.delete(key, version), { concurrency: "unbounded" })
})

/** The layer of a node that runs `tasks`, and whose store is replaced by the result of `spy`. */
const layerTasks = (
  tasks: ReadonlyArray<Effect.Effect<unknown, Error, Lease.Lease | LeaseStore>>,
  spy: (store: Store) => Store
) =>
  Layer.effectDiscard(Effect.forEach(tasks, (task) => Effect.forkScoped(Effect.ignore(task)))).pipe(
    Layer.provideMerge(
      Layer.provide(Lease.layer({ duration: "1 second" }), Layer.effect(LeaseStore, LeaseStore.useSync(spy)))
    ),
    Layer.provide(LeaseTest.layerStore)
  )

const exploreLosses = (seeds: number) => {
  let run = { hasHadTable: false, isExcused: false, now: () => 0 }
  // A process that has never seen the table cannot notice its loss, so a run with such a process is excused.
  const spy = (store: Store): Store => {
    let hasSeenTable = false
    const list = Effect.suspend(() => {
      const { hasHadTable } = run
      return Effect.map(store.list, (records) => {
        hasSeenTable ||= records.some(({ key }) => key === "leases")
        run.hasHadTable ||= hasSeenTable
        run.isExcused ||= hasHadTable && !hasSeenTable
        return records
      })
    })
    return { ...store, list }
  }
  const oneHolder = Invariant.watching<Lease.Lease>(LeaseTest.oneHolder.name, (sim) => {
    run = { hasHadTable: false, isExcused: false, now: sim.now }
    return Effect.map(
      LeaseTest.oneHolder.watch(sim),
      (check) => Effect.suspend(() => run.isExcused ? Effect.void : check)
    )
  })
  const loseSoon = Effect.gen(function*() {
    yield* Effect.sleep(yield* Random.nextBetween(1000, 10_000))
    if (run.now() < 10_000) yield* loseRecords
  })
  return Simulation.explore({
    nodes,
    seeds,
    // The drift is a fault that lasts beyond all losses, so that `isHeldAgain` does not count the time of a recovery.
    faults: Arbitrary.map(faultsFromTheStart, (faults) => [...faults, Fault.clockDrift("n0", 1.01, { for: 13_000 })]),
    layer: layerTasks([...names.map(work), loseSoon], spy),
    invariants: [oneHolder, isHeldAgain],
    checkEvery: "20 millis",
    settle: "6 seconds",
    maxShrinks: 0
  })
}

it("a lease has one holder although the store loses its records", { timeout: 3_600_000 }, () => {
  const found = exploreLosses(scaled(5, 1000))
  assert(found._tag === "Passed", Simulation.format(found))
})

it("a finished run is never due again while other jobs come and go", { timeout: 3_600_000 }, () => {
  let run = { finishedUntil: 0, isDueAgain: false }
  const spy = (store: Store): Store => ({
    ...store,
    compareAndSet: Effect.fnUntraced(function*(key, expected, value) {
      const { finishedUntil } = run
      const version = yield* store.compareAndSet(key, expected, value)
      if (key !== "leases" || Option.isNone(version)) return version
      const { forgottenUntil = 0, runs }: LeaseTable = JSON.parse(value)
      const time = new Map(runs).get("invoices")?.time
      run.isDueAgain ||= (time ?? forgottenUntil) < finishedUntil
      run.finishedUntil = Math.max(run.finishedUntil, time ?? 0)
      return version
    })
  })
  const staysFinished = Invariant.watching("a finished run stays finished", () => {
    run = { finishedUntil: 0, isDueAgain: false }
    return Effect.succeed(Effect.suspend(() => run.isDueAgain ? Effect.fail("the run is due again") : Effect.void))
  })
  // About 500 jobs with such long names fill the table.
  const reminder = Effect.flatMap(
    Random.nextInt,
    (id) => Lease.cron(String(id).padEnd(128, "x"), "0 9 * * *", Effect.void)
  )
  const reminders = Effect.replicateEffect(Effect.ignore(reminder), 70, { concurrency: "unbounded" }).pipe(
    Effect.timeoutOption("1 second"),
    Effect.delay("1 second"),
    Effect.repeat({ times: 4 })
  )
  const found = Simulation.explore({
    nodes,
    seeds: scaled(1, 100),
    faults: faultsFromTheStart,
    layer: layerTasks([Lease.cron("invoices", "3 * * * * *", Effect.void), reminders], spy),
    invariants: [LeaseTest.oneHolder, staysFinished],
    settle: "3 seconds",
    maxShrinks: 0
  })
  assert(found._tag === "Passed", Simulation.format(found))
})

describe("the search finds a planted bug within 50 seeds", () => {
  const finds = (problem: string, plant: Plant.Plant, changeStore?: (store: Store) => Partial<Store>) => {
    const found = Plant.during(plant, () => explore(50, { kinds: ["Crash", "Pause", "StoreOutage"] }, changeStore))
    assert.include(Simulation.format(found), problem)
    assert.strictEqual(found._tag, "Failed")
  }
  const twoHolders = "a lease has one holder"

  it("a node only creates a lost table again", () => {
    const plant = Plant.method(TableRecovery.prototype, "isLost", () => () => false)
    const found = Plant.during(plant, () => exploreLosses(50))
    assert.include(Simulation.format(found), "hold the lease")
  })

  it("a node adds no margin for clocks that run at different rates", () =>
    finds(
      twoHolders,
      Plant.method(SessionWatch.prototype, "observe", (observe) =>
        function(this: SessionWatch, entries, now) {
          observe.call(this, entries, now - 100)
        })
    ))

  it("a node counts its session from 200 ms after the request", () =>
    finds(
      twoHolders,
      Plant.method(
        SessionLeases.prototype,
        "renewed",
        (renewed) =>
          function(this: SessionLeases, key, { monotonic, unix }) {
            renewed.call(this, key, { monotonic: monotonic + 200, unix: unix + 200 })
          }
      )
    ))

  it("a new session revives the leases of the old one", () =>
    finds(
      twoHolders,
      Plant.all(
        Plant.method(SessionLeases.prototype, "holding", (holding) =>
          function(this: SessionLeases, name) {
            return this.session === undefined ? undefined : holding.call(this, name, { monotonic: 0, unix: 0 })
          }),
        Plant.method(SessionLeases.prototype, "expire", () => () => {}),
        Plant.method(SessionLeases.prototype, "ended", () => () => {}),
        Plant.method(SessionLeases.prototype, "release", (release) =>
          function(this: SessionLeases, names) {
            return this.session !== undefined && release.call(this, names)
          })
      )
    ))

  it("a node takes a conflict for a successful write", () =>
    finds(twoHolders, Plant.all(), (store) => ({
      compareAndSet: (...write) => Effect.map(store.compareAndSet(...write), Option.orElseSome(() => "0"))
    })))

  it("no node ends the session of a crashed process", () =>
    finds("no new holder", Plant.method(SessionWatch.prototype, "expired", () => () => [])))
})
