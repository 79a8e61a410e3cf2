/** The failures of background queries reach the log, at a limited rate. */
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer } from "effect"
import { ClusterError, RunnerAddress, RunnerStorage, ShardId, ShardingConfig } from "effect/cluster"
import { TestClock } from "effect/testing"
import { logFormattedTo } from "../../../../packages/core/test/support/logs.ts"
import * as ClusterTest from "../../src/ClusterTest.ts"
import { EntityStore, EntityStoreError, makeMemory } from "../../src/EntityStore.ts"
import * as EntityTest from "../../src/EntityTest.ts"
import * as CheckedLocks from "../../src/internal/shards/database/checkedLocks.ts"
import { expiringLocks } from "../../src/internal/shards/database/times.ts"
import { boxes, declare } from "./durable/scripts.ts"

const cause = new Error("permission denied")
const denied = () => Effect.fail(new ClusterError.PersistenceError({ cause }))

const countWarnings = (lines: ReadonlyArray<string>, text: string) =>
  lines.filter((line) => ["level=WARN", text, "permission denied"].every((part) => line.includes(part))).length

const failures = [
  { operation: "collect", text: "could not delete the expired records", seconds: 65, warnings: 1 },
  { operation: "due", text: "could not poll", seconds: 30, warnings: 10 },
  { operation: "due", text: "could not count the late timers", seconds: 14, warnings: 2 }
]
for (const { operation, seconds, text, warnings } of failures) {
  const lines: Array<string> = []
  const BrokenStore = Layer.effect(EntityStore, EntityStore.useSync((store) => ({ ...store, [operation]: denied })))
  const cluster = ClusterTest.layer(Layer.provide(boxes(), BrokenStore), { shardingConfig: { shardsPerGroup: 1 } })
  it.simulation(
    `a runner warns that it ${text}`,
    { nodes: 1, layer: Layer.provideMerge(cluster, logFormattedTo(lines)), minimumLogLevel: "Warn" },
    Effect.fnUntraced(function*(sim) {
      lines.length = 0
      yield* sim.advance(seconds * 1000)
      assert.strictEqual(countWarnings(lines, text), warnings)
    })
  )
}

it.effect("lists warn of their failed queries", () => {
  const lines: Array<string> = []
  return Effect.gen(function*() {
    const store = {
      ...(yield* makeMemory),
      list: () => Effect.fail(new EntityStoreError({ operation: "list", cause }))
    }
    const list = Effect.provideService(declare().list(), EntityStore, store)
    yield* Effect.forkChild(Effect.all([list, list], { concurrency: 2 }))
    yield* TestClock.adjust("20 seconds")
    assert.strictEqual(countWarnings(lines, "could not list"), 10)
  }).pipe(Effect.provide([EntityTest.layer(Layer.empty), logFormattedTo(lines)]))
})

it.effect("a runner warns if it cannot acquire or check its locks", () => {
  const lines: Array<string> = []
  return Effect.gen(function*() {
    const storage = { ...(yield* RunnerStorage.makeMemory), acquire: denied, refresh: denied }
    const locks = yield* CheckedLocks.make(storage, expiringLocks(ShardingConfig.defaults))
    const address = RunnerAddress.make("localhost", 1)
    yield* locks.start(address)
    yield* Effect.replicateEffect(locks.acquire(address, [ShardId.make("default", 1)]), 15)
    yield* TestClock.adjust("50 seconds")
    assert.strictEqual(countWarnings(lines, "could not acquire shard locks"), 10)
    assert.strictEqual(countWarnings(lines, "a query of the runner storage"), 10)
  }).pipe(Effect.provide([ShardingConfig.layerDefaults, logFormattedTo(lines)]))
})
