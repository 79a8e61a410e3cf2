import { Status } from "@effect-gossip/core/Status"
import { AddOns } from "@effect-gossip/dashboard/internal"
import type { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Clock, type Duration, Effect } from "effect"
import { ShardId, Sharding } from "effect/cluster"
import { TestClock } from "effect/testing"
import * as ClusterTest from "../../../../src/ClusterTest.ts"
import { EntityStore } from "../../../../src/EntityStore.ts"
import type { WatchedStore } from "../../../../src/internal/durable/watchedStore.ts"
import * as FailingWork from "../../../../src/internal/durable/work/failingWork.ts"
import * as OverdueWork from "../../../../src/internal/durable/work/overdueWork.ts"
import { CurrentRunner, type LocalRunner } from "../../../../src/internal/shards/currentRunner.ts"
import { boxes, call, type Kind, kinds, startWork } from "../scripts.ts"

const node = {
  hostableShards: [ShardId.make("default", 1)],
  status: { addProblems: () => Effect.void }
} as unknown as LocalRunner
const sharding = { hasShardId: () => true } as unknown as Sharding.Sharding["Service"]

it.effect("counts the timers that wait behind 1,500 slow ones", () =>
  Effect.gen(function*() {
    const rows = Array.from({ length: 1510 }, (_, index) => ({ key: `Room/${index}`, wake: 0 }))
    const due: WatchedStore["due"] = ({ limit }) => Effect.succeed(rows.slice(0, limit))
    const overdue = yield* OverdueWork.make({ due } as WatchedStore, yield* FailingWork.make(undefined))
    const count = yield* overdue.add("Room")
    for (const { key, wake } of rows.slice(0, 1500)) {
      const work = { id: "t", at: wake, failures: 0, payload: { version: 1, data: null } }
      const attempt = { key, kind: "timer", work, allWork: () => [work] } as const
      yield* Effect.forkChild(overdue.track(attempt, (markStarted) => Effect.andThen(markStarted, Effect.never)))
    }
    yield* TestClock.adjust("5 seconds")
    assert.strictEqual(count(), 10)
  }).pipe(Effect.provideService(CurrentRunner, node), Effect.provideService(Sharding.Sharding, sharding)))

/** The call `start` starts `count` timers or tasks, each of which runs for `duration`. */
const slowWork = (kind: Kind, count: number, duration: Duration.Input) => {
  const entities = boxes(
    { start: (state) => Effect.replicateEffect(startWork(kind, state, "slow"), count) },
    { work: { slow: () => Effect.sleep(duration) }, workTimeout: "5 minutes" }
  )
  return ClusterTest.layer(entities, { shardingConfig: { shardsPerGroup: 2 } })
}

const problemsOf = <R>(sim: Simulation.Simulation<R>) =>
  Effect.map(sim.on("n0", Status.use(({ get }) => get)), ({ problems }) => problems.map(({ kind }) => kind))

for (const kind of kinds) {
  it.simulation(
    `one slow ${kind} that runs again after a restart is no problem`,
    { nodes: 1, layer: slowWork(kind, 1, "90 seconds") },
    Effect.fnUntraced(function*(sim) {
      yield* sim.on("n0", call("a", "start"))
      yield* sim.advance("10 seconds")
      yield* sim.crash("n0")
      yield* sim.start("n0")
      yield* sim.advance("40 seconds")
      assert.deepStrictEqual(yield* problemsOf(sim), [])
    })
  )

  for (const duration of ["4300 millis", "90 seconds"] as const) {
    it.simulation(
      `a backlog of ${kind}s is a problem, if each runs for ${duration}`,
      { nodes: 1, layer: slowWork(kind, 640, duration) },
      Effect.fnUntraced(function*(sim) {
        yield* sim.on("n0", call("a", "start"))
        yield* sim.advance("30 seconds")
        assert.deepStrictEqual(yield* problemsOf(sim), ["TimersOverdue"])
      })
    )
  }
}

const ids = ["a", "b", "c"]

/** Returns the number of entities whose row has been due for over 5 s. */
const lateRows = Effect.gen(function*() {
  const store = yield* EntityStore
  const now = yield* Clock.currentTimeMillis
  const rows = yield* Effect.forEach(ids, (id) => store.inspect(`Box/${id}`))
  return rows.filter((row) => (row?.wake ?? Infinity) < now - 5000).length
})

for (const duration of ["4 seconds", "8 seconds"] as const) {
  it.simulation(
    `timers of ${duration} that queue inside their entities count like the late rows of the store`,
    { nodes: 1, layer: slowWork("timer", 10, duration) },
    Effect.fnUntraced(function*(sim) {
      const counts = Effect.gen(function*() {
        const document = yield* Status.use(({ get }) => get)
        return [AddOns.entitiesOf(document)[0]?.overdueTimers, yield* lateRows]
      })
      yield* sim.on("n0", Effect.forEach(ids, (id) => call(id, "start")))
      yield* sim.advance("7 seconds")
      for (let sample = 0; sample < 5; sample++) {
        yield* sim.advance("5 seconds")
        assert.deepStrictEqual(yield* sim.on("n0", counts), [3, 3])
      }
      assert.deepStrictEqual(yield* problemsOf(sim), ["TimersOverdue"])

      yield* sim.advance("1 minute")
      assert.deepStrictEqual(yield* sim.on("n0", counts), [0, 0])
    })
  )
}
