/**
 * The rate at which one of three socket.io servers broadcasts 100 bytes, with our adapter and with that for Redis.
 *
 * `io.emit` has no back-pressure, so the benchmark gives both adapters the same flow control: the first server emits a
 * burst whenever all servers have received the earlier broadcasts, except for a window. The servers have no clients,
 * because writing to clients costs the same with both adapters, and would hide their difference.
 */
import { Array, Effect, Number } from "effect"
import type { Build } from "../../../lab/src/shared/builds.ts"
import { alternate, type Check } from "../../../lab/src/shared/checks.ts"
import { format, max, median, min } from "../../../lab/src/shared/statistics.ts"
import { startRedis } from "../../../tests/support/servers/redis.ts"
import type { Report } from "./orders.ts"
import { type Servers, startServers } from "./servers.ts"

export interface Options {
  readonly rounds: number
  /** The time for which each adapter runs in a round, and in its warm-up. */
  readonly millis: number
}

/** Lower bound for our rate, relative to that of Redis. */
const target = 0.7

const burst = 500

/** The number of broadcasts that may still be on their way when the next burst starts. */
const window = 2000

const sumOf = <Key extends string>(rows: ReadonlyArray<Record<Key, number>>, key: Key): number =>
  Number.sumAll(rows.map((row) => row[key]))

/** Broadcasts for some time. The turn ends when the last server has the last broadcast. */
const runTurn = Effect.fnUntraced(
  function*<E, R>({ askAll, askFirst }: Servers, brokerCpuMicros: Effect.Effect<number, E, R>, millis: number) {
    const brokerBefore = yield* brokerCpuMicros
    const before = yield* askAll({})
    // The first server gets its own broadcasts too, and never loses one.
    const emittedBefore = before[0].arrived
    const startedAt = performance.now()
    let emitted = 0
    while (performance.now() - startedAt < millis) {
      yield* askFirst({ emit: burst })
      emitted += burst
      yield* askAll({ awaitArrived: emittedBefore + emitted - window })
    }
    const after = yield* askAll({ awaitArrived: emittedBefore + emitted })
    const seconds = (performance.now() - startedAt) / 1000
    const change = (key: Exclude<keyof Report, "answers">) => sumOf(after, key) - sumOf(before, key)
    return {
      perSecond: emitted / seconds,
      cpuMicros: (change("cpuMicros") + (yield* brokerCpuMicros) - brokerBefore) / emitted,
      lost: emitted * after.length - change("arrived"),
      misordered: change("misordered")
    }
  }
)

type Turn = Effect.Success<ReturnType<typeof runTurn>>

/** The speed leaves the warm-up out, but a fault counts there too. */
const summarize = (warmUp: Turn, turns: ReadonlyArray<Turn>) => ({
  perSecond: median(turns.map((turn) => turn.perSecond)),
  /** The sum for the three servers, and for the Redis server if there is one. */
  cpuMicrosPerBroadcast: median(turns.map((turn) => turn.cpuMicros)),
  lost: sumOf([warmUp, ...turns], "lost"),
  misordered: sumOf([warmUp, ...turns], "misordered")
})

export const measure = Effect.fnUntraced(function*(build: Build, { millis, rounds }: Options) {
  const broker = yield* startRedis
  const run = {
    redis: runTurn(yield* startServers(build, "redis", broker.url), broker.cpuMicros, millis),
    gossip: runTurn(yield* startServers(build, "gossip"), Effect.succeed(0), millis)
  }
  const warmUp = yield* Effect.all(run)
  const turns = yield* alternate("broadcasts", rounds, run)

  const redis = summarize(warmUp.redis, turns.redis)
  const gossip = summarize(warmUp.gossip, turns.gossip)
  const ratios = Array.zipWith(turns.gossip, turns.redis, (a, b) => a.perSecond / b.perSecond)
  const ratio = median(ratios)
  const checks: ReadonlyArray<Check> = [
    {
      title: "broadcasts of 100 B",
      value: ratio,
      unit: "× Redis",
      atLeast: target,
      note: `rounds from ${format(min(ratios))} to ${format(max(ratios))}`
    },
    { title: "their rate", value: gossip.perSecond, unit: "per s", note: `Redis: ${format(redis.perSecond)}` },
    {
      title: "CPU time of each",
      value: gossip.cpuMicrosPerBroadcast,
      unit: "µs",
      note: `Redis: ${format(redis.cpuMicrosPerBroadcast)}`
    },
    { title: "lost", value: gossip.lost + redis.lost, unit: "broadcasts", atMost: 0 },
    { title: "misordered", value: gossip.misordered + redis.misordered, unit: "broadcasts", atMost: 0 }
  ]
  return { checks, redis, gossip, ratios, ratio, target }
}, Effect.scoped)
