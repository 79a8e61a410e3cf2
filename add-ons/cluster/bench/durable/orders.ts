/** The work that a process of `pnpm add-ons bench durable` does for its parent. Arguments and results are JSON. */
import { DurableEntity, EntityStore } from "@effect-gossip/cluster"
import { Array, Cause, Effect, Fiber, Option, Schedule, Stream } from "effect"
import { EntityId, ShardId, Sharding, ShardingConfig } from "effect/cluster"
import { SqlClient } from "effect/sql"
import { GCProfiler } from "node:v8"
import { hasFsync } from "./databases.ts"
import { ByHand, Counter, Counters, Lateness } from "./entities.ts"
import { percentile } from "./figures.ts"
import { Polls } from "./polls.ts"

const together = { concurrency: "unbounded", discard: true } as const

const shards = Array.makeBy(ShardingConfig.defaults.shardsPerGroup, (index) => ShardId.make("default", index + 1))

const day = 86_400_000

const cpuMicros = (): number => {
  const { system, user } = process.cpuUsage()
  return system + user
}

const until = (condition: () => boolean) =>
  Effect.repeat(Effect.void, { until: condition, schedule: Schedule.spaced("50 millis") })

const countShards = () => Sharding.Sharding.useSync(({ hasShardId }) => shards.filter(hasShardId).length)

// -----------------------------------------------------------------------------
// updates
// -----------------------------------------------------------------------------

const createTable = () =>
  SqlClient.SqlClient.use((sql) => Effect.asVoid(sql`CREATE TABLE by_hand (id TEXT PRIMARY KEY, value TEXT)`))

export interface Turn {
  readonly kind: "durable" | "keyed" | "byHand"
  readonly entities: number
  readonly callers: number
  readonly millis: number
}

const update = Effect.fnUntraced(function*({ callers, entities, kind, millis }: Turn) {
  const clientOf = kind === "byHand" ? yield* ByHand.client : yield* Counter.client
  const [start, cpu] = [performance.now(), cpuMicros()]
  let calls = 0
  const call = Effect.fnUntraced(function*(index: number) {
    const client = clientOf(`e${index % entities}`)
    do {
      yield* kind === "keyed" ? DurableEntity.withKey(crypto.randomUUID())(client.Add()) : client.Add()
      calls++
    } while (performance.now() < start + millis)
  })
  yield* Effect.forEach(Array.range(1, callers), call, together)
  return { perSecond: 1000 * calls / (performance.now() - start), cpuMicrosPerCall: (cpuMicros() - cpu) / calls }
})

// -----------------------------------------------------------------------------
// stored entities
// -----------------------------------------------------------------------------

/** Stores the entity `template`, with a timer in 30 days. Returns the time of the timer. */
const storeTemplate = Effect.gen(function*() {
  const time = Date.now() + 30 * day
  yield* (yield* Counter.client)("template").WakeAt({ time })
  return time
})

/** Waits without calls. Returns the use of the CPU and of the store in this time, and the live heap after it. */
const idle = Effect.fnUntraced(function*(seconds: number) {
  const polls = yield* Polls
  const [cpu, count] = [cpuMicros(), polls.count()]
  yield* Effect.sleep(1000 * seconds)
  const cpuPercent = (cpuMicros() - cpu) / 10_000 / seconds
  // the second collection waits for freed buffers
  globalThis.gc!()
  globalThis.gc!()
  const { arrayBuffers, heapUsed, rss } = process.memoryUsage()
  const heapMb = (heapUsed + arrayBuffers) / 1e6
  return { cpuPercent, pollsPerSecond: (polls.count() - count) / seconds, heapMb, rssMb: rss / 1e6 }
})

/** Repeats the runner's own polls. Returns their median time, in milliseconds. */
const poll = Effect.fnUntraced(function*(times: number) {
  const { repeat } = yield* Polls
  const timed = Effect.suspend(() => {
    const start = performance.now()
    return Effect.map(repeat, () => performance.now() - start)
  })
  return percentile(yield* Effect.replicateEffect(timed, times), 0.5)
})

// -----------------------------------------------------------------------------
// timers
// -----------------------------------------------------------------------------

export interface Timers {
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
  const cpu = cpuMicros()
  const left = store.due({ types: [Counter.type], shards: undefined, until: last, after: undefined, limit: 1_000_000 })
  yield* Effect.sleep(last - Date.now())
  const { length } = yield* Effect.repeat(left, {
    until: ({ length }) => length === 0 || Date.now() > last + 30_000,
    schedule: Schedule.spaced("1 second")
  })
  return { lateness: [...(yield* Lateness).values()], uncommitted: length, cpuMicros: cpuMicros() - cpu }
})

