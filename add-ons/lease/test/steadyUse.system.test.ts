import { ReplicatedMap } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Simulation } from "@effect-gossip/testkit"
import { assert, it } from "@effect/vitest"
import { Effect, Latch, Layer, Schema, Stream } from "effect"
import { assertNoLeak } from "../../../packages/core/test/support/leaks.ts"

class Orders extends ReplicatedMap.Service<Orders>()("Orders", { key: Schema.String, value: Schema.Int }) {}

const everySecond = "* * * * * *"

/** Takes a lock with a new name. A second caller waits for that lock, and a third caller gives up. */
const useLock = Effect.fnUntraced(function*(round: number) {
  const leases = yield* Lease.Lease
  yield* Effect.forkScoped(Stream.runDrain(leases.changes))
  const write = Orders.use((orders) => orders.set("latest", round))
  const work = Lease.withLease(`order-${round}`, Effect.delay(write, "50 millis"))
  yield* Effect.all([work, work, Effect.timeoutOption(work, "10 millis")], { concurrency: "unbounded" })
}, Effect.scoped)

/** Starts a job, and stops it after one run. The name is fixed, because the store remembers the last run of each job. */
const startAndStopJob = Effect.gen(function*() {
  const hasRun = yield* Latch.make()
  yield* Effect.forkScoped(Lease.cron("restarted", everySecond, hasRun.open))
  yield* hasRun.await
}).pipe(Effect.scoped)

it("locks and cron jobs leave nothing in memory", () =>
  Simulation.runSync(
    { nodes: 2, layer: Layer.merge(Orders.layer, LeaseTest.layer()) },
    (sim) =>
      Effect.gen(function*() {
        yield* sim.until(sim.isAgreed, { atMost: "5 seconds" })
        const nodes = sim.running()
        let runs = 0
        const job = Lease.cron("permanent", everySecond, Effect.sync(() => runs++))
        for (const node of nodes) yield* sim.on(node, Effect.forkScoped(job))

        const runRound = Effect.fnUntraced(function*(round: number) {
          yield* Effect.forEach(nodes, (node) => sim.on(node, useLock(round)), { concurrency: "unbounded" })
          yield* sim.on("n0", startAndStopJob)
        })
        yield* assertNoLeak({ runRound, afterWindow: sim.advance("10 seconds") })
        assert.isAbove(runs, 50)
      })
  ))
