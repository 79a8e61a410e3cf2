/**
 * The costs of a node: CPU time, memory, bytes and messages, each with a target.
 *
 * Each figure is measured in its own process. The targets for CPU time apply to a reference machine. On another
 * machine, the targets are multiplied by a factor: the CPU time of a UDP echo on that machine, divided by
 * {@link referenceEcho}.
 */
import { Gossip, GossipMetrics, Identity, Membership, ReplicatedMap, Swim, Topic } from "@effect-gossip/core"
import { NodeSignatures, UdpTransport } from "@effect-gossip/transport-udp"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Metric from "effect/Metric"
import * as References from "effect/References"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { createSocket } from "node:dgram"
import * as broadcast from "./broadcast.ts"
import { start as startProgram } from "./startup.ts"

/** CPU time of a UDP echo over loopback on the reference machine, in microseconds. */
export const referenceEcho = 17

// -----------------------------------------------------------------------------
// nodes
// -----------------------------------------------------------------------------

class Messages extends Topic.Service<Messages>()("bench/Messages", { payload: Schema.Uint8Array }) {}

class Entries extends ReplicatedMap.Service<Entries>()("bench/Entries", {
  key: Schema.String,
  value: Schema.Uint8Array
}) {}

type Node = Context.Context<Messages | Entries | Membership.Membership>

/** Starts a node with a topic and a map on a free loopback port. `GOSSIP_KEYS` makes it a sealed node. */
const start = (scope: Scope.Scope, name: string, seeds?: ReadonlyArray<string>, isSigned = false) =>
  Layer.mergeAll(Messages.layer, Entries.layer).pipe(
    Layer.provideMerge(Gossip.layerFromEnv({ name, seeds })),
    Layer.provide(Swim.layer()),
    Layer.provide(isSigned ? Layer.provide(Identity.layer(), Layer.fresh(NodeSignatures.layer)) : Layer.empty),
    Layer.provide(UdpTransport.layer({ host: "127.0.0.1", port: 0 })),
    (layer) => Effect.flatMap(Scope.fork(scope, "sequential"), (scope) => Layer.buildWithScope(layer, scope))
  )

/** A scope for the nodes of a cluster. When it closes, all nodes leave at the same time. */
const clusterScope = Effect.acquireRelease(Scope.make("parallel"), (scope) => Scope.close(scope, Exit.void))

const liveMembers = (node: Node) =>
  Effect.map(
    Context.get(node, Membership.Membership).members,
    (members) => members.filter(({ status }) => status === "Alive").length
  )

/** Waits until each node knows all others. */
const complete = (nodes: ReadonlyArray<Node>) =>
  Effect.forEach(nodes, liveMembers).pipe(
    Effect.repeat({
      until: (counts) => counts.every((count) => count === nodes.length),
      schedule: Schedule.spaced("50 millis")
    }),
    Effect.timeout("1 minute")
  )

/** Starts one node, and then all others at the same time. */
const cluster = Effect.fnUntraced(function*(size: number, isSigned: boolean = false) {
  const scope = yield* clusterScope
  const first = yield* start(scope, "n0", [], isSigned)
  const { address } = yield* Context.get(first, Membership.Membership).self
  const others = yield* Effect.forEach(
    Array.from({ length: size - 1 }, (_, index) => `n${index + 1}`),
    (name) => start(scope, name, [address], isSigned),
    { concurrency: "unbounded" }
  )
  const nodes: ReadonlyArray<Node> = [first, ...others]
  yield* complete(nodes)
  return { scope, nodes, seeds: [address] }
})

// -----------------------------------------------------------------------------
// measuring
// -----------------------------------------------------------------------------

const cpuMillis = (): number => {
  const { system, user } = process.cpuUsage()
  return (system + user) / 1000
}

/** Returns the CPU time that this process needs for an effect, in milliseconds. */
export const cpuOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function*() {
    const before = cpuMillis()
    yield* effect
    return cpuMillis() - before
  })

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

// -----------------------------------------------------------------------------
// figures
// -----------------------------------------------------------------------------

/**
 * Measures a UDP echo: the CPU time for sending a datagram to another socket of this process and back, in microseconds.
 */
const echo = Effect.callback<number>((resume) => {
  const rounds = 50_000
  const [client, server] = [createSocket("udp4"), createSocket("udp4")]
  const datagram = new Uint8Array(100)
  let left = rounds + 5000
  let before = 0
  server.on("message", (message, { address, port }) => server.send(message, port, address))
  const send = () => client.send(datagram, server.address().port, "127.0.0.1")
  client.on("message", () => {
    if (--left === rounds) before = cpuMillis()
    if (left > 0) return send()
    const cpu = cpuMillis() - before
    client.close()
    server.close()
    resume(Effect.succeed(1000 * cpu / rounds))
  })
  server.bind(0, "127.0.0.1", send)
})

