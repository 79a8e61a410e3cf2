/** No run is lost to a later run, or to the loss of its lease. */
import * as Gossip from "@effect-gossip/core/Gossip"
import { Readiness } from "@effect-gossip/core/Readiness"
import { Status } from "@effect-gossip/core/Status"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as Random from "effect/Random"
import * as Lease from "../../../src/Lease.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

const scheduling = (
  schedule: string,
  job: (run: Lease.CronRun) => Effect.Effect<unknown, string>,
  options?: Lease.CronOptions
) =>
  Layer.provideMerge(
    Layer.effectDiscard(Effect.forkScoped(Lease.cron("export", schedule, job, options))),
    LeaseTest.layer()
  )

it("repeats an interrupted run although the next one is due", () => {
  const done: Array<string> = []
  const layer = scheduling(
    "* * * * *",
    ({ scheduledAt }) =>
      Effect.delay(Effect.sync(() => done.push(DateTime.formatIso(scheduledAt).slice(11, 16))), "30 seconds")
  )
  Simulation.runSync({ nodes: 1, layer }, (sim) =>
    Effect.gen(function*() {
      yield* sim.advance("85 seconds")
      yield* sim.perform(Operation.fullRestart({ downtime: "40 seconds" }))
      yield* sim.advance(230_000 - sim.now())
    }))
  assert.deepStrictEqual(done, ["00:01", "00:02", "00:03"])
})

it("does not repeat a run in a loop while the server drains after the pool has closed", () => {
  let isPoolOpen = true
  let failures = 0
  const query = Effect.suspend(() => {
    if (isPoolOpen) return Effect.void
    failures++
    return Effect.fail("the pool is closed")
  })
  const Server = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("10 seconds")))
  const Pool = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sync(() => isPoolOpen = false)))
  const layer = Pool.pipe(Layer.provideMerge(Server), Layer.provideMerge(scheduling("*/2 * * * * *", () => query)))
  Simulation.runSync(
    { nodes: 1, layer, minimumLogLevel: "None" },
    (sim) => Effect.andThen(sim.advance("5 seconds"), sim.stop("n0"))
  )
  assert.strictEqual(failures, 5)
})

it.each([
  ["fails", () => Effect.delay(Effect.fail("the database is down"), "1500 millis")],
  [
    "returns at its abort",
    ({ signal }: Lease.CronRun) =>
      Effect.callback<void>((resume) => signal.addEventListener("abort", () => resume(Effect.void)))
  ]
])("repeats a run that %s, if its node loses the lease", (_, firstAttempt) => {
  let attempts = 0
  const layer = scheduling("10 0 0 * * *", (run) => ++attempts === 1 ? firstAttempt(run) : Effect.void)
  const faults = [Fault.storeOutage({ at: "11 seconds", for: "5 seconds" })]
  Simulation.runSync({ nodes: 1, layer, faults, minimumLogLevel: "None" }, (sim) => sim.advance("30 seconds"))
  assert.strictEqual(attempts, 2)
})

type Sim = Simulation.Simulation<Lease.Lease>

const secondOf = ({ scheduledAt }: Lease.CronRun): number => DateTime.toEpochMillis(scheduledAt) / 1000 % 86_400

const until = (sim: Sim, second: number) => Effect.suspend(() => sim.advance(second * 1000 - sim.now()))

const declined = Effect.fail("card declined")

/** Runs a job at one node. Its first attempts do the given `work`, and all others succeed. Returns their scheduled seconds. */
const attemptsOf = (
  schedule: string,
  work: ReadonlyArray<Effect.Effect<unknown, string>>,
  program: (sim: Sim) => Effect.fn.Return<void, Error>
): ReadonlyArray<number> => {
  const seconds: Array<number> = []
  const layer = scheduling(schedule, (run) => work[seconds.push(secondOf(run)) - 1] ?? Effect.void)
  Simulation.runSync({ nodes: 1, layer, minimumLogLevel: "None" }, (sim) => Effect.gen(() => program(sim)))
  return seconds
}

