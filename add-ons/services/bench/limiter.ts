/**
 * The rate of the limiter, on gossip and with Redis. Each of three processes runs 64 callers in turn, and the median
 * counts. So the figure for the hot key comes from a process that does not own the key.
 */
import { Console, Effect } from "effect"
import * as Path from "node:path"
import { startWorker } from "../../../tests/support/processes.ts"
import { freePort } from "../../../tests/support/servers/freePort.ts"
import { startRedis } from "../../../tests/support/servers/redis.ts"
import type { Order, Report } from "./limiterWorker.ts"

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
        GOSSIP_NAME: `app-${index}`,
        GOSSIP_PORT: String(port),
        GOSSIP_SEEDS: `127.0.0.1:${seedPort}`
      })
  )
})

const median = (reports: ReadonlyArray<Report>) =>
  reports.map(({ perSecond }) => perSecond).toSorted((a, b) => a - b)[1]!

export const measure = Effect.gen(function*() {
  const { url } = yield* startRedis
  const workers = { gossip: yield* startSetup("gossip", url), redis: yield* startSetup("redis", url) }

  const compare = Effect.fnUntraced(function*(name: string, keys: number) {
    const order = { name, keys, callers, millis: 1500 }
    const reports = { gossip: [] as Array<Report>, redis: [] as Array<Report> }
    // the set-ups take turns, so that other work on the machine affects both
    for (const index of [0, 1, 2]) {
      for (const setup of ["gossip", "redis"] as const) reports[setup].push(yield* workers[setup][index]!(order))
    }
    const [gossip, redis] = [median(reports.gossip), median(reports.redis)]
    const isExact = reports.gossip.at(-1)!.counted === reports.gossip.reduce((sum, { checks }) => sum + checks, 0)
    yield* Console.log(`${name}, ${callers} callers: ${gossip} checks/s on gossip, ${redis} with Redis`)
    return { gossip, redis, isExact }
  })

  yield* compare("warm-up", 100)
  const hotKey = yield* compare("one hot key", 1)
  const manyKeys = yield* compare("10,000 keys", 10_000)
  const isFast = hotKey.gossip >= hotKey.redis && manyKeys.gossip >= manyKeys.redis / 2
  return { callers, hotKey, manyKeys, holds: isFast && hotKey.isExact && manyKeys.isExact }
}).pipe(Effect.scoped)