const idle = Effect.gen(function*() {
  const { nodes } = yield* cluster(64)
  yield* Effect.sleep("5 seconds")
  const seconds = 20
  return (yield* cpuOf(Effect.sleep(1000 * seconds))) / seconds / nodes.length
})

const delivering = Effect.gen(function*() {
  const { nodes } = yield* cluster(16)
  let delivered = 0
  for (const node of nodes) {
    yield* Context.get(node, Messages).messages.pipe(
      Stream.runForEach(() => Effect.sync(() => delivered++)),
      Effect.forkScoped({ startImmediately: true })
    )
  }
  let published = 0
  const publish = Effect.suspend(() =>
    Context.get(nodes[published++ % nodes.length]!, Messages).publish(new Uint8Array(100))
  )
  yield* Effect.forkScoped(Effect.repeat(publish, Schedule.fixed("10 millis")))
  yield* Effect.sleep("5 seconds")
  const before = delivered
  const cpu = yield* cpuOf(Effect.sleep("20 seconds"))
  return 1000 * cpu / (delivered - before)
})

/**
 * The first cluster only warms up the process and is not measured, because process startup is measured separately.
 */
const joining = Effect.fnUntraced(function*(isSigned: boolean) {
  const nodes = 64
  yield* Effect.scoped(cluster(nodes, isSigned))
  return (yield* cpuOf(cluster(nodes, isSigned))) / nodes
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
  const datagrams = yield* counted(GossipMetrics.datagramBytes, incoming)
  const streams = yield* counted(GossipMetrics.exchangeBytes, incoming)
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
    broadcast.measure({ nodes, publishes: 30, size: 100, strategy: "push-then-pull", pause: "50 millis" })
  )

const messagesAt = (nodes: number) =>
  Effect.map(spread(nodes), ({ controlMessagesPerNode, payloadPerNode }) => controlMessagesPerNode + payloadPerNode)

interface Figure {
  readonly title: string
  readonly unit: string
  readonly target: number
  /** Whether the figure is a CPU time, so that its target depends on the machine. */
  readonly isCpu: boolean
  readonly measure: Effect.Effect<number, never, Scope.Scope>
}

const median = (values: ReadonlyArray<number>): number => values.toSorted((a, b) => a - b)[values.length >> 1]!

/** Returns the median of three starts. */
const startup = (form: "modules" | "bundle", of: "cpu" | "memory") =>
  Effect.map(
    Effect.replicateEffect(Effect.promise(() => startProgram(form)), 3),
    (startups) => median(startups.map((each) => each[of]))
  )

export const figures = {
  echo: { title: "echo of `node:dgram`", unit: "µs", target: Infinity, isCpu: true, measure: echo },
  idleCpuPerNode: { title: "idle node, of 64", unit: "ms/s", target: 0.6, isCpu: true, measure: Effect.orDie(idle) },
  cpuPerDeliveredMessage: {
    title: "delivered message of 100 B, 16 nodes",
    unit: "µs",
    target: 180,
    isCpu: true,
    measure: Effect.orDie(delivering)
  },
  cpuPerJoiningNode: {
    title: "node that joins, 64 at once",
    unit: "ms",
    target: 8,
    isCpu: true,
    measure: Effect.orDie(joining(false))
  },
  cpuPerJoiningSignedNode: {
    title: "node that joins, with signatures",
    unit: "ms",
    target: 25,
    isCpu: true,
    measure: Effect.orDie(joining(true))
  },
  startupCpu: {
    title: "start of the quickstart",
    unit: "ms",
    target: 850,
    isCpu: true,
    measure: startup("modules", "cpu")
  },
  startupCpuBundled: {
    title: "start as one bundled file",
    unit: "ms",
    target: 300,
    isCpu: true,
    measure: startup("bundle", "cpu")
  },
  startupMemory: {
    title: "memory of the quickstart",
    unit: "MB",
    target: 135,
    isCpu: false,
    measure: startup("modules", "memory")
  },
  bytesPerKeyToNewReplica: {
    title: "new replica, for each key with 100 B",
    unit: "B",
    target: 200,
    isCpu: false,
    measure: Effect.orDie(newReplica)
  },
  heapPerKey: {
    title: "heap for each key with 110 B",
    unit: "B",
    target: 450,
    isCpu: false,
    measure: Effect.orDie(heap)
  },
  messagesAt66Nodes: {
    title: "messages with 66 nodes instead of 65",
    unit: "times",
    target: 1.2,
    isCpu: false,
    measure: Effect.map(Effect.all([messagesAt(66), messagesAt(65)]), ([more, fewer]) => more / fewer)
  },
  spreadAt66Nodes: {
    title: "message to all of 66 nodes, median",
    unit: "ms",
    target: 300,
    isCpu: true,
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

/** Returns the target of a figure for a machine that needs `echo` microseconds for the UDP echo. */
export const targetOf = (name: Name, echo: number): number => {
  const { isCpu, target }: Figure = figures[name]
  return isCpu ? target * Math.max(1, echo / referenceEcho) : target
}
