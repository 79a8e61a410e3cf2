/**
 * `pnpm add-ons bench services`: runs one application as three processes. It does so with Effect's layers, with gossip, and
 * with Redis.
 */
import { Console, Effect, FileSystem, Option, Schedule } from "effect"
import { HttpClient } from "effect/http"
import * as Path from "node:path"
import { start } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"
import { startRedis } from "../../../tests/support/servers/redis.ts"
import type { Setup } from "./app.ts"

const limit = 100
const requests = 600

const sum = (values: ReadonlyArray<number>): number => values.reduce((total, value) => total + value, 0)

const round = (value: number): number => Number(value.toPrecision(3))

const measureSetup = Effect.fnUntraced(function*(setup: Setup, redis: Effect.Success<typeof startRedis>) {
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
  const latencyMs = round(sum(yield* latencies) / 3)
  const cpuMs = round(((yield* cpuMicros) - cpuBefore) / 3000 / 1000)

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
    return round(longest)
  })
  const cacheMs = yield* currentAfter("cache")
  const queryMs = yield* currentAfter("query")

  yield* (setup === "redis" ? redis : apps[2]!).signal("SIGKILL")
  const killedAt = performance.now()
  const served = yield* total(
    100,
    (index) => Effect.orElseSucceed(call(index % 2, "consume", crypto.randomUUID()), () => 0)
  )
  const afterKill = { served, slowestMs: round(performance.now() - killedAt) }

  return { admitted, cacheMs, queryMs, latencyMs, cpuMs, afterKill }
}, Effect.scoped)

export const measure = Effect.gen(function*() {
  const server = yield* startRedis
  yield* Console.log(
    "Three processes run the same application. In the end, one process or the Redis server is killed.\n"
  )
  const memory = yield* measureSetup("memory", server)
  const gossip = yield* measureSetup("gossip", server)
  const redis = yield* measureSetup("redis", server)

  const row = (title: string, cells: ReadonlyArray<number | string | null>) =>
    Console.log(title.padEnd(52) + cells.map((cell) => String(cell ?? "stale").padStart(9)).join(""))
  const all = [memory, gossip, redis]
  yield* row("", ["memory", "gossip", "Redis"])
  yield* row(`admitted of ${requests} requests, with a limit of ${limit}`, all.map(({ admitted }) => admitted))
  yield* row("all caches are current after at most, ms", all.map(({ cacheMs }) => cacheMs))
  yield* row("all live queries are current after at most, ms", all.map(({ queryMs }) => queryMs))
  yield* row("mean latency of the limiter, ms", all.map(({ latencyMs }) => latencyMs))
  yield* row("CPU of all processes per call of the limiter, ms", all.map(({ cpuMs }) => cpuMs))
  yield* row("after the kill: served of 100 requests", all.map(({ afterKill }) => afterKill.served))
  yield* row("after the kill: slowest response, ms", all.map(({ afterKill }) => afterKill.slowestMs))

  const showsFaults = memory.admitted === 3 * limit && memory.cacheMs === null && memory.queryMs === null
  const isCurrent = [gossip.cacheMs, gossip.queryMs].every((millis) => millis !== null && millis <= 100)
  const keepsLimit = gossip.admitted >= limit && gossip.admitted <= 1.05 * limit
  return {
    limit,
    memory,
    gossip,
    redis,
    holds: showsFaults && isCurrent && keepsLimit && gossip.afterKill.served === 100
  }
}).pipe(Effect.scoped)
