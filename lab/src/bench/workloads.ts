/**
 * The workloads of `pnpm bench costs`. Each workload returns a CPU time.
 *
 * The command also runs this file on the packages of another commit, so it may import only public modules.
 */
import { Gossip, Membership, ReplicatedMap, Swim, Topic } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as References from "effect/References"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"

class Messages extends Topic.Service<Messages>()("bench/Messages", { payload: Schema.Uint8Array }) {}

export class Entries extends ReplicatedMap.Service<Entries>()("bench/Entries", {
  key: Schema.String,
  value: Schema.Uint8Array
}) {}

export type Node = Context.Context<Messages | Entries | Membership.Membership>

/** Starts a node with a topic and a map on a free loopback port. `GOSSIP_KEYS` makes it a sealed node. */
export const start = (scope: Scope.Scope, name: string, seeds?: ReadonlyArray<string>) =>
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
export const cluster = Effect.fnUntraced(function*(size: number) {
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

export const figures = {
  idleCpuPerNode: { title: "idle node, of 64", unit: "ms/s", measure: idle },
  cpuPerDeliveredMessage: { title: "delivered message of 100 B, 16 nodes", unit: "µs", measure: delivering },
  cpuPerJoiningNode: { title: "node that joins, 64 at once", unit: "ms", measure: joining }
}

export type Name = keyof typeof figures

export const names = Object.keys(figures) as Array<Name>

// as a program, this file measures one workload and prints the result
if (import.meta.main) {
  const measure: Effect.Effect<number, Error, Scope.Scope> = figures[process.argv[2] as Name].measure
  console.log(
    await measure.pipe(Effect.scoped, Effect.provideService(References.MinimumLogLevel, "Error"), Effect.runPromise)
  )
}
