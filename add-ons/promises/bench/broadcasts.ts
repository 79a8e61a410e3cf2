/**
 * The rate at which one of three socket.io servers broadcasts 100 bytes, with our adapter and with that for Redis.
 *
 * `io.emit` has no back-pressure, so the benchmark gives both adapters the same flow control: the first server emits a
 * burst whenever all servers have received the earlier broadcasts, except for a window. The servers have no clients,
 * because writing to clients costs the same with both adapters, and would hide their difference.
 */
import { Array, Effect, Number } from "effect"
import type { Build } from "../../../lab/src/shared/builds.ts"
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

const median = (values: ReadonlyArray<number>): number => {
  const sorted = values.toSorted((a, b) => a - b)
  return (sorted[Math.floor((sorted.length - 1) / 2)]! + sorted[Math.floor(sorted.length / 2)]!) / 2
}

/** The speed leaves the warm-up out, but a fault counts there too. */
const summarize = (warmUp: Turn, turns: ReadonlyArray<Turn>) => ({
  perSecond: Math.round(median(turns.map((turn) => turn.perSecond))),
  /** The sum for the three servers, and for the Redis server if there is one. */
  cpuMicrosPerBroadcast: Number.round(median(turns.map((turn) => turn.cpuMicros)), 1),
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
  const turns = { redis: Array.empty<Turn>(), gossip: Array.empty<Turn>() }
  for (let round = 0; round < rounds; round++) {
    // Alternate the order, so that a machine that slows down favours neither adapter.
    const order = round % 2 === 0 ? ["redis", "gossip"] as const : ["gossip", "redis"] as const
    for (const setup of order) turns[setup].push(yield* run[setup])
  }

  const redis = summarize(warmUp.redis, turns.redis)
  const gossip = summarize(warmUp.gossip, turns.gossip)
  const ratios = Array.zipWith(turns.gossip, turns.redis, (a, b) => Number.round(a.perSecond / b.perSecond, 3))
  const ratio = Number.round(median(ratios), 3)
  const lost = gossip.lost + redis.lost
  const misordered = gossip.misordered + redis.misordered
  const text = `broadcasts of 100 B: ${gossip.perSecond} per second, Redis ${redis.perSecond}, ` +
    `${ratio}× (at least ${target}, rounds from ${Math.min(...ratios)} to ${Math.max(...ratios)}), ` +
    `${gossip.cpuMicrosPerBroadcast} µs of CPU time each, Redis ${redis.cpuMicrosPerBroadcast}, ` +
    `${lost} lost, ${misordered} misordered`
  return { text, redis, gossip, ratios, ratio, target, holds: ratio >= target && lost === 0 && misordered === 0 }
}, Effect.scoped)
