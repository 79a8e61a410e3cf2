/**
 * The parts of `pnpm bench memberlist`. Each part runs one scenario with both libraries, and returns its rows.
 *
 * Where the processes mostly wait for timers, the clusters run at the same time. Direct messages and starts depend on free
 * cores, so their clusters run one after the other.
 */
import { Effect } from "effect"
import * as Cluster from "./cluster.ts"
import * as Scenarios from "./scenarios.ts"

export type Library = "gossip" | "memberlist"

/** The flags of the command, and a function that starts a cluster. */
export interface Options extends Record<"messages" | "trials" | "settle" | "idle", number> {
  /** The folder of a filled compile cache. */
  readonly compileCache: string
  readonly start: (library: Library, spread: Cluster.Spread) => ReturnType<typeof Cluster.start>
}

type Samples = ReadonlyArray<number>

export interface Row extends Record<Library, Samples> {
  /** The key of the row in the JSON. */
  readonly name: string
  readonly section: string
  readonly title: string
  readonly unit: string
}

type Both<Key extends string> = Record<Library, Record<Key, Samples>>

const rowsOf = <Key extends string>(
  section: string,
  { gossip, memberlist }: Both<NoInfer<Key>>,
  rows: ReadonlyArray<{ readonly key: Key; readonly name?: string; readonly title: string; readonly unit: string }>
): ReadonlyArray<Row> =>
  rows.map(({ key, ...row }) => ({ name: key, ...row, section, gossip: gossip[key], memberlist: memberlist[key] }))

const messageRows = (prefix: string, how: string, samples: Both<"time" | "bytes" | "incomplete">) =>
  rowsOf(`A message of ${Cluster.messageSize} bytes, ${how}`, samples, [
    { key: "time", name: `${prefix}Time`, title: "time until all have it", unit: "ms" },
    { key: "bytes", name: `${prefix}Bytes`, title: "bytes that all send for it", unit: "kB" },
    { key: "incomplete", name: `${prefix}Incomplete`, title: "incomplete deliveries", unit: "messages" }
  ])

const concurrently = { concurrency: "unbounded" } as const

/** Starts a cluster of each library, and then runs a scenario in both at the same time. */
const runInBoth = Effect.fnUntraced(
  function*<A, E, R>({ start }: Options, scenario: (cluster: Cluster.Cluster) => Effect.Effect<A, E, R>) {
    const gossip = yield* start("gossip", "direct")
    const memberlist = yield* start("memberlist", "direct")
    return yield* Effect.all({ gossip: scenario(gossip), memberlist: scenario(memberlist) }, concurrently)
  }
)

const direct = Effect.fnUntraced(function*({ messages, start }: Options) {
  const run = Effect.fnUntraced(function*(library: Library) {
    return yield* Scenarios.messages(yield* start(library, "direct"), { count: messages, pauseMillis: 0 })
  }, Effect.scoped)
  return messageRows("message", "sent directly", { gossip: yield* run("gossip"), memberlist: yield* run("memberlist") })
})

const gossip = Effect.fnUntraced(function*({ messages, start }: Options) {
  // The last process needs up to 600 ms to send its eight copies. The next message waits, so that it travels alone.
  const run = (cluster: Cluster.Cluster) => Scenarios.messages(cluster, { count: messages, pauseMillis: 700 })
  const { defaults, equal, memberlist } = yield* Effect.all({
    equal: run(yield* start("gossip", "gossip")),
    defaults: run(yield* start("gossip", "rumorMongering")),
    memberlist: run(yield* start("memberlist", "gossip"))
  }, concurrently)
  return [
    ...messageRows("gossip", "by gossip with equal numbers of copies", { gossip: equal, memberlist }),
    ...messageRows("rumorMongering", "by gossip with the defaults of RumorMongering", { gossip: defaults, memberlist })
  ]
}, Effect.scoped)

const failures = Effect.fnUntraced(function*(options: Options) {
  const samples = yield* runInBoth(options, (cluster) => Scenarios.failures(cluster, options.trials))
  return rowsOf("Time until all processes know", samples, [
    { key: "killed", title: "of a killed process", unit: "s" },
    { key: "frozen", title: "of a frozen process", unit: "s" }
  ])
}, Effect.scoped)

const starts = Effect.fnUntraced(function*({ compileCache, start, trials }: Options) {
  const run = Effect.fnUntraced(function*(library: Library) {
    return yield* Scenarios.starts(yield* start(library, "direct"), trials, compileCache)
  }, Effect.scoped)
  return rowsOf("A new process", { gossip: yield* run("gossip"), memberlist: yield* run("memberlist") }, [
    { key: "join", title: "time until all know it", unit: "s" },
    { key: "joinWithCache", title: "the same with the compile cache", unit: "s" },
    { key: "startCpu", title: "its CPU time until then", unit: "s" },
    { key: "startCpuWithCache", title: "the same with the compile cache", unit: "s" }
  ])
})

const idle = Effect.fnUntraced(function*(options: Options) {
  const samples = yield* runInBoth(options, (cluster) => Scenarios.idle(cluster, options))
  return rowsOf("An idle process", samples, [
    { key: "idleCpu", title: "CPU time", unit: "ms/s" },
    { key: "idleMemory", title: "resident memory", unit: "MB" },
    { key: "idleBytes", title: "sent bytes", unit: "B/s" }
  ])
}, Effect.scoped)

export const parts = { direct, gossip, failures, starts, idle }
