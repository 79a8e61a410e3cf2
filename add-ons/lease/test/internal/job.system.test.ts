/** Runs the same five bodies as the job of a lock and of a schedule: they acquire, fork, compute, die and hang. */
import * as Fault from "@effect-gossip/testkit/Fault"
import type * as Simulation from "@effect-gossip/testkit/Simulation"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Scheduler from "effect/Scheduler"
import * as Scope from "effect/Scope"
import { logFormattedTo } from "../../../../packages/core/test/support/logs.ts"
import { type Job, runJob } from "../../src/internal/job.ts"
import * as Lease from "../../src/Lease.ts"
import * as LeaseTest from "../../src/LeaseTest.ts"

type Body = Effect.Effect<unknown, never, Scope.Scope>

/** Each way runs a body every 10 s, and logs its failures. The types show that the way needs no scope. */
const ways: Record<string, (body: Body) => Effect.Effect<unknown, Error, Lease.Lease>> = {
  withLease: (body) =>
    Lease.withLease("job", body).pipe(
      Effect.catchCause((cause) => Effect.logError(cause)),
      Effect.delay("10 seconds"),
      Effect.forever
    ),
  cron: (body) => Lease.cron("job", "*/10 * * * * *", body)
}

/** Registers a test on two nodes. The test gets a list of events, a function that adds to this list, and the log. */
const test = (
  title: string,
  run: (
    sim: Simulation.Simulation<Lease.Lease>,
    seen: { events: Array<string>; note: (event: string) => Effect.Effect<unknown>; log: Array<string> }
  ) => Effect.fn.Return<void, Error>,
  allowDefects = false
) => {
  const log: Array<string> = []
  const layer = Layer.merge(LeaseTest.layer(), logFormattedTo(log))
  it.simulation(title, { nodes: 2, layer, minimumLogLevel: "Error", allowDefects }, (sim) => {
    const events: Array<string> = []
    return Effect.gen(() => run(sim, { events, note: (event) => Effect.sync(() => events.push(event)), log }))
  })
}

describe.each(Object.entries(ways))("a job of %s", (_, repeat) => {
  const start = (sim: Simulation.Simulation<Lease.Lease>, body: Body) => sim.on("n0", Effect.forkScoped(repeat(body)))

  test("releases its resources at the end of each run", function*(sim, { events, note }) {
    yield* start(sim, Effect.acquireRelease(note("open"), () => note("close")))
    yield* sim.advance("25 seconds")
    assert.deepStrictEqual(events, ["open", "close", "open", "close"])
  })

  test("ends its child fibers at the end of each run, before its resources", function*(sim, { events, note }) {
    const child = Effect.ensuring(Effect.never, Effect.delay(note("child ends"), "1 second"))
    const body = Effect.andThen(
      Effect.addFinalizer(() => note("close")),
      Effect.forkChild(child, { startImmediately: true })
    )
    yield* start(sim, body)
    yield* sim.advance("25 seconds")
    assert.deepStrictEqual(events, ["child ends", "close", "child ends", "close"])
  })

  test("lets other fibers run while it computes", function*(sim, { events, note }) {
    const steps = Effect.forEach(Array.from({ length: 10_000 }), () => Effect.sync(() => {}), { discard: true })
    yield* start(sim, Effect.all([Effect.forkDetach(note("other fiber")), steps, note("computed")]))
    yield* sim.advance("15 seconds")
    assert.deepStrictEqual(events, ["other fiber", "computed"])
  })

  test("releases its resources if it dies, is logged, and runs again", function*(sim, { events, log, note }) {
    yield* start(sim, Effect.andThen(Effect.addFinalizer((exit) => note(exit._tag)), Effect.die(new Error("planted"))))
    yield* sim.advance("25 seconds")
    assert.deepStrictEqual(events, ["Failure", "Failure"])
    assert.lengthOf(log.filter((line) => line.includes("planted")), 2)
  }, true)

  const hang = (note: (event: string) => Effect.Effect<unknown>) =>
    Effect.gen(function*() {
      yield* Effect.addFinalizer(() => Effect.delay(note("close"), "4 seconds"))
      yield* Effect.forkChild(Effect.ensuring(Effect.never, Effect.delay(note("child ends"), "4 seconds")))
      return yield* Effect.never
    })

  test("releases everything before the lease, if it hangs and is interrupted", function*(sim, { events, note }) {
    const job = yield* start(sim, hang(note))
    yield* sim.advance("15 seconds")
    yield* sim.on("n0", Effect.forkScoped(Fiber.interrupt(job)))
    yield* sim.on("n1", Lease.withLease("job", note("next holder")))
    assert.deepStrictEqual(events, ["child ends", "close", "next holder"])
  })

  test("releases everything, if it hangs and loses its lease", function*(sim, { events, note }) {
    yield* start(sim, hang(note))
    yield* sim.advance("15 seconds")
    yield* sim.inject(Fault.storeOutage({ group: ["n0"], for: "15 seconds" }))
    yield* sim.advance("14 seconds")
    assert.deepStrictEqual(events, ["child ends", "close"])
  })

  test("has the defect of a finalizer logged, if it is interrupted", function*(sim, { log }) {
    const job = yield* start(
      sim,
      Effect.andThen(Effect.addFinalizer(() => Effect.die(new Error("planted"))), Effect.never)
    )
    yield* sim.advance("15 seconds")
    yield* sim.on("n0", Fiber.interrupt(job))
    assert.include(log.join(), "planted")
  }, true)

  test("has the defect of a finalizer logged, if it has also failed with an UnknownError", function*(sim, { log }) {
    const finalizer = Effect.addFinalizer(() => Effect.delay(Effect.die(new Error("planted")), "8 seconds"))
    const job = yield* start(sim, Effect.andThen(finalizer, Effect.orDie(Effect.try(() => JSON.parse("{")))))
    yield* sim.advance("15 seconds")
    yield* sim.on("n0", Fiber.interrupt(job))
    assert.include(log.join(), "planted")
  }, true)
})

