/**
 * `pnpm bench topics --against COMMIT`: compares floods and bursts of the working tree with those of another commit.
 *
 * The two builds run alternately, so that a change in the speed of the machine affects both. Each figure is a median.
 */
import { Array, Console, Effect, Number, Order } from "effect"
import * as Builds from "../../shared/builds.ts"
import * as Cluster from "./cluster.ts"
import { maxPublishers, processes } from "./orders.ts"

export interface Options {
  readonly against: string
  readonly rounds: number
  /** Duration of a flood and of its warm-up, in seconds. */
  readonly seconds: number
  readonly warmUp: number
}

type Result = Effect.Success<ReturnType<Cluster.Cluster["measure"]>>

const minRateRatio = 1 - Builds.tolerance
const maxCostRatio = 1 + Builds.tolerance

/** The number of bursts that each set of processes publishes. */
const burstsPerRound = 5

const median = (results: ReadonlyArray<Result>, key: keyof Result): number => {
  const sorted = Array.sort(results.map((result) => result[key]), Order.Number)
  return (sorted[Math.floor((sorted.length - 1) / 2)]! + sorted[Math.floor(sorted.length / 2)]!) / 2
}

const faultsOf = (results: ReadonlyArray<Result>): number =>
  Number.sumAll(results.map(({ gaps, lost, misordered }) => gaps + lost + misordered))

export const measure = Effect.fnUntraced(function*({ against, rounds, seconds, warmUp }: Options) {
  const builds = { before: yield* Builds.ofCommit(against), now: yield* Builds.ofWorkingTree }

  /** Runs a scenario on new processes of each build, in each round. */
  const alternate = Effect.fnUntraced(
    function*<E>(scenario: (cluster: Cluster.Cluster) => Effect.Effect<ReadonlyArray<Result>, E>) {
      const results = { before: Array.empty<Result>(), now: Array.empty<Result>() }
      for (let round = 0; round < rounds; round++) {
        const order = round % 2 === 0 ? ["before", "now"] as const : ["now", "before"] as const
        for (const name of order) {
          const cluster = Cluster.start("now", builds[name], "redis://unused")
          results[name].push(...yield* Effect.scoped(Effect.flatMap(cluster, scenario)))
        }
      }
      return results
    }
  )

  const compare = (results: Record<"before" | "now", ReadonlyArray<Result>>, key: keyof Result) => {
    const before = median(results.before, key)
    const now = median(results.now, key)
    return { before, now, ratio: Number.round(now / before, 2) }
  }

  const flood = Effect.fnUntraced(function*(size: number, origins: number) {
    const load = { publishers: maxPublishers, size }
    const results = yield* alternate(Effect.fnUntraced(function*(cluster) {
      yield* cluster.measure({ ...load, millis: 1000 * warmUp }, origins)
      return [yield* cluster.measure({ ...load, millis: 1000 * seconds }, origins)]
    }))
    const rate = compare(results, "perSecond")
    const faults = faultsOf(results.now)
    const holds = rate.ratio >= minRateRatio && faults === 0
    yield* Console.log(
      `${holds ? "✓" : "✗"} ${size} B from ${origins} of ${processes} processes: ${rate.now} per second, ` +
        `${rate.ratio}× ${against} (at least ${minRateRatio}), ${faults} gaps, losses or misordered messages`
    )
    return { size, origins, rate, faults, holds }
  })

  const burst = Effect.gen(function*() {
    const results = yield* alternate(Effect.fnUntraced(function*(cluster) {
      // the flood opens the connections, and the pause lets its load end
      yield* cluster.measure({ publishers: maxPublishers, size: 100, millis: 1000 * warmUp })
      const one = Effect.delay(cluster.measure({ publishers: 1, size: 100, millis: 0, burst: 600 }), "1500 millis")
      return yield* Effect.replicateEffect(one, burstsPerRound)
    }))
    const rumors = compare(results, "rumors")
    const cpu = compare(results, "cpuMicrosPerMessage")
    const holds = rumors.ratio <= maxCostRatio && cpu.ratio <= maxCostRatio && faultsOf(results.now) === 0
    yield* Console.log(
      `${holds ? "✓" : "✗"} a burst of 600 messages after a pause: ${rumors.now} rumors, ${rumors.ratio}× ${against} ` +
        `(at most ${maxCostRatio}), and ${cpu.now} µs of CPU time for each message, ${cpu.ratio}× (at most ${maxCostRatio})`
    )
    return { rumors, cpu, holds }
  })

  const floods = yield* Effect.all([flood(100, 1), flood(10_000, 1), flood(100, processes), flood(10_000, processes)])
  const afterPause = yield* burst
  return { floods, burst: afterPause, holds: afterPause.holds && floods.every(({ holds }) => holds) }
}, Effect.scoped)
