/** When a failed run is repeated, and when a long run gets a warning. */
import * as Gossip from "@effect-gossip/core/Gossip"
import { Readiness } from "@effect-gossip/core/Readiness"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Clock from "effect/Clock"
import * as DateTime from "effect/DateTime"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { logFormattedTo } from "../../../../../packages/core/test/support/logs.ts"
import * as Lease from "../../../src/Lease.ts"
import * as LeaseTest from "../../../src/LeaseTest.ts"

const once = "10 0 0 * * *"

/** Runs a job on one node, whose other layers need 3 s to close. Returns the log, and the number of attempts. */
const run = (
  schedule: string,
  work: Effect.Effect<unknown, Error | string, Lease.Lease>,
  program: (sim: Simulation.Simulation<Lease.Lease>, attempts: () => number) => Effect.fn.Return<void, Error>
) => {
  const lines: Array<string> = []
  let attempts = 0
  const job = Effect.andThen(Effect.sync(() => attempts++), work)
  const layer = Layer.effectDiscard(Effect.gen(function*() {
    // The delay moves the checks of the job's lease to other moments than the renewals of the node.
    yield* Effect.forkScoped(Effect.delay(Lease.cron("invoices", schedule, job), "250 millis"))
    yield* Effect.addFinalizer(() => Effect.sleep("3 seconds"))
  })).pipe(Layer.provideMerge(LeaseTest.layer()), Layer.provide(logFormattedTo(lines)))
  const linesBeforeEnd = Simulation.runSync(
    { nodes: 1, layer, minimumLogLevel: "Warn" },
    (sim) => Effect.map(Effect.gen(() => program(sim, () => attempts)), () => [...lines])
  )
  return { attempts, count: (text: string) => linesBeforeEnd.filter((line) => line.includes(text)).length }
}

function* restartDuringRun(sim: Simulation.Simulation<Lease.Lease>) {
  yield* sim.advance("11 seconds")
  yield* sim.stop("n0")
  yield* sim.start("n0")
  yield* sim.advance("20 seconds")
}

/** Builds a further application on the current node, and closes it at once. */
const startAndStop = <E, R>(application: Layer.Layer<never, E, R>) =>
  Effect.flatMap(
    Readiness,
    (readiness) => Effect.scoped(Layer.build(Gossip.provideNode(application, Layer.succeed(Readiness, readiness))))
  )

describe("a run that fails while an application", () => {
  const declined = Effect.fail("card declined")

  it.each([
    ["builds", Layer.effectDiscard(Effect.sleep("100 seconds"))],
    ["closes", Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("100 seconds")))]
  ])("%s its layers for a long time does not delay the next runs", (_, application) => {
    const { attempts } = run("*/10 * * * * *", declined, function*(sim) {
      yield* sim.on("n0", Effect.forkScoped(startAndStop(application)))
      yield* sim.advance("120500 millis")
    })
    assert.isAtLeast(attempts, 12)
  })

  it("builds its layers is not repeated if that build succeeds", () => {
    const { attempts, count } = run(once, declined, function*(sim) {
      yield* sim.on("n0", startAndStop(Layer.effectDiscard(Effect.sleep("15 seconds"))))
      yield* restartDuringRun(sim)
    })
    assert.deepStrictEqual([attempts, count("card declined")], [1, 1])
  })

  it.each([
    ["fails", Effect.delay(Effect.fail("the port is taken"), "11 seconds")],
    ["is interrupted", Effect.never]
  ])("closes its layers is repeated if its build %s", (_, lastStep) => {
    let attempts = 0
    const work = Effect.andThen(Effect.sync(() => attempts++), Effect.delay(declined, "2 seconds"))
    const Job = Layer.effectDiscard(Effect.gen(function*() {
      yield* Effect.forkScoped(Lease.cron("invoices", once, work))
      yield* Effect.addFinalizer(() => Effect.sleep("3 seconds"))
    }))
    const application = Layer.provide(Layer.effectDiscard(lastStep), Job)
    Simulation.runSync(
      { nodes: 1, layer: LeaseTest.layer(), minimumLogLevel: "None" },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.on("n0", Effect.exit(Effect.timeout(startAndStop(application), "11500 millis")))
          yield* sim.on("n0", Layer.build(Job))
          yield* sim.advance("20 seconds")
        })
    )
    assert.strictEqual(attempts, 2)
  })
})

