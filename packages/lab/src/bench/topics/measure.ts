/**
 * `pnpm bench topics`: compares a topic with default options to Redis pub/sub, for messages of 100 bytes.
 *
 * Each set-up has three processes, and all of them subscribe. A case ends when the last process has the last message.
 * The warm-up fills the stores. A case can begin with a burst, which equals half a second at the rate limit.
 */
import { Array, Console, Effect, Number, Schedule } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import { freePort } from "../../../../../scripts/servers/freePort.ts"
import { startRedis } from "../redis.ts"
import { startWorker } from "../worker.ts"
import { type Order, processes, type Report, type Setup } from "./orders.ts"

/** Lower bound for the rate in each case, relative to Redis in the same case. */
const target = 0.25

/** The number of publishers in each process. A publisher awaits each call before it makes the next one. */
const cases = [
  { name: "sequential", publishers: [1, 0, 0] },
  { name: "concurrent", publishers: [256, 0, 0] },
  { name: "everywhere", publishers: [64, 64, 64] }
] as const

/** An order must end before its timeout, so a long case consists of several orders. */
const maxOrderMillis = 60_000

/** Polls for the last messages of a case. A message counts as lost after at least 15 seconds. */
const polling = { schedule: Schedule.spaced("10 millis"), times: 1500 }

export interface Options {
  /** Duration of a case and of the warm-up, in seconds. */
  readonly seconds: number
  readonly warmUp: number
}

type Redis = Effect.Success<typeof startRedis>
type Workers = Effect.Success<ReturnType<typeof startWorkers>>

const startWorkers = Effect.fnUntraced(function*(setup: Setup, redis: Redis) {
  const file = Path.join(import.meta.dirname, "process.ts")
  const key = randomBytes(32).toString("base64")
  const env = { SETUP: setup, ROLE: "process", PORT: String(yield* freePort), REDIS_URL: redis.url, KEY: key }
  const workers = Array.makeBy(processes, (index) => startWorker<Order, Report>(file, { ...env, INDEX: `${index}` }))
  return yield* Effect.all(workers, { concurrency: "unbounded" })
})

const readTotals = Effect.fnUntraced(function*(workers: Workers) {
  const reports = yield* Effect.forEach(workers, (ask) => ask({}), { concurrency: "unbounded" })
  const sum = (key: keyof Report) => Number.sumAll(reports.map((report) => report[key]))
  return {
    delivered: sum("delivered") / processes,
    lost: sum("published") * processes - sum("delivered"),
    duplicates: sum("duplicates"),
    cpuMicros: sum("cpuMicros")
  }
})

const measureCase = Effect.fnUntraced(function*(workers: Workers, publishers: ReadonlyArray<number>, seconds: number) {
  const before = yield* readTotals(workers)
  const start = performance.now()
  for (let left = 1000 * seconds; left > 0; left -= maxOrderMillis) {
    const millis = Math.min(left, maxOrderMillis)
    const runs = workers.map((ask, index) => ask({ run: { publishers: publishers[index]!, millis } }))
    yield* Effect.all(runs, { concurrency: "unbounded" })
  }
  const after = yield* Effect.repeat(readTotals(workers), { ...polling, until: ({ lost }) => lost <= before.lost })
  const delivered = after.delivered - before.delivered
  return {
    perSecond: Math.round(1000 * delivered / (performance.now() - start)),
    /** The sum for the three processes, without the Redis server. */
    cpuMicrosPerMessage: Number.round((after.cpuMicros - before.cpuMicros) / delivered, 1)
  }
})

const measureSetup = Effect.fnUntraced(function*(setup: Setup, redis: Redis, { seconds, warmUp }: Options) {
  const workers = yield* startWorkers(setup, redis)
  yield* measureCase(workers, cases[2].publishers, warmUp)
  const results = yield* Effect.forEach(cases, ({ name, publishers }) =>
    Effect.tap(
      measureCase(workers, publishers, seconds),
      ({ perSecond }) => Console.log(`${setup.padEnd(8)}${name} ${String(perSecond).padStart(8)} messages per second`)
    ))
  const { duplicates, lost } = yield* readTotals(workers)
  return { results, lost, duplicates }
}, Effect.scoped)

export const measure = Effect.fnUntraced(function*(options: Options) {
  const server = yield* startRedis
  const plain = yield* measureSetup("plain", server, options)
  const redis = yield* measureSetup("redis", server, options)
  const sealed = yield* measureSetup("sealed", server, options)
  const rows = cases.map((which, index) => {
    const row = { redis: redis.results[index]!, plain: plain.results[index]!, sealed: sealed.results[index]! }
    return { ...which, ...row, ratio: Math.min(row.plain.perSecond, row.sealed.perSecond) / row.redis.perSecond }
  })
  const ratio = Math.min(...rows.map((row) => row.ratio))
  const lost = redis.lost + plain.lost + sealed.lost
  const duplicates = redis.duplicates + plain.duplicates + sealed.duplicates
  const holds = ratio >= target && lost === 0 && duplicates === 0
  const summary = `${ratio.toFixed(2)}× Redis in the worst case (at least ${target})`
  yield* Console.log(`${holds ? "✓" : "✗"} ${summary}, ${lost} lost, ${duplicates} duplicates`)
  return { cases: rows, ratio, target, lost, duplicates, holds }
}, Effect.scoped)