/**
 * Freezes the first holder in its first run for 32 s, after which it finishes that run. Its successor does `work` in each
 * attempt, and stops at second 51. Returns the scheduled seconds of the attempts at both nodes.
 */
const attemptsAroundFreeze = (schedule: string, work: Effect.Effect<void, string>, options?: Lease.CronOptions) => {
  const atFirst: Array<number> = []
  const atSuccessor: Array<number> = []
  const hasStarted = Latch.makeUnsafe()
  let first: string | undefined
  const layer = ({ name }: Simulation.SimulatedNode) =>
    scheduling(schedule, (run) => {
      first ??= name
      const attempts = name === first ? atFirst : atSuccessor
      attempts.push(secondOf(run))
      return name === first ? Effect.uninterruptible(Effect.andThen(hasStarted.open, Effect.sleep("10 millis"))) : work
    }, options)
  Simulation.runSync({ nodes: 2, layer, minimumLogLevel: "None" }, (sim) =>
    Effect.gen(function*() {
      yield* hasStarted.await
      yield* sim.inject(Fault.pause(first!, { for: "32 seconds" }))
      yield* until(sim, 51)
      yield* sim.stop(first === "n0" ? "n1" : "n0")
      yield* until(sim, 59)
    }))
  return { atFirst, atSuccessor }
}

