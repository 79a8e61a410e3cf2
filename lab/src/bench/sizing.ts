/** `pnpm bench sizing`: the memory, bytes, messages and start-up time of a node. */
import { Gossip } from "@effect-gossip/core"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Metric from "effect/Metric"
import * as References from "effect/References"
import * as Schedule from "effect/Schedule"
import type * as Scope from "effect/Scope"
import * as Builds from "../shared/builds.ts"
import * as broadcast from "./broadcast.ts"
import * as Startup from "./costs/startup.ts"
import { cluster, Entries, type Node, start } from "./workloads.ts"

const heapUsed = (): number => {
  globalThis.gc!()
  return process.memoryUsage().heapUsed
}

/** Writes keys of 10 bytes with values of 100 bytes. */
const fill = Effect.fnUntraced(function*(node: Node, keys: number) {
  const entries = Context.get(node, Entries)
  for (let index = 0; index < keys; index++) {
    const value = new Uint8Array(100)
    new DataView(value.buffer).setUint32(0, index)
    yield* entries.set(`key${String(index).padStart(7, "0")}`, value)
  }
})

/** Returns the sum of a counter over all series with these attributes. */
const counted = (metric: Metric.Counter<number>, attributes: { readonly [name: string]: string }) =>
  Effect.map(Metric.snapshot, (snapshot) => {
    let total = 0
    for (const series of snapshot) {
      const isWanted = Object.entries(attributes).every(([name, value]) => series.attributes?.[name] === value)
      if (series.type === "Counter" && series.id === metric.id && isWanted) total += Number(series.state.count)
    }
    return total
  })

const newReplica = Effect.gen(function*() {
  const keys = 20_000
  const { nodes, scope, seeds } = yield* cluster(3)
  yield* fill(nodes[0]!, keys)
  const sizes = (all: ReadonlyArray<Node>) => Effect.forEach(all, (node) => Context.get(node, Entries).size)
  const holdAll = (all: ReadonlyArray<Node>) =>
    Effect.repeat(sizes(all), {
      until: (counts) => counts.every((count) => count === keys),
      schedule: Schedule.spaced("100 millis")
    })
  yield* holdAll(nodes)
  yield* Effect.sleep("5 seconds")
  const joined = yield* start(scope, "new", seeds)
  yield* holdAll([joined])
  yield* Effect.sleep("5 seconds")
  const incoming = { node: "new", direction: "in" }
  const datagrams = yield* counted(Gossip.Metrics.datagramBytes, incoming)
  const streams = yield* counted(Gossip.Metrics.connectionBytes, incoming)
  return (datagrams + streams) / keys
})

const heap = Effect.gen(function*() {
  const keys = 100_000
  const { nodes: [node] } = yield* cluster(1)
  const before = heapUsed()
  yield* fill(node!, keys)
  // wait until the nodes have forgotten the rumors of these writes, which takes a minute
  yield* Effect.sleep("70 seconds")
  return (heapUsed() - before) / keys
})

const spread = (nodes: number) =>
  Effect.orDie(
    broadcast.measure({ nodes, publishes: 30, size: 100, strategy: "direct-mail-with-repair", pause: "50 millis" })
  )

const messagesAt = (nodes: number) =>
  Effect.map(spread(nodes), ({ controlMessagesPerNode, payloadPerNode }) => controlMessagesPerNode + payloadPerNode)

export interface Figure {
  readonly title: string
  readonly unit: string
  /** The upper bound. Times have none, because they depend on the machine. */
  readonly target?: number
  readonly measure: Effect.Effect<number, never, Scope.Scope>
}

const median = (values: ReadonlyArray<number>): number => values.toSorted((a, b) => a - b)[values.length >> 1]!

/** Returns the median of three starts. */
const startup = (form: "modules" | "bundle", of: "cpu" | "memory") =>
  Builds.ofWorkingTree.pipe(
    Effect.flatMap((build) => Effect.replicateEffect(Startup.start(build, form), 3)),
    Effect.map((startups) => median(startups.map((each) => each[of]))),
    Effect.provide(NodeServices.layer),
    Effect.orDie
  )

export const figures = {
  startupCpu: {
    title: "start of the quickstart",
    unit: "ms",
    measure: startup("modules", "cpu")
  },
  startupCpuBundled: {
    title: "start as one bundled file",
    unit: "ms",
    measure: startup("bundle", "cpu")
  },
  startupMemory: {
    title: "memory of the quickstart",
    unit: "MB",
    target: 135,
    measure: startup("modules", "memory")
  },
  bytesPerKeyToNewReplica: {
    title: "new replica, for each key with 100 B",
    unit: "B",
    target: 200,
    measure: Effect.orDie(newReplica)
  },
  heapPerKey: {
    title: "heap for each key with 110 B",
    unit: "B",
    target: 450,
    measure: Effect.orDie(heap)
  },
  messagesAt66Nodes: {
    title: "messages with 66 nodes instead of 65",
    unit: "times",
    target: 1.2,
    measure: Effect.map(Effect.all([messagesAt(66), messagesAt(65)]), ([more, fewer]) => more / fewer)
  },
  spreadAt66Nodes: {
    title: "message to all of 66 nodes, median",
    unit: "ms",
    measure: Effect.map(spread(66), ({ t100Ms }) => t100Ms)
  }
} satisfies { readonly [name: string]: Figure }

export type Name = keyof typeof figures

export const names = Object.keys(figures) as Array<Name>

/** Measures one figure in this process. */
export const measure = (name: Name): Effect.Effect<number> => {
  const figure: Figure = figures[name]
  return figure.measure.pipe(Effect.scoped, Effect.provideService(References.MinimumLogLevel, "Error"))
}
