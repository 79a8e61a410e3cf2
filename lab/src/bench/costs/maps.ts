/** The costs of a `ReplicatedMap` with keys of 10 bytes and values of 100 bytes, with one node in each process. */
import { Duration, Effect, FileSystem, Number } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import { startWorker } from "../../../../tests/support/processes.ts"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import type { Build } from "../../shared/builds.ts"
import * as Experiment from "./experiment.ts"
import type { Order } from "./mapProcess.ts"

/** Maximum number of writes in one order, which must end before its timeout. The rate is measured with one order. */
const maxWrites = 200_000

/** Returns a function that starts a process of a new cluster. The first process is the seed. */
const makeCluster = Effect.fnUntraced(function*(build: Build, store: "memory" | "disk" = "memory") {
  const fs = yield* FileSystem.FileSystem
  const directory = store === "disk" ? { GOSSIP_DIRECTORY: yield* fs.makeTempDirectoryScoped() } : {}
  const program = yield* build.program(Path.join(import.meta.dirname, "mapProcess.ts"))
  const seedPort = yield* freePort
  const key = randomBytes(32).toString("base64")
  return Effect.fnUntraced(function*(index: number) {
    const ask = yield* startWorker<Order, [number]>(program, {
      ...directory,
      SETUP: "maps",
      ROLE: `process ${index}`,
      NODE_OPTIONS: "--expose-gc",
      GOSSIP_KEYS: key,
      GOSSIP_SEEDS: `127.0.0.1:${seedPort}`,
      GOSSIP_PORT: `${index === 0 ? seedPort : 0}`
    })
    return (name: Order["name"], count = 0) => Effect.map(ask({ name, count }), ([answer]) => answer)
  })
})

const secondsOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.map(Effect.timed(effect), ([duration]) => Duration.toSeconds(duration))

/** One of three processes writes. A write counts when all of them have it. */
const writesPerSecond = Effect.fnUntraced(function*(build: Build, keys: number, order: "write" | "writeAlone") {
  const processes = yield* Effect.forEach([0, 1, 2], yield* makeCluster(build))
  const askAll = (name: Order["name"], count: number) =>
    Effect.forEach(processes, (ask) => ask(name, count), { concurrency: "unbounded" })
  const writeUntil = (count: number) => Effect.andThen(processes[0]!(order, count), askAll("awaitKeys", count))
  const total = Math.min(keys, maxWrites)
  const warmUp = Math.floor(total / 5)
  yield* processes[0]!("awaitKeys", 0)
  yield* askAll("awaitMembers", processes.length)
  yield* writeUntil(warmUp)
  return (total - warmUp) / (yield* secondsOf(writeUntil(total)))
})

interface SteadyWrites {
  readonly store: "memory" | "disk"
  readonly order: "writeSteadily" | "writeSteadilyUntilStable"
}

/**
 * One of three processes writes 200 keys per second. Returns the CPU time of all three for each write, in milliseconds. At
 * this rate, few writes share a message or a commit, so a write costs far more than in the rows for the highest rate.
 */
const cpuPerWrite = Effect.fnUntraced(
  function*(build: Build, { order, store }: SteadyWrites) {
    const [warmUp, measured] = [2000, 2000]
    const processes = yield* Effect.forEach([0, 1, 2], yield* makeCluster(build, store))
    const askAll = (name: Order["name"], count?: number) =>
      Effect.forEach(processes, (ask) => ask(name, count), { concurrency: "unbounded" })
    const cpu = Effect.map(askAll("cpu"), Number.sumAll)
    yield* processes[0]!("awaitKeys", 0)
    yield* askAll("awaitMembers", processes.length)
    yield* processes[0]!(order, warmUp)
    const before = yield* cpu
    yield* processes[0]!(order, measured)
    yield* askAll("awaitKeys", warmUp + measured)
    return ((yield* cpu) - before) / measured
  }
)

const writeCost = (name: string, title: string, writes: SteadyWrites) =>
  Experiment.make<string>({
    rows: { [name]: { title: `write at 200 /s, 3 processes, ${title}`, unit: "ms" } },
    rounds: 2,
    measure: ({ build }) => Effect.map(cpuPerWrite(build, writes), (millis) => ({ [name]: millis }))
  })

/** One process writes all keys, and then another one joins. The time includes the start of its node. */
const join = Effect.fnUntraced(function*(build: Build, keys: number) {
  const start = yield* makeCluster(build)
  const writer = yield* start(0)
  yield* writer("awaitKeys", 0)
  const empty = yield* writer("heap")
  for (let count = 0; count < keys; count += maxWrites) yield* writer("fill", Math.min(keys, count + maxWrites))
  const heapPerKey = (ask: typeof writer) => Effect.map(ask("heap"), (bytes) => (bytes - empty) / keys)
  const joiner = yield* start(1)
  const firstSync = yield* secondsOf(joiner("awaitKeys", keys))
  return { firstSync, writerHeap: yield* heapPerKey(writer), joinerHeap: yield* heapPerKey(joiner) }
})

export const maps = [
  Experiment.make({
    rows: { mapWrites: { title: "map writes, 64 writers, 3 processes", unit: "/s", isHigherBetter: true } },
    measure: ({ build, keys }) => Effect.map(writesPerSecond(build, keys, "write"), (mapWrites) => ({ mapWrites }))
  }),
  Experiment.make({
    rows: { singleWriter: { title: "map writes, 1 writer, 3 processes", unit: "/s", isHigherBetter: true } },
    rounds: 2,
    measure: ({ build, keys }) =>
      Effect.map(writesPerSecond(build, keys, "writeAlone"), (singleWriter) => ({ singleWriter }))
  }),
  writeCost("writeCpu", "in memory", { store: "memory", order: "writeSteadily" }),
  writeCost("stableWriteCpu", "awaitStable", { store: "memory", order: "writeSteadilyUntilStable" }),
  writeCost("diskWriteCpu", "on disk", { store: "disk", order: "writeSteadily" }),
  writeCost("stableDiskWriteCpu", "on disk, awaitStable", { store: "disk", order: "writeSteadilyUntilStable" }),
  Experiment.make<"joinerHeap" | "firstSync">({
    rows: {
      joinerHeap: { title: "heap of a joiner, for each key", unit: "B", target: { atMost: 1.1 } },
      firstSync: { title: "first sync of a joiner", unit: "s" }
    },
    rounds: 2,
    measure: ({ build, keys }) => join(build, keys),
    peer: {
      title: "the writer",
      measure: ({ build, keys }) => Effect.map(join(build, keys), ({ writerHeap }) => ({ joinerHeap: writerHeap }))
    }
  })
]