describe("a run", () => {
  it("that succeeds while the layers close is not repeated", () => {
    assert.strictEqual(run(once, Effect.sleep("2 seconds"), restartDuringRun).attempts, 1)
  })

  it("that fails while the layers close is logged, and is repeated once after the restart", () => {
    const { attempts, count } = run(once, Effect.delay(Effect.fail("card declined"), "2 seconds"), restartDuringRun)
    assert.deepStrictEqual([attempts, count("card declined"), count("has not finished")], [2, 2, 0])
  })

  it("that always freezes and then fails is logged, and is repeated up to maxAttempts", () => {
    const failAfterFreeze = Effect.forever(Effect.gen(function*() {
      const before = yield* Clock.currentTimeMillis
      yield* Effect.sleep("10 millis")
      if ((yield* Clock.currentTimeMillis) - before > 2000) return yield* Effect.fail("timed out")
    }))
    const { attempts, count } = run(once, failAfterFreeze, function*(sim, attempts) {
      let freezes = 0
      for (let second = 0; second < 120; second++) {
        yield* sim.advance("1 second")
        if (attempts() === freezes) continue
        freezes++
        yield* sim.inject(Fault.pause("n0", { for: "5 seconds" }))
      }
    })
    assert.strictEqual(attempts, 3)
    assert.isAbove(count("timed out"), 0)
  })

  it.each([0, 70, 140, 210])("is repeated if a lock that it takes after %d ms notices an outage first", (delay) => {
    const work = Effect.delay(Lease.withLease("billing", Effect.sleep("15 seconds")), delay)
    const { attempts } = run(once, work, function*(sim) {
      yield* sim.advance("12 seconds")
      yield* sim.inject(Fault.storeOutage({ for: "5 seconds" }))
      yield* sim.advance("40 seconds")
    })
    assert.strictEqual(attempts, 2)
  })
})

describe("the warning about a long run", () => {
  const warningsWithin = (seconds: number, work: Effect.Effect<void>) =>
    run("*/10 * * * * *", work, function*(sim) {
      yield* sim.advance(seconds * 1000)
    }).count("a run of the job invoices has lasted")

  it("comes when a run has lasted for a whole period", () => {
    assert.deepStrictEqual([warningsWithin(19, Effect.never), warningsWithin(21, Effect.never)], [0, 1])
  })

  it("does not come for runs that end within their period", () => {
    assert.strictEqual(warningsWithin(60, Effect.sleep("9 seconds")), 0)
  })

  it.each([["hangs", Effect.never], ["is always slow", Effect.sleep("11 seconds")]])(
    "comes once in ten minutes for a job that %s",
    (_, work) => assert.deepStrictEqual([warningsWithin(615, work), warningsWithin(640, work)], [1, 2])
  )
})

it("a run that fails during a stop waits, also if it is the repeat of a run from a former schedule", () => {
  let attempts = 0
  const failSoon = Effect.andThen(Effect.sync(() => attempts++), Effect.delay(Effect.fail("closed"), "10 millis"))
  const SlowToStop = Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("15 seconds")))
  Simulation.runSync({ nodes: 1, layer: LeaseTest.layer() }, (sim) =>
    Effect.gen(function*() {
      // Leave the run for the second 10 unfinished, until the new schedule has missed its time too.
      yield* sim.on("n0", Effect.timeoutOption(Lease.cron("invoices", once, Effect.never), "12 seconds"))
      yield* sim.advance("20 seconds")
      const OtherApplication = Gossip.provideNode(SlowToStop, Layer.effect(Readiness, Readiness))
      yield* sim.on("n0", Effect.forkScoped(Effect.provide(Effect.void, OtherApplication)))
      yield* sim.on("n0", Effect.forkScoped(Lease.cron("invoices", "20 0 0 * * *", failSoon)))
      yield* sim.advance("10 seconds")
      assert.strictEqual(attempts, 1)
    }))
})

it("a run that fails by itself is not repeated after a restart, although the build never ends", () => {
  let attempts = 0
  const job = Lease.cron("invoices", once, Effect.andThen(Effect.sync(() => attempts++), Effect.fail("card declined")))
  const Application = Gossip.provideNode(Layer.effectDiscard(job), Layer.effect(Readiness, Readiness))
  Simulation.runSync({ nodes: 1, layer: LeaseTest.layer() }, (sim) =>
    Effect.gen(function*() {
      for (const duration of ["80 seconds", "10 seconds"] as const) {
        yield* sim.on("n0", Effect.timeoutOption(Layer.launch(Application), duration))
      }
      assert.strictEqual(attempts, 1)
    }))
})

it("a job that always fails gets no pause and no warning about unfinished attempts from deploys", () => {
  const lines: Array<string> = []
  const starts: Array<string> = []
  const job = Effect.fnUntraced(function*({ scheduledAt }: Lease.CronRun) {
    starts.push(
      `${DateTime.getPartUtc(scheduledAt, "second")} at ${DateTime.getPartUtc(yield* DateTime.now, "second")}`
    )
    return yield* Effect.fail("card declined")
  })
  const layer = Layer.effectDiscard(Effect.forkScoped(Lease.cron("invoices", "*/5 * * * * *", job))).pipe(
    Layer.provideMerge(LeaseTest.layer()),
    Layer.provide(logFormattedTo(lines))
  )
  Simulation.runSync({ nodes: 1, layer, minimumLogLevel: "Warn" }, (sim) =>
    Effect.gen(function*() {
      for (const time of [6000, 11_000, 16_000]) {
        yield* sim.advance(time - sim.now())
        yield* sim.stop("n0")
        yield* sim.start("n0")
      }
      yield* sim.advance(21_000 - sim.now())
    }))
  // Each restart repeats the oldest failed run that has an attempt left, and then the latest run, which counts as missed.
  assert.deepStrictEqual(
    starts,
    ["5 at 5", "5 at 6", "10 at 10", "5 at 11", "10 at 11", "15 at 15", "10 at 16", "15 at 16", "20 at 20"]
  )
  assert.deepStrictEqual(lines.filter((line) => line.includes("has not finished")), [])
})