describe("failed runs", () => {
  const everyTenSeconds = "*/10 * * * * *"

  it.each(["stop", "crash"] as const)("are repeated in order if a %s interrupts a later run", (end) => {
    const seconds = attemptsOf(everyTenSeconds, [declined, declined, Effect.never], function*(sim) {
      yield* until(sim, 31)
      yield* sim[end]("n0")
      yield* until(sim, 51)
      yield* sim.start("n0")
      yield* until(sim, 59.5)
    })
    assert.deepStrictEqual(seconds, [10, 20, 30, 10, 20, 30, 50])
  })

  it("are repeated if the node loses its lease during a later run", () => {
    const seconds = attemptsOf(everyTenSeconds, [declined, Effect.never], function*(sim) {
      yield* sim.inject(Fault.storeOutage({ at: "21 seconds", for: "4 seconds" }))
      yield* until(sim, 35)
    })
    assert.deepStrictEqual(seconds, [10, 20, 10, 20, 30])
  })

  it("are each repeated once if a second stop interrupts the repetitions", () => {
    const work = [declined, declined, declined, Effect.void, Effect.never]
    const seconds = attemptsOf(everyTenSeconds, work, function*(sim) {
      for (const second of [31, 35]) {
        yield* until(sim, second)
        yield* sim.stop("n0")
        yield* sim.start("n0")
      }
      yield* until(sim, 45)
    })
    assert.deepStrictEqual(seconds, [10, 20, 30, 10, 20, 20, 30, 40])
  })

  it("are repeated although a frozen former holder has finished an earlier run meanwhile", () => {
    const { atFirst, atSuccessor } = attemptsAroundFreeze(everyTenSeconds, declined)
    assert.deepStrictEqual(atSuccessor, [10, 20, 30, 40, 50])
    // The first run repeats too, because its end has come too late to be recorded.
    assert.deepStrictEqual(atFirst, [10, 10, 20, 30, 40, 50])
  })

  it("do not hide that a later run crashes its process", () => {
    const work = Array.from({ length: 3 }, () => [declined, Effect.never]).flat()
    const seconds = attemptsOf("10,20 0 * * * *", work, function*(sim) {
      for (const second of [21, 40, 60]) {
        yield* until(sim, second)
        yield* sim.crash("n0")
        yield* sim.start("n0")
      }
      yield* until(sim, 120)
      const { problems } = yield* sim.on("n0", Status.use(({ get }) => get))
      assert.include(problems.map(({ kind }) => kind), "RunsSkipped")
    })
    assert.deepStrictEqual(seconds, [10, 20, 10, 20, 10, 20])
  })

  it("do not count as crashes, however many there are", () => {
    const work = [...Array.from({ length: 8 }, () => declined), Effect.never]
    const seconds = attemptsOf("*/5 0 * * * *", work, function*(sim) {
      yield* until(sim, 46)
      const { problems } = yield* sim.on("n0", Status.use(({ get }) => get))
      assert.isEmpty(problems)
      yield* sim.crash("n0")
      yield* sim.start("n0")
      yield* until(sim, 54)
    })
    const attempted = [5, 10, 15, 20, 25, 30, 35, 40, 45]
    assert.deepStrictEqual(seconds, [...attempted, ...attempted, 50])
  })

  it("are repeated if the next run was due before their application had failed to build", () => {
    const seconds: Array<number> = []
    const job = (work: Effect.Effect<void, string>) =>
      Lease.cron("export", everyTenSeconds, (run) => {
        seconds.push(secondOf(run))
        return work
      })
    const Application = Gossip.provideNode(Layer.effectDiscard(job(declined)), Layer.effect(Readiness, Readiness))
    Simulation.runSync(
      { nodes: 1, layer: LeaseTest.layer(), minimumLogLevel: "None" },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.on("n0", Effect.timeoutOption(Layer.launch(Application), "25 seconds"))
          yield* sim.on("n0", Effect.timeoutOption(job(Effect.void), "3 seconds"))
        })
    )
    assert.deepStrictEqual(seconds, [10, 20, 10, 20])
  })

  it("get at most maxAttempts each, however often their process restarts", () => {
    const seconds = attemptsOf("*/2 * * * * *", Array.from({ length: 1000 }, () => declined), function*(sim) {
      for (let second = 7; second < 80; second += 7) {
        yield* until(sim, second)
        yield* sim.stop("n0")
        yield* sim.start("n0")
      }
    })
    const counts = seconds.map((second) => seconds.filter((other) => other === second).length)
    assert.strictEqual(Math.max(...counts), 3)
  })

  it.each([1, 2, 3, 4, 5])(
    "succeed once and in order, whenever the database closes before its node (seed %d)",
    (seed) => {
      const closed = new Set<string>()
      const started = new Set<number>()
      const done: Array<number> = []
      const layer = ({ name }: Simulation.SimulatedNode) =>
        scheduling(
          "*/3 * * * * *",
          Effect.fnUntraced(function*(run) {
            started.add(secondOf(run))
            yield* Effect.sleep(yield* Random.nextIntBetween(1, 2500))
            if (closed.has(name)) return yield* Effect.fail("the pool is closed")
            done.push(secondOf(run))
          })
        )
      Simulation.runSync({ nodes: 3, seed, layer, minimumLogLevel: "None" }, (sim) =>
        Effect.gen(function*() {
          for (const node of ["n0", "n1", "n2", "n0", "n1", "n2"]) {
            closed.add(node)
            yield* sim.advance(yield* Random.nextIntBetween(1, 20_000))
            yield* sim.stop(node)
            closed.delete(node)
            yield* sim.start(node)
            yield* sim.advance("30 seconds")
          }
        }))
      // The end of the simulation can interrupt the last run.
      const expected = [...started].slice(0, -1)
      assert.isAbove(expected.length, 50)
      assert.deepStrictEqual(done.slice(0, expected.length), expected)
    }
  )
})

it("repeats a last attempt that a stop interrupts, although a frozen former holder has finished an earlier run", () => {
  const attempts = attemptsAroundFreeze("10,40 0 * * * *", Effect.never, { maxAttempts: 1 })
  assert.deepStrictEqual(attempts, { atFirst: [10, 40], atSuccessor: [40] })
})

it("records the late end of a repeated run if that changes none of the later runs", () => {
  const isRepeating = Latch.makeUnsafe()
  const repetition = Effect.uninterruptible(Effect.andThen(isRepeating.open, Effect.sleep("10 millis")))
  const seconds = attemptsOf("10,20 0 * * * *", [declined, declined, repetition], function*(sim) {
    yield* until(sim, 21)
    yield* sim.stop("n0")
    yield* sim.start("n0")
    yield* isRepeating.await
    yield* sim.inject(Fault.pause("n0", { for: "6 seconds" }))
    yield* sim.join("n1")
    yield* until(sim, 60)
  })
  assert.deepStrictEqual(seconds, [10, 20, 10, 20])
})
