/**
 * The workloads of `pnpm bench costs`. This program runs the workload that its argument names, and prints its figure.
 * `sharedProcess.ts` has the titles and the units.
 *
 * The command also runs this file on the packages of another commit, so it may import only public modules.
 */
import { Gossip, Membership, ReplicatedMap, SealedTransport, Swim, Topic, Transport } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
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
import { cpuMillis, liveHeapBytes } from "../../shared/usage.ts"

class Messages extends Topic.Service<Messages>()("bench/Messages", { payload: Schema.Uint8Array }) {}

class Entries extends ReplicatedMap.Service<Entries>()("bench/Entries", {
  key: Schema.String,
  value: Schema.Uint8Array
}) {}

type Node = Context.Context<Messages | Entries | Membership.Membership>

/** Starts a node with a topic and a map on a free loopback port. `GOSSIP_KEYS` makes it a sealed node. */
const start = (scope: Scope.Scope, name: string, seeds?: ReadonlyArray<string>) =>
  Layer.mergeAll(Messages.layer, Entries.layer).pipe(
    Layer.provideMerge(Gossip.layerFromEnv({ name, seeds })),
    Layer.provide(Swim.layer()),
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
const cluster = Effect.fnUntraced(function*(size: number) {
  const scope = yield* clusterScope
  const first = yield* start(scope, "n0", [])
  const { address } = yield* Context.get(first, Membership.Membership).self
  const others = yield* Effect.forEach(
    Array.from({ length: size - 1 }, (_, index) => `n${index + 1}`),
    (name) => start(scope, name, [address]),
    { concurrency: "unbounded" }
  )
  const nodes: ReadonlyArray<Node> = [first, ...others]
  yield* complete(nodes)
  return { scope, nodes, seeds: [address] }
})

/** Returns the CPU time that this process needs for an effect, in milliseconds. */
const cpuOf = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function*() {
    const before = cpuMillis()
    yield* effect
    return cpuMillis() - before
  })

const idle = Effect.gen(function*() {
  const { nodes } = yield* cluster(64)
  yield* Effect.sleep("5 seconds")
  const seconds = 8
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
  yield* Effect.sleep("3 seconds")
  const before = delivered
  const cpu = yield* cpuOf(Effect.sleep("4 seconds"))
  return 1000 * cpu / (delivered - before)
})

/**
 * The first cluster only warms up the process and is not measured, because process startup is measured separately.
 */
const joining = Effect.gen(function*() {
  const nodes = 64
  yield* Effect.scoped(cluster(nodes))
  return (yield* cpuOf(cluster(nodes))) / nodes
})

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
  const connections = yield* counted(Gossip.Metrics.connectionBytes, incoming)
  return (datagrams + connections) / keys
})

const heap = Effect.gen(function*() {
  const keys = 100_000
  const { nodes: [node] } = yield* cluster(1)
  const before = liveHeapBytes()
  yield* fill(node!, keys)
  // wait until the nodes have forgotten the rumors of these writes, which takes a minute
  yield* Effect.sleep("70 seconds")
  return (liveHeapBytes() - before) / keys
})

/** Seals and opens datagrams of 100 bytes, without a network. Returns the overhead per datagram in µs and bytes. */
const perDatagram = Effect.gen(function*() {
  const udp = yield* Transport.Transport
  let receive: Transport.DatagramReceiver | undefined
  let size = 0
  const transport = yield* Effect.provideService(
    SealedTransport.make({ keys: yield* SealedTransport.generateKey }),
    Transport.Transport,
    {
      ...udp,
      listen: (receiver) => Effect.sync(() => {
        receive = receiver
      }),
      send: (to, datagram) => {
        size = datagram.length
        receive?.(to, datagram)
        return undefined
      }
    }
  )
  let opened = 0
  yield* transport.listen(() => opened++)
  const datagram = new Uint8Array(100)
  const send = Effect.sync(() => {
    opened = 0
    for (let count = 0; count < 30_000; count++) transport.send(udp.address, datagram)
  })
  yield* send
  const millis = yield* cpuOf(send)
  return { micros: 1000 * millis / opened, bytes: size - datagram.length }
}).pipe(Effect.scoped, Effect.provide(UdpTransport.layer({ host: "127.0.0.1", port: 0 })))

const workloads = {
  idleCpuPerNode: idle,
  cpuPerDeliveredMessage: delivering,
  cpuPerJoiningNode: joining,
  heapPerKey: heap,
  bytesPerKeyToNewReplica: newReplica,
  bytesPerDatagram: Effect.map(perDatagram, ({ bytes }) => bytes),
  cpuPerDatagram: Effect.map(perDatagram, ({ micros }) => micros)
}

export type Workload = keyof typeof workloads

const workload: Effect.Effect<number, Error, Scope.Scope> = workloads[process.argv[2] as Workload]
console.log(
  await workload.pipe(Effect.scoped, Effect.provideService(References.MinimumLogLevel, "Error"), Effect.runPromise)
)