test("a lock can use a resource that was opened before it, and leaves it open", function*(sim) {
  const open = Effect.acquireRelease(Effect.sync(() => ({ isOpen: true })), (pool) =>
    Effect.sync(() => {
      pool.isOpen = false
    }))
  const program = Effect.gen(function*() {
    const before = yield* open
    const inside = yield* Lease.withLease("migration", open)
    const given = yield* Lease.withLease("migration", Scope.provide(open, yield* Effect.scope))
    assert.deepStrictEqual([before.isOpen, inside.isOpen, given.isOpen], [true, false, true])
  })
  yield* sim.on("n0", Effect.scoped(program))
})

test(
  "a run that has succeeded is not repeated, if a stop comes during its finalizers",
  function*(sim, { events, note }) {
    const job = Lease.cron("job", "10 0 0 * * *", Effect.acquireRelease(note("run"), () => Effect.sleep("3 seconds")))
    yield* sim.on("n0", Effect.forkScoped(job))
    yield* sim.advance("11 seconds")
    yield* sim.stop("n0")
    yield* sim.on("n1", Effect.forkScoped(job))
    yield* sim.advance("20 seconds")
    assert.deepStrictEqual(events, ["run"])
  }
)

it.live("the rejection of an async job is never unhandled, wherever its fiber yields", () =>
  Effect.gen(function*() {
    const unhandled: Array<unknown> = []
    const record = (reason: unknown) => unhandled.push(reason)
    yield* Effect.acquireRelease(
      Effect.sync(() => process.on("unhandledRejection", record)),
      () => Effect.sync(() => process.off("unhandledRejection", record))
    )
    const input = { signal: new AbortController().signal }
    const decline: Job<typeof input, never, never, never> = () => Promise.reject(new Error("card declined"))
    const job = runJob(decline, input, () => {}, Effect.succeed)
    for (let operations = 3; operations < 20; operations++) {
      const exit = yield* Effect.provideService(job, Scheduler.MaxOpsBeforeYield, operations)
      assert.strictEqual(exit._tag, "Failure")
      yield* Effect.yieldNow
    }
    assert.isEmpty(unhandled)
  }))
