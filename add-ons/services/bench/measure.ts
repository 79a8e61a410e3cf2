/**
 * `pnpm add-ons bench services`: runs one application as three processes. It does so with Effect's layers, with gossip, and
 * with Redis.
 */
import { Effect, FileSystem, Option, Schedule } from "effect"
import { HttpClient } from "effect/http"
import * as Path from "node:path"
import { allHold, type Check, checksTable, progress } from "../../../lab/src/shared/checks.ts"
import { format, mean } from "../../../lab/src/shared/statistics.ts"
import { type Column, table } from "../../../lab/src/shared/table.ts"
import { start } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"
import { startRedis } from "../../../tests/support/servers/redis.ts"
import type { Setup } from "./app.ts"
import { aboutEncryption, clusterKey } from "./settings.ts"

const limit = 100
const requests = 600

const sum = (values: ReadonlyArray<number>): number => values.reduce((total, value) => total + value, 0)

const measureSetup = Effect.fnUntraced(function*(setup: Setup, redis: Effect.Success<typeof startRedis>) {
  yield* progress(`application: ${setup}`)
  const fs = yield* FileSystem.FileSystem
  const client = HttpClient.filterStatusOk(yield* HttpClient.HttpClient)
  const database = yield* fs.makeTempFileScoped()
  const seedPort = yield* freePort
  const apps = yield* Effect.forEach(
    [seedPort, 0, 0],
    Effect.fnUntraced(function*(port, index) {
      const app = yield* start(Path.join(import.meta.dirname, "app.ts"), [], {
        SETUP: setup,
        LIMIT: String(limit),
        DATABASE: database,
        REDIS_URL: redis.url,
        GOSSIP_KEYS: clusterKey,
        GOSSIP_NAME: `app-${index}`,
        GOSSIP_PORT: String(port),
        GOSSIP_SEEDS: `127.0.0.1:${seedPort}`
      })
      const [, url] = yield* Effect.timeout(app.wrote(/Listening on (http:\S+)/), "1 minute")
      return { ...app, url: url! }
    })
  )
  yield* Effect.sleep("3 seconds")

  const call = (index: number, name: string, key = "none") =>
    client.get(`${apps[index]!.url}/${name}/${key}`).pipe(Effect.flatMap(({ text }) => text), Effect.map(Number))
  /** Runs calls at the same time, and adds up their results. */
  const total = <E>(length: number, each: (index: number) => Effect.Effect<number, E>) =>
    Effect.map(Effect.all(Array.from({ length }, (_, index) => each(index)), { concurrency: length }), sum)

  const admitted = yield* total(requests, (index) => call(index % 3, "consume", "burst"))

  const latencies = Effect.forEach([0, 1, 2], (index) => call(index, "latency"))
  const cpuMicros = Effect.map(
    Effect.all([total(3, (index) => call(index, "cpu")), setup === "redis" ? redis.cpuMicros : Effect.succeed(0)]),
    sum
  )
  // warm up the processes
  yield* latencies
  const cpuBefore = yield* cpuMicros
  const latencyMs = mean(yield* latencies)
  const cpuMs = ((yield* cpuMicros) - cpuBefore) / 3000 / 1000

  let price = 0
  /**
   * Changes the price 10 times. Returns the longest time until all processes had the new price, or `null` if that took
   * over 2 s.
   */
  const currentAfter = Effect.fnUntraced(function*(name: "cache" | "query") {
    const prices = total(3, (index) => call(index, name))
    let longest = 0
    for (let trial = 0; trial < 10; trial++) {
      yield* Effect.andThen(prices, Effect.sleep("200 millis"))
      yield* fs.writeFileString(database, String(++price))
      const startedAt = performance.now()
      yield* call(trial % 3, "invalidate")
      const current = Effect.repeat(prices, { until: (all) => all === 3 * price, schedule: Schedule.spaced(2) })
      if (Option.isNone(yield* Effect.timeoutOption(current, "2 seconds"))) return null
      longest = Math.max(longest, performance.now() - startedAt)
    }
    return longest
  })
  const cacheMs = yield* currentAfter("cache")
  const queryMs = yield* currentAfter("query")

  /** Calls the limiter of the first two processes right after a fault. */
  const callSurvivors = Effect.gen(function*() {
    const startedAt = performance.now()
    const served = yield* total(
      100,
      (index) => Effect.orElseSucceed(call(index % 2, "consume", crypto.randomUUID()), () => 0)
    )
    return { served, slowestMs: performance.now() - startedAt }
  })
  const afterKill = yield* Effect.andThen(apps[2]!.signal("SIGKILL"), callSurvivors)
  const afterServerKill = setup === "redis" ? yield* Effect.andThen(redis.signal("SIGKILL"), callSurvivors) : undefined

  return { admitted, cacheMs, queryMs, latencyMs, cpuMs, afterKill, afterServerKill }
}, Effect.scoped)

type Figures = Effect.Success<ReturnType<typeof measureSetup>>

const rows: ReadonlyArray<readonly [title: string, read: (figures: Figures) => number | null | undefined]> = [
  [`admitted of ${requests} requests, with a limit of ${limit}`, (figures) => figures.admitted],
  ["all caches are current after at most, ms", (figures) => figures.cacheMs],
  ["all live queries are current after at most, ms", (figures) => figures.queryMs],
  ["mean latency of the limiter, ms", (figures) => figures.latencyMs],
  ["CPU of all processes per call of the limiter, ms", (figures) => figures.cpuMs],
  ["one process is killed: served of 100 requests", (figures) => figures.afterKill.served],
  ["one process is killed: slowest response, ms", (figures) => figures.afterKill.slowestMs],
  ["the Redis server is killed: served of 100 requests", (figures) => figures.afterServerKill?.served],
  ["the Redis server is killed: slowest response, ms", (figures) => figures.afterServerKill?.slowestMs]
]

const columnOf = (name: string, figures: Figures): Column<typeof rows[number]> => ({
  name,
  words: ([, read]) => {
    const value = read(figures)
    return value === null ? "stale" : format(value ?? NaN)
  }
})

export const measure = Effect.gen(function*() {
  const server = yield* startRedis
  const memory = yield* measureSetup("memory", server)
  const gossip = yield* measureSetup("gossip", server)
  const redis = yield* measureSetup("redis", server)

  const comparison = table({
    title: "Three processes run the same application",
    rows,
    columns: [
      { name: "figure", words: ([title]) => title },
      columnOf("memory", memory),
      columnOf("gossip", gossip),
      columnOf("Redis", redis)
    ],
    howToRead: `${aboutEncryption} The Redis server has no replica, and a request gives up after 10 s.`
  })
  const faultsInMemory = [memory.admitted === 3 * limit, memory.cacheMs === null, memory.queryMs === null]
  const checks: ReadonlyArray<Check> = [
    { title: "admitted", value: gossip.admitted, unit: "requests", atLeast: limit, atMost: 1.05 * limit },
    { title: "caches are current after", value: gossip.cacheMs ?? NaN, unit: "ms", atMost: 100 },
    { title: "live queries are current after", value: gossip.queryMs ?? NaN, unit: "ms", atMost: 100 },
    { title: "served after the kill", value: gossip.afterKill.served, unit: "requests", atLeast: 100 },
    { title: "wrong with memory alone", value: faultsInMemory.filter(Boolean).length, unit: "services", atLeast: 3 }
  ]
  return {
    tables: [comparison, checksTable("The targets on gossip", checks)],
    figures: { limit, memory, gossip, redis },
    holds: allHold(checks)
  }
}).pipe(Effect.scoped)