// -----------------------------------------------------------------------------
// followers
// -----------------------------------------------------------------------------

const room = "room"

const followed = {
  /** Events that have arrived once and in order. */
  delivered: 0,
  /** Any other element after the first state. */
  wrong: 0,
  /** For each event: the time until the last follower in this process had it, in milliseconds. */
  delays: Array.empty<number>()
}

/** Starts followers, and waits until each has the state. */
const follow = Effect.fnUntraced(function*(followers: number) {
  let started = 0
  const follower = Effect.suspend(() => {
    let last: number | undefined
    return Stream.runForEach(Counters.follow(room), (update) =>
      Effect.sync(() => {
        if (update._tag === "State" && last === undefined) {
          last = update.state.count
          started++
        } else if (update._tag === "Event" && update.event.count - 1 === last) {
          followed.delays[last++] = Date.now() - update.event.time
          followed.delivered++
        } else followed.wrong++
      }))
  })
  yield* Effect.replicateEffect(Effect.forkScoped(follower), followers)
  yield* until(() => started === followers)
})

const announce = Effect.fnUntraced(function*(options: { readonly events: number; readonly perSecond: number }) {
  const counter = (yield* Counter.client)(room)
  const schedule = Schedule.fixed(1000 / options.perSecond)
  yield* Effect.repeat(Effect.suspend(() => counter.Announce()), { schedule, times: options.events - 1 })
})

/** Waits for this number of deliveries, or for 30 s. */
const awaitEvents = Effect.fnUntraced(function*(deliveries: number) {
  yield* Effect.timeoutOption(until(() => followed.delivered >= deliveries), "30 seconds")
  return followed
})

// -----------------------------------------------------------------------------
// import
// -----------------------------------------------------------------------------

/** Milliseconds between two calls to the other entity. */
const probeInterval = 50

/** Returns the largest heap after a major collection, in MB. A forced collection would delay the calls. */
const peakHeapDuring = Effect.fnUntraced(function*<R>(work: Effect.Effect<void, never, R>) {
  const profiler = new GCProfiler()
  profiler.start()
  yield* work
  const major = profiler.stop().statistics.filter(({ gcType }) => gcType === "MarkSweepCompact")
  return Math.max(0, ...major.map(({ afterGC }) => afterGC.heapStatistics.usedHeapSize / 1e6))
})

/** Calls `count` new ids once, and meanwhile one other entity. */
const importIds = Effect.fnUntraced(
  function*({ callers, count, name }: { readonly name: string; readonly count: number; readonly callers: number }) {
    const counter = yield* Counter.client
    const [failures, delays] = [Array.empty<string>(), Array.empty<number>()]
    const add = (id: string) =>
      Effect.catchCause(counter(id).Add(), (cause) => Effect.sync(() => failures.push(String(Cause.squash(cause)))))
    yield* add("other")

    const start = performance.now()
    let end = Infinity
    // a delay counts from the planned time of its call, so it includes a stall of this process
    const probes = yield* Effect.forkChild(
      Effect.gen(function*() {
        for (let time = start; time < end; time += probeInterval) {
          const planned = time
          if (planned > performance.now()) yield* Effect.sleep(planned - performance.now())
          yield* Effect.forkChild(Effect.map(add("other"), () => delays.push(performance.now() - planned)))
        }
      }).pipe(Effect.awaitAllChildren)
    )

    const quarters = Array.split(Array.range(1, count), 4)
    const heapsMb = yield* Effect.forEach(
      quarters,
      (numbers) =>
        peakHeapDuring(
          Effect.forEach(numbers, (number) => add(`${name}-${number}`), { concurrency: callers, discard: true })
        )
    )
    end = performance.now()
    yield* Fiber.join(probes)
    return { millis: end - start, failures, delays, heapsMb }
  }
)

let running: Fiber.Fiber<Effect.Success<ReturnType<typeof importIds>>> | undefined

/** An import takes longer than one order may. So the parent repeats this order until it returns the result. */
const continueImport = Effect.fnUntraced(function*(options: Parameters<typeof importIds>[0]) {
  running ??= yield* Effect.forkScoped(importIds(options))
  return Option.getOrNull(yield* Effect.timeoutOption(Fiber.join(running), "30 seconds"))
})

export const orders = {
  countShards,
  hasFsync: () => hasFsync,
  createTable,
  update,
  storeTemplate: () => storeTemplate,
  idle,
  poll,
  storeTimers,
  awaitTimers,
  follow,
  announce,
  awaitEvents,
  continueImport
}
