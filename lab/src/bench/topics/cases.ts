/** The cases of `pnpm bench topics`. Each measurement starts new processes, and warms them up with its own load. */
import { Effect, Number, Record } from "effect"
import type { Build } from "../../shared/builds.ts"
import { alternate, type Check, progress } from "../../shared/checks.ts"
import { median, summarize, type Summary } from "../../shared/statistics.ts"
import * as Cluster from "./cluster.ts"
import { flood, type Load, processes, type Setup, type Steady } from "./orders.ts"

/** The flags of the command, with all times in seconds. */
export interface Options {
  readonly build: Build
  readonly rounds: number
  readonly seconds: number
  readonly warmUp: number
  readonly fill: number
}

/** A row of the table that compares the set-ups. */
export interface Row extends Record<Setup, Summary> {
  readonly title: string
}

export interface Outcome {
  readonly rows: ReadonlyArray<Row>
  readonly checks: ReadonlyArray<Check>
  readonly figures: object
}

type Rounds = Record<Setup, ReadonlyArray<Cluster.Result>>

const steady = (seconds: number): Steady => ({
  _tag: "Steady",
  size: 100,
  perSecond: 10_000,
  millis: 1000 * seconds,
  isTimed: false
})

const none = (title: string, value: number): Check => ({ title, value, unit: "", atMost: 0 })

const compareSetups = <E, R>(
  title: string,
  rounds: number,
  run: (setup: Setup) => Effect.Effect<Cluster.Result, E, R>
) => alternate(title, rounds, { gossip: run("gossip"), redis: run("redis"), effectRedis: run("effectRedis") })

const rowOf = (title: string, rounds: Rounds, key: keyof Cluster.Result): Row => ({
  title,
  ...Record.map(rounds, (results) => summarize(results.map((result) => result[key])))
})

/** A fault of Redis counts too, because it would distort the figures with which ours are compared. */
const healthChecks = (name: string, { effectRedis, gossip, redis }: Rounds): ReadonlyArray<Check> => [
  none(`${name}: gaps, lost and misordered messages`, Number.sumAll(gossip.map(Cluster.faultsOf))),
  none(`${name}: the same with Redis`, Number.sumAll([...redis, ...effectRedis].map(Cluster.faultsOf))),
  none(`${name}: suspicions`, Number.sumAll(gossip.map(({ suspicions }) => suspicions)))
]

/** Returns the JSON of a comparison: the medians and the rounds of each set-up. Our figures have the key `now`. */
const figuresOf = (rounds: Rounds, ratio: number) => {
  const { gossip, ...others } = Record.map(rounds, (results) => ({
    ...Record.map(results[0]!, (_, key) => median(results.map((result) => result[key]))),
    rounds: results
  }))
  return { now: gossip, ...others, ratio }
}

const rate = (name: string, { atLeast, origins, size }: Record<"size" | "origins" | "atLeast", number>) =>
  Effect.fnUntraced(function*(options: Options) {
    const run = Effect.fnUntraced(function*(setup: Setup) {
      const cluster = yield* Cluster.start(setup, options.build)
      yield* cluster.measure(flood(size, options.warmUp), { origins })
      return yield* cluster.measure(flood(size, options.seconds), { origins })
    })
    const rounds = yield* compareSetups(name, options.rounds, run)
    const row = rowOf(`${name}, messages per second`, rounds, "perSecond")
    const ratio = row.gossip.median / row.redis.median
    const target = { title: `${name}: rate`, value: ratio, unit: "× plain Redis", atLeast }
    return { rows: [row], checks: [target, ...healthChecks(name, rounds)], figures: figuresOf(rounds, ratio) }
  })

const latency = Effect.fnUntraced(function*(options: Options) {
  const name = "10,000 per second"
  const run = Effect.fnUntraced(function*(setup: Setup) {
    const cluster = yield* Cluster.start(setup, options.build)
    // A node keeps each message for a minute, and gets slower while its store fills. Redis keeps no messages.
    yield* cluster.measure(steady(setup === "gossip" ? options.fill : options.warmUp))
    return yield* cluster.measure({ ...steady(options.seconds), isTimed: true })
  })
  const rounds = yield* compareSetups(name, options.rounds, run)
  const medians = rowOf(`${name}, median latency in ms`, rounds, "medianMs")
  const ratio = medians.gossip.median / medians.redis.median
  const target = { title: `${name}: median latency`, value: ratio, unit: "× plain Redis", atMost: 4 }
  return {
    rows: [medians, rowOf(`${name}, 99th percentile in ms`, rounds, "p99Ms")],
    checks: [target, ...healthChecks(name, rounds)],
    figures: figuresOf(rounds, ratio)
  }
})

const pauseSeconds = 5

/** Freezes one subscriber in the middle of a load. */
const runWithPause = Effect.fnUntraced(function*(name: string, options: Options, loadFor: (seconds: number) => Load) {
  yield* progress(name)
  const cluster = yield* Cluster.start("gossip", options.build)
  const warmUp = yield* cluster.measure(loadFor(options.warmUp))
  yield* Effect.forkScoped(Effect.delay(cluster.pause(1000 * pauseSeconds), "500 millis"))
  return { cluster, warmUp, result: yield* cluster.measure(loadFor(pauseSeconds + 2)) }
})

const paused = Effect.fnUntraced(function*(options: Options) {
  const name = `a pause of ${pauseSeconds} s at 10,000 per second`
  const { result } = yield* runWithPause(name, options, steady)
  const checks = [none(`${name}: gaps, lost and misordered messages`, Cluster.faultsOf(result))]
  return { rows: [], checks, figures: { now: result } }
}, Effect.scoped)

/** In a flood, the paused subscriber may lose messages. It must get a gap in their place, and then receive again. */
const pausedAtFullRate = Effect.fnUntraced(function*(options: Options) {
  const name = `a pause of ${pauseSeconds} s in a flood`
  const { cluster, result, warmUp } = yield* runWithPause(name, options, (seconds) => flood(100, seconds))
  // One more message of each publisher reveals the losses at the end. After a gap, it can wait for up to a minute.
  const end = yield* cluster.measure(flood(100, 0), { patienceMillis: 90_000 })
  const checks = [
    none(`${name}: faults before the pause`, Cluster.faultsOf(warmUp)),
    none(`${name}: lost without a gap`, end.skippedWithoutGap),
    none(`${name}: lost by the other subscribers`, end.skippedByOthers),
    none(`${name}: outstanding at the end`, end.outstanding),
    none(`${name}: misordered`, end.misordered)
  ]
  return { rows: [], checks, figures: { now: result } }
}, Effect.scoped)

export const cases = {
  small: rate("100 B", { size: 100, origins: 1, atLeast: 0.8 }),
  large: rate("10 kB", { size: 10_000, origins: 1, atLeast: 0.25 }),
  everywhere: rate("100 B from all processes", { size: 100, origins: processes, atLeast: 0.25 }),
  latency,
  paused,
  pausedAtFullRate
}
