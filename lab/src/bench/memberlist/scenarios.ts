/**
 * The scenarios of `pnpm bench memberlist`, which run one after the other in one cluster.
 *
 * The idle window comes first, so that no message and no dead member adds to its figures. The failures come last.
 */
import { Array, Console, Effect, Number, Random } from "effect"
import * as Cluster from "./cluster.ts"

export interface Options {
  readonly processes: number
  readonly trials: number
  /** The time before the idle window, and the length of that window, in seconds. */
  readonly settle: number
  readonly idle: number
}

export type Samples = Effect.Success<ReturnType<typeof run>>["samples"]

/**
 * The bytes of a message are counted for this many seconds, because copies and announcements follow its arrival. Our
 * nodes go on to compare their recent messages for a minute, but all messages of that minute share this traffic.
 */
export const messageSeconds = 3

/** Lets the news of a join spread, and ends at a random point of the probe interval, which is 1 s in both libraries. */
const pauseAfterJoin = Effect.flatMap(Random.nextBetween(1000, 2000), Effect.sleep)

/** Ends at a random point of memberlist's round of gossip. */
const pauseBeforeMessage = Effect.flatMap(Random.nextBetween(0, 200), Effect.sleep)

/** Runs an effect, and returns its result with the CPU time and the bytes that each process has spent meanwhile. */
const withCosts = Effect.fnUntraced(function*<A, E, R>(cluster: Cluster.Cluster, effect: Effect.Effect<A, E, R>) {
  const first = yield* cluster.usage
  const result = yield* effect
  const costs = Array.zipWith(first, yield* cluster.usage, (from, to) => ({
    seconds: (to.at - from.at) / 1000,
    cpuMillis: (to.cpuMicros - from.cpuMicros) / 1000,
    bytes: to.bytes - from.bytes
  }))
  return { result, costs }
})

/** Runs all scenarios with the program of one library, prints the progress, and returns the samples of each row. */
export const run = Effect.fnUntraced(function*(program: Cluster.Program, { idle, processes, settle, trials }: Options) {
  const progress = (text: string) => Console.log(`  ${text}`)
  const repeat = <A, E, R>(title: string, trial: Effect.Effect<A, E, R>, millisOf: (result: A) => number) =>
    Effect.forEach(Array.range(1, trials), (index) =>
      Effect.tap(trial, (result) => {
        const millis = Math.round(millisOf(result)).toLocaleString("en")
        return progress(`${`${title} ${index} of ${trials}`.padEnd(26)}${millis.padStart(7)} ms`)
      }))

  yield* progress(`starting ${processes} processes`)
  const cluster = yield* Cluster.start(program, processes)
  yield* progress(`settling for ${settle} s`)
  yield* Effect.all([cluster.awaitMembers, Effect.sleep(1000 * settle)], { concurrency: 2 })

  yield* progress(`idling for ${idle} s`)
  const idling = yield* withCosts(cluster, Effect.sleep(1000 * idle))
  const memory = yield* cluster.memory
  const idleBytes = idling.costs.map(({ bytes, seconds }) => bytes / seconds)
  const meanIdleBytes = Number.sumAll(idleBytes) / processes

  const message = Effect.gen(function*() {
    yield* pauseBeforeMessage
    const publishAndWait = Effect.all([cluster.publish, Effect.sleep(1000 * messageSeconds)], { concurrency: 2 })
    const { costs, result: [millis] } = yield* withCosts(cluster, publishAndWait)
    return { millis, bytes: Number.sumAll(costs.map(({ bytes, seconds }) => bytes - meanIdleBytes * seconds)) }
  })
  const messages = yield* repeat("message", message, ({ millis }) => millis)

  // A further process joins before each failure, so that the cluster keeps its size.
  const failure = (signal: "SIGKILL" | "SIGSTOP") =>
    Effect.all({ joined: Effect.tap(cluster.add, pauseAfterJoin), died: cluster.stop(signal) })
  const kills = yield* repeat("killed process", failure("SIGKILL"), ({ died }) => died)
  const freezes = yield* repeat("frozen process", failure("SIGSTOP"), ({ died }) => died)

  const samples = {
    messageTime: messages.map(({ millis }) => millis),
    messageBytes: messages.map(({ bytes }) => bytes / 1000),
    killed: kills.map(({ died }) => died / 1000),
    frozen: freezes.map(({ died }) => died / 1000),
    join: [...kills, ...freezes].map(({ joined }) => joined / 1000),
    idleCpu: idling.costs.map(({ cpuMillis, seconds }) => cpuMillis / seconds),
    idleMemory: memory.map((bytes) => bytes / 1e6),
    idleBytes
  }
  return { samples, falseDeaths: yield* cluster.falseDeaths }
}, Effect.scoped)
