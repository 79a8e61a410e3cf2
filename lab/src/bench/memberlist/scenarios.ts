/** The scenarios of `pnpm bench memberlist`. Each one takes a new cluster of either library, and returns its samples. */
import { Array, Effect, Number, Option, Random } from "effect"
import { type Cluster, deliveryLimitMillis } from "./cluster.ts"

/** Lets the traffic of the start end. */
const pauseAfterStart = Effect.sleep("10 seconds")

const pauseBetween = (least: number, most: number) => Effect.flatMap(Random.nextBetween(least, most), Effect.sleep)

/** Runs an effect, and returns its result with the CPU time and the bytes that each process has spent meanwhile. */
const withCosts = Effect.fnUntraced(function*<A, E, R>(cluster: Cluster, effect: Effect.Effect<A, E, R>) {
  const first = yield* cluster.usage
  const result = yield* effect
  const costs = Array.zipWith(first, yield* cluster.usage, (from, to) => ({
    seconds: (to.at - from.at) / 1000,
    cpuMillis: (to.cpuMicros - from.cpuMicros) / 1000,
    bytes: to.bytes - from.bytes
  }))
  return { result, costs }
})

/** Waits for `settle` seconds, and then measures each process for `idle` seconds. */
export const idle = Effect.fnUntraced(function*(cluster: Cluster, options: Record<"settle" | "idle", number>) {
  yield* Effect.sleep(1000 * options.settle)
  const { costs } = yield* withCosts(cluster, Effect.sleep(1000 * options.idle))
  return {
    idleCpu: costs.map(({ cpuMillis, seconds }) => cpuMillis / seconds),
    idleMemory: (yield* cluster.memory).map((bytes) => bytes / 1e6),
    idleBytes: costs.map(({ bytes, seconds }) => bytes / seconds)
  }
})

/** memberlist gossips once in this time. */
const roundMillis = 200

/** Before 100 measured messages, 20 others warm the processes up. */
const warmUpShare = 0.2

/**
 * Lets the processes publish in turn. After a message has reached all, the next one waits for `pauseMillis`, and then
 * for a random part of a round, so that the messages do not keep step with the rounds.
 */
export const messages = Effect.fnUntraced(
  function*(cluster: Cluster, { count, pauseMillis }: Record<"count" | "pauseMillis", number>) {
    yield* pauseAfterStart
    const { idleBytes } = yield* idle(cluster, { settle: 0, idle: 10 })
    const message = Effect.tap(cluster.publish, pauseBetween(pauseMillis, pauseMillis + roundMillis))
    yield* Effect.replicateEffect(message, Math.ceil(warmUpShare * count))
    const { costs, result: times } = yield* withCosts(cluster, Effect.replicateEffect(message, count))
    const addedBytes = Array.zipWith(costs, idleBytes, ({ bytes, seconds }, perSecond) => bytes - perSecond * seconds)
    return {
      // An incomplete delivery counts with the time limit, so that a loss cannot improve the figures.
      time: times.map(Option.getOrElse(() => deliveryLimitMillis)),
      bytes: [Number.sumAll(addedBytes) / count / 1000],
      incomplete: [times.filter(Option.isNone).length]
    }
  }
)

/** Kills and freezes processes. A further process joins before each failure, so that the cluster keeps its size. */
export const failures = Effect.fnUntraced(function*(cluster: Cluster, trials: number) {
  const trial = Effect.fnUntraced(function*(signal: "SIGKILL" | "SIGSTOP") {
    yield* cluster.add()
    // The pause ends at a random point of the probe interval, which is 1 s in both libraries.
    yield* pauseBetween(1000, 2000)
    return (yield* cluster.stop(signal)) / 1000
  })
  yield* pauseAfterStart
  return {
    killed: yield* Effect.replicateEffect(trial("SIGKILL"), trials),
    frozen: yield* Effect.replicateEffect(trial("SIGSTOP"), trials)
  }
})

/** Adds processes, in turn without and with the compile cache of Node.js. A program in Go ignores that cache. */
export const starts = Effect.fnUntraced(function*(cluster: Cluster, trials: number, compileCache: string) {
  const add = (cache?: string) => Effect.tap(cluster.add(cache), pauseBetween(1000, 2000))
  yield* pauseAfterStart
  const pairs = yield* Effect.replicateEffect(Effect.all({ plain: add(), cached: add(compileCache) }), trials)
  return {
    join: pairs.map(({ plain }) => plain.millis / 1000),
    joinWithCache: pairs.map(({ cached }) => cached.millis / 1000),
    startCpu: pairs.map(({ plain }) => plain.cpuMillis / 1000),
    startCpuWithCache: pairs.map(({ cached }) => cached.cpuMillis / 1000)
  }
})
