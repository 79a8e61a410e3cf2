/** `pnpm add-ons bench import`: three runners on PostgreSQL call many new ids once. Meanwhile, each calls one other entity. */
import { Array, Cause, Effect, Fiber, Number, Option } from "effect"
import { GCProfiler } from "node:v8"
import { allHold, type Check, checksTable, progress } from "../../../../lab/src/shared/checks.ts"
import { format, quantile } from "../../../../lab/src/shared/statistics.ts"
import * as Databases from "./databases.ts"
import { Counter } from "./entities.ts"
import { startRunners } from "./runner.ts"

const processes = 3

/** Upper bounds. `heapGrowth` compares the two halves of the import, so a leak would give almost 2. */
const targets = { p99Millis: 1000, heapGrowth: 1.3 }

export interface Options {
  readonly ids: number
  /** Number of concurrent calls of each process. */
  readonly callers: number
}

export const measure = Effect.fnUntraced(function*({ callers, ids }: Options) {
  const create = yield* Databases.open("postgres")
  const runners = yield* startRunners(yield* create("import"), processes)
  const results = yield* Effect.forEach(
    runners,
    (ask, index) =>
      ask("continueImport", { name: `${index}`, count: Math.floor((ids + index) / processes), callers }).pipe(
        Effect.repeat({ until: (result) => result !== null })
      ),
    { concurrency: "unbounded" }
  )

  const seconds = Math.max(...results.map(({ millis }) => millis)) / 1000
  const failures = results.flatMap(({ failures }) => failures)
  const delays = results.flatMap(({ delays }) => delays)
  const [p50Millis, p99Millis, maxMillis] = [0.5, 0.99, 1].map((share) => quantile(delays, share))
  const heapsMb = results.map(({ heapsMb }) => heapsMb)
  const peak = (from: number, to?: number) => Number.sumAll(heapsMb.map((heap) => Math.max(...heap.slice(from, to))))
  const heapGrowth = peak(2) / peak(0, 2)

  for (const failure of [...new Set(failures)].slice(0, 5)) yield* progress(`a call has failed: ${failure}`)
  const heaps = heapsMb.map((quarters) => quarters.map((heap) => format(heap)).join(" ")).join(", ")
  const checks: ReadonlyArray<Check> = [
    { title: "duration", value: seconds, unit: "s" },
    { title: "failed", value: failures.length, unit: "calls", atMost: 0 },
    {
      title: "heap in the second half",
      value: heapGrowth,
      unit: "× the first",
      atMost: targets.heapGrowth,
      note: `MB of each process in each quarter: ${heaps}`
    },
    { title: "call to another entity, median", value: p50Millis!, unit: "ms", note: `${delays.length} calls` },
    { title: "the same, p99", value: p99Millis!, unit: "ms", atMost: targets.p99Millis },
    { title: "the same, longest", value: maxMillis!, unit: "ms" }
  ]
  const figures = { failed: failures.length, heapsMb, heapGrowth, p50Millis, p99Millis, maxMillis }
  return {
    tables: [checksTable(`An import of ${format(ids)} ids`, checks)],
    figures: { ids, callers, seconds, ...figures, targets },
    holds: allHold(checks)
  }
}, Effect.scoped)

// -----------------------------------------------------------------------------
// the work of a runner, which runs in its own process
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

export const makeOrders = () => {
  let running: Fiber.Fiber<Effect.Success<ReturnType<typeof importIds>>> | undefined

  /** An import takes longer than one order may. So the parent repeats this order until it returns the result. */
  const continueImport = Effect.fnUntraced(function*(options: Parameters<typeof importIds>[0]) {
    running ??= yield* Effect.forkScoped(importIds(options))
    return Option.getOrNull(yield* Effect.timeoutOption(Fiber.join(running), "30 seconds"))
  })

  return { continueImport }
}
