/**
 * The rate of the limiter, on gossip and with Redis. Each of three processes runs 64 callers in turn, and the median
 * counts. So the figure for the hot key comes from a process that does not own the key.
 */
import { Effect } from "effect"
import * as Path from "node:path"
import { allHold, alternate, type Check, checksTable } from "../../../lab/src/shared/checks.ts"
import { format, median } from "../../../lab/src/shared/statistics.ts"
import { startWorker } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"
import { startRedis } from "../../../tests/support/servers/redis.ts"
import type { Order, Report } from "./limiterWorker.ts"
import { aboutEncryption, clusterKey } from "./settings.ts"

const callers = 64

const startSetup = Effect.fnUntraced(function*(setup: "gossip" | "redis", redisUrl: string) {
  const seedPort = yield* freePort
  return yield* Effect.forEach(
    [seedPort, 0, 0],
    (port, index) =>
      startWorker<Order, Report>(Path.join(import.meta.dirname, "limiterWorker.ts"), {
        ROLE: "caller",
        SETUP: setup,
        REDIS_URL: redisUrl,
        GOSSIP_KEYS: clusterKey,
        GOSSIP_NAME: `app-${index}`,
        GOSSIP_PORT: String(port),
        GOSSIP_SEEDS: `127.0.0.1:${seedPort}`
      })
  )
})

const rateOf = (reports: ReadonlyArray<Report>) => median(reports.map(({ perSecond }) => perSecond))

const checksOf = (
  title: string,
  result: { readonly gossip: number; readonly redis: number; readonly miscounted: number },
  atLeast: number
): ReadonlyArray<Check> => [
  {
    title,
    value: result.gossip / result.redis,
    unit: "× Redis",
    atLeast,
    note: `${format(result.gossip)} against ${format(result.redis)} calls/s`
  },
  { title: `${title}, miscounted`, value: result.miscounted, unit: "calls", atMost: 0 }
]

export const measure = Effect.gen(function*() {
  const { url } = yield* startRedis
  const workers = { gossip: yield* startSetup("gossip", url), redis: yield* startSetup("redis", url) }

  const compare = Effect.fnUntraced(function*(name: string, keys: number) {
    const order = { name, keys, callers, millis: 1500 }
    const askNextWorker = (setup: keyof typeof workers) => {
      const waiting = [...workers[setup]]
      return Effect.suspend(() => waiting.shift()!(order))
    }
    const reports = yield* alternate(name, workers.gossip.length, {
      gossip: askNextWorker("gossip"),
      redis: askNextWorker("redis")
    })
    const calls = reports.gossip.reduce((sum, { checks }) => sum + checks, 0)
    const miscounted = Math.abs(reports.gossip.at(-1)!.counted - calls)
    return { gossip: rateOf(reports.gossip), redis: rateOf(reports.redis), miscounted, isExact: miscounted === 0 }
  })

  yield* compare("warm-up", 100)
  const hotKey = yield* compare("one hot key", 1)
  const manyKeys = yield* compare("10,000 keys", 10_000)
  const checks = [...checksOf("one hot key", hotKey, 1), ...checksOf("10,000 keys", manyKeys, 0.5)]
  const tables = [checksTable(`The rate of the limiter with ${callers} callers`, checks, aboutEncryption)]
  return { tables, figures: { callers, hotKey, manyKeys }, holds: allHold(checks) }
}).pipe(Effect.scoped)
