/** Measures how late one runner starts the timers of sleeping entities. */
import { EntityStore } from "@effect-gossip/cluster"
import { Array, Effect, Schedule } from "effect"
import { EntityId, ShardId, Sharding } from "effect/cluster"
import type { Check } from "../../../../lab/src/shared/checks.ts"
import { quantile } from "../../../../lab/src/shared/statistics.ts"
import { cpuMillis } from "../../../../lab/src/shared/usage.ts"
import type { Create } from "./databases.ts"
import { Counter, day, Lateness, storeTemplate } from "./entities.ts"
import { startRunner } from "./runner.ts"

const timers = { count: 20_000, millis: 60_000 }

/** The 99th percentile of the lateness must not exceed this bound, in milliseconds. */
const target = 1000

export const measure = Effect.fnUntraced(function*(create: Create) {
  const ask = yield* startRunner(yield* create("timers"))
  const first = yield* ask("storeTimers", timers)
  const { cpuMicros, lateness, uncommitted } = yield* ask("awaitTimers", first + timers.millis)
  const figures = {
    fired: lateness.length,
    uncommitted,
    p50Millis: quantile(lateness, 0.5),
    p99Millis: quantile(lateness, 0.99),
    maxMillis: quantile(lateness, 1),
    cpuMicrosPerTimer: cpuMicros / timers.count
  }
  const checks: ReadonlyArray<Check> = [
    { title: "fired in a minute", value: figures.fired, unit: "timers", atLeast: timers.count, atMost: timers.count },
    { title: "not committed", value: uncommitted, unit: "timers", atMost: 0 },
    { title: "lateness, median", value: figures.p50Millis, unit: "ms" },
    { title: "lateness, p99", value: figures.p99Millis, unit: "ms", atMost: target },
    { title: "CPU time per timer", value: figures.cpuMicrosPerTimer, unit: "µs" }
  ]
  return { checks, timers: timers.count, ...figures, target }
}, Effect.scoped)

// -----------------------------------------------------------------------------
// the work of a runner, which runs in its own process
// -----------------------------------------------------------------------------

interface Timers {
  readonly count: number
  /** The timers are spread evenly over this time, in milliseconds. */
  readonly millis: number
}

/** Time for storing the timers, before the first one is due, in milliseconds. */
const leadTime = 10_000

/** Stores copies of the template, each with a time of its own. These entities have never run in any process. */
const storeTimers = Effect.fnUntraced(function*({ count, millis }: Timers) {
  const store = yield* EntityStore.EntityStore
  const { getShardId } = yield* Sharding.Sharding
  const owner = "bench"
  const claim = (keys: ReadonlyArray<string>) =>
    store.claim(keys.map((key) => ({ key, type: Counter.type, keepFor: day })), owner)
  const templateTime = yield* storeTemplate
  const template = (yield* claim([`${Counter.type}/template`]))[0]!
  const first = Date.now() + leadTime

  const writes = Array.makeBy(count, (index): EntityStore.Write => {
    const id = `${index}`.padStart(8, "0")
    const wake = first + Math.floor(index * millis / count)
    return {
      key: `${Counter.type}/${id}`,
      owner,
      version: template.version,
      value: template.value!.replaceAll(`${templateTime}`, `${wake}`),
      calls: template.calls!,
      isEmpty: false,
      expires: first + day,
      shard: ShardId.toString(getShardId(EntityId.make(id), "default")),
      wake,
      events: [],
      trim: 0,
      trimmed: 0,
      receipts: []
    }
  })
  for (const batch of Array.chunksOf(writes, 1000)) {
    yield* claim(batch.map(({ key }) => key))
    yield* store.write(batch)
  }
  return first
})

/** Waits until the store has no timer left that is due by `last`, or until 30 s after this time. */
const awaitTimers = Effect.fnUntraced(function*(last: number) {
  const store = yield* EntityStore.EntityStore
  const cpu = cpuMillis()
  const left = store.due({ types: [Counter.type], shards: undefined, until: last, after: undefined, limit: 1_000_000 })
  yield* Effect.sleep(last - Date.now())
  const { length } = yield* Effect.repeat(left, {
    until: ({ length }) => length === 0 || Date.now() > last + 30_000,
    schedule: Schedule.spaced("1 second")
  })
  return { lateness: [...(yield* Lateness).values()], uncommitted: length, cpuMicros: 1000 * (cpuMillis() - cpu) }
})

export const orders = { storeTimers, awaitTimers }
