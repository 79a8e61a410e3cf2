/** Jobs that are slow to stop, in virtual time. `promiseJobs.system.test.ts` has the jobs that are promises. */
import { Lease } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert, describe, it } from "@effect/vitest"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Scope from "effect/Scope"
import { logTo } from "../../../../packages/core/test/support/logs.ts"

type Sim = Simulation.Simulation<Lease.Lease>

/** Runs a test on two nodes, and returns their warnings and errors. */
const simulate = (program: (sim: Sim) => Effect.fn.Return<void, Error>) => {
  const lines: Array<string> = []
  const logger = logTo(lines)
  Simulation.runSync(
    {
      nodes: 2,
      layer: Layer.provideMerge(LeaseTest.layer(), logger),
      minimumLogLevel: "Warn",
      invariants: [LeaseTest.oneHolder]
    },
    (sim) => Effect.andThen(sim.advance("3 seconds"), Effect.gen(() => program(sim)))
  )
  return lines
}

/** A job that needs some time to stop. */
const stopsIn = (millis: number) => Effect.ensuring(Effect.never, Effect.sleep(millis))

const now = (sim: Sim) => sim.on("n1", Clock.currentTimeMillis)

/** Lets n1 wait for a lease. The result of the fiber is the time at which n1 has got it. */
const waitFor = (sim: Sim, name: string) =>
  sim.on("n1", Effect.forkScoped(Lease.withLease(name, Clock.currentTimeMillis)))

/** The two places of a job's fiber: the node interrupts it before its lease service closes, or it outlives the node. */
const places = [
  { place: "in a scope of the node", fork: Effect.forkScoped },
  { place: "outside of the node", fork: Effect.forkDetach }
] as ReadonlyArray<{
  readonly place: string
  readonly fork: <A, E, R>(effect: Effect.Effect<A, E, R>) => Effect.Effect<unknown, never, R | Scope.Scope>
}>

describe.each(places)("a shutdown with a job $place", ({ fork }) => {
  it("keeps the lease until a slow finalizer has ended", () => {
    const lines = simulate(function*(sim) {
      yield* sim.on("n0", fork(Lease.withLease("job", stopsIn(8000))))
      yield* sim.advance(500)
      const next = yield* waitFor(sim, "job")
      const stoppedAt = yield* now(sim)
      yield* sim.stop("n0")
      yield* sim.advance(500)
      assert.closeTo((yield* Fiber.join(next)) - stoppedAt, 8250, 250)
    })
    assert.deepStrictEqual(lines, [])
  })

  it("lets the lease of a job that does not stop expire, and releases the other leases", () => {
    const lines = simulate(function*(sim) {
      yield* sim.on("n0", fork(Lease.withLease("job", stopsIn(3_600_000))))
      yield* sim.on("n0", Lease.Lease.use((lease) => lease.acquire(["shard"])))
      const refresh = Lease.Lease.use((lease) => lease.refresh(["shard"]))
      yield* sim.on("n0", Effect.forkDetach(Effect.forever(Effect.delay(refresh, 500))))
      yield* sim.advance(500)
      const [job, shard] = [yield* waitFor(sim, "job"), yield* waitFor(sim, "shard")]
      const stoppedAt = yield* now(sim)
      yield* sim.stop("n0")
      // After the wait of 20 s, the node needs less than a second to announce its leave.
      assert.closeTo((yield* now(sim)) - stoppedAt, 20_500, 500)
      yield* sim.advance(5000)
      assert.closeTo((yield* Fiber.join(shard)) - stoppedAt, 20_250, 250)
      // The session expires 3.3 s after n1 has seen its last renewal, and a renewal happens every 600 ms.
      assert.closeTo((yield* Fiber.join(job)) - stoppedAt, 23_200, 500)
    })
    assert.lengthOf(lines, 1)
    assert.include(lines[0], "the job job has not stopped within `leaveTimeout` (20 s)")
  })

  it("waits only once for `leaveTimeout` if several jobs do not stop", () => {
    simulate(function*(sim) {
      for (const name of ["a", "b", "c"]) yield* sim.on("n0", fork(Lease.withLease(name, stopsIn(3_600_000))))
      yield* sim.advance(500)
      const stoppedAt = yield* now(sim)
      yield* sim.stop("n0")
      // After the wait of 20 s, the node needs less than a second to announce its leave.
      assert.closeTo((yield* now(sim)) - stoppedAt, 20_500, 500)
    })
  })
})

describe("a job at a node that keeps running", () => {
  it("keeps its lease until it ends, although its interrupted caller goes on after `leaveTimeout`", () => {
    simulate(function*(sim) {
      const scope = yield* Scope.make()
      yield* sim.on("n0", Effect.forkIn(Lease.withLease("job", stopsIn(60_000)), scope))
      yield* sim.advance(500)
      const next = yield* waitFor(sim, "job")
      const interruptedAt = yield* now(sim)
      yield* sim.on("n0", Scope.close(scope, Exit.void))
      assert.closeTo((yield* now(sim)) - interruptedAt, 20_000, 10)
      yield* sim.advance("41 seconds")
      assert.closeTo((yield* Fiber.join(next)) - interruptedAt, 60_250, 250)
    })
  })

  it("is interrupted when its lease is lost, and causes `LeaseLost` only after its slow finalizer", () => {
    simulate(function*(sim) {
      const steps: Array<string> = []
      const job = ({ signal }: Lease.JobLease) => {
        const note = Effect.sync(() => steps.push(signal.aborted ? "aborted" : "not aborted"))
        return Effect.ensuring(
          Effect.never,
          Effect.gen(function*() {
            yield* note
            yield* Effect.sleep("10 seconds")
            yield* note
          })
        )
      }
      const fiber = yield* sim.on("n0", Effect.forkScoped(Lease.withLease("job", job)))
      yield* sim.advance(500)
      yield* sim.inject(Fault.storeOutage({ group: ["n0"] }))
      yield* sim.advance("3 seconds")
      assert.deepStrictEqual(steps, ["aborted"])
      yield* sim.advance("8 seconds")
      assert.isUndefined(fiber.pollUnsafe())
      yield* sim.advance("3 seconds")
      assert.lengthOf(steps, 2)
      const error = yield* Effect.orDie(Effect.flip(Fiber.join(fiber)))
      assert.strictEqual(error.reason._tag, "LeaseLost")
    })
  })

  it("causes `LeaseLost`, also if it ends at the very moment of the abort", () => {
    simulate(function*(sim) {
      const job = ({ signal }: Lease.JobLease) =>
        Effect.callback<void>((resume) => signal.addEventListener("abort", () => resume(Effect.void)))
      const fiber = yield* sim.on("n0", Effect.forkScoped(Lease.withLease("job", job)))
      yield* sim.advance(500)
      yield* sim.inject(Fault.storeOutage({ group: ["n0"] }))
      yield* sim.advance("5 seconds")
      const error = yield* Effect.orDie(Effect.flip(Fiber.join(fiber)))
      assert.strictEqual(error.reason._tag, "LeaseLost")
    })
  })
})

describe("a scheduled job whose node crashes during a run", () => {
  it("pauses, and the log says how to reset the pause", () => {
    const lines = simulate(function*(sim) {
      for (const node of ["n0", "n1"]) {
        yield* sim.on(node, Effect.forkScoped(Lease.cron("job", "* * * * * *", Effect.never)))
        yield* sim.advance("2 seconds")
      }
      yield* sim.crash("n0")
      yield* sim.advance("5 seconds")
    })
    assert.match(lines.join("\n"), /It pauses for 2 s\. .* To reset it, rename the job/)
  })
})
