import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import { ShardId, Sharding } from "effect/cluster"
import { TestClock } from "effect/testing"
import * as OverdueTimers from "../../../src/internal/durable/overdueTimers.ts"
import * as FailingTimers from "../../../src/internal/durable/timers/failingTimers.ts"
import type { WatchedStore } from "../../../src/internal/durable/watchedStore.ts"
import { CurrentRunner, type LocalRunner } from "../../../src/internal/shards/currentRunner.ts"

const node = {
  hostableShards: [ShardId.make("default", 1)],
  status: { addProblems: () => Effect.void }
} as unknown as LocalRunner
const sharding = { hasShardId: () => true } as unknown as Sharding.Sharding["Service"]

it.effect("counts the timers that wait behind 1,500 slow ones", () =>
  Effect.gen(function*() {
    const rows = Array.from({ length: 1510 }, (_, index) => ({ key: `Room/${index}`, wake: 0 }))
    const due: WatchedStore["due"] = ({ limit }) => Effect.succeed(rows.slice(0, limit))
    const overdue = yield* OverdueTimers.make({ due } as WatchedStore, yield* FailingTimers.make(undefined))
    const count = yield* overdue.add("Room")
    for (const { key, wake } of rows.slice(0, 1500)) {
      yield* Effect.forkChild(
        overdue.track(key, { id: "t", at: wake, failures: 0, payload: { version: 1, data: null } }, Effect.never)
      )
    }
    yield* TestClock.adjust("5 seconds")
    assert.strictEqual(count(), 10)
  }).pipe(Effect.provideService(CurrentRunner, node), Effect.provideService(Sharding.Sharding, sharding)))
