/** The operations with Effect that need more than a node: writes that reach two peers, and durable entities in SQLite. */
import { DurableEntity, GossipCluster } from "@effect-gossip/cluster"
import { Gossip, Membership, ReplicatedMap } from "@effect-gossip/core"
import { Lease } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import { Array, Effect, Layer, Option, Queue, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as Inputs from "./inputs.ts"
import { hotKey, keyAt, type Operations, repeatEffect as repeat, type Scale } from "./inputs.ts"
import { Route } from "./withEffect.ts"

class Routes extends ReplicatedMap.Service<Routes>()("Routes", { key: Schema.String, value: Route }) {}

const timeout = "30 seconds"

/** The peers run in this process, so a row includes their work. */
const mapWithPeers = Effect.fnUntraced(function*(scale: Scale, cluster: string) {
  const Node = Layer.merge(Routes.layer, Lease.layer()).pipe(Gossip.provideNode(LeaseNode.layer({ cluster })))
  const nodes = yield* Effect.replicateEffect(Layer.build(Layer.fresh(Node)), 3)
  const routes = yield* Effect.provideContext(Routes, nodes[0]!)
  yield* Effect.provideContext(Membership.Membership.use((membership) => membership.awaitMembers(3)), nodes[0]!)
  const setAll = (entries: ReadonlyArray<readonly [string, Inputs.Route]>) =>
    Effect.flatMap(routes.setAll(entries), (version) => routes.awaitStable(Option.getOrThrow(version), { timeout }))
  yield* setAll(Array.makeBy(Inputs.entriesAt(scale), (index) => [keyAt(index), Inputs.smallRoute]))
  const batch = Array.makeBy(Inputs.batchAt(scale), (index) => [keyAt(index), Inputs.smallRoute] as const)
  const copyRoute = Routes.use((map) =>
    Effect.flatMap(map.get(hotKey(0)), (route) => map.set(hotKey(0), Option.getOrThrow(route)))
  )
  return {
    "stable set with two peers": repeat((index) => setAll([[hotKey(index), Inputs.smallRoute]])),
    "stable setAll with two peers": repeat(() => setAll(batch)),
    "lock that protects a map at three nodes": repeat((index) =>
      Effect.provideContext(Lease.withLease("routes", copyRoute), nodes[index % nodes.length]!)
    )
  } satisfies Operations
})

const Box = Entity.make("Box", [
  Rpc.make("Put", { payload: { route: Route } }),
  Rpc.make("Start", { payload: { kind: Schema.Literals(["timer", "task"]), count: Schema.Int, after: Schema.Int } })
])

const Boxes = DurableEntity.make(Box, {
  state: Schema.NullOr(Route),
  initial: null,
  timer: { payload: Schema.Null },
  task: { payload: Schema.Null }
})

const entities = Effect.fnUntraced(function*(scale: Scale, cluster: string) {
  const ended = yield* Queue.unbounded<void>()
  const end = Queue.offer(ended, undefined)
  const App = Boxes.toLayer((state) => ({
    Put: ({ payload }) => Effect.asVoid(state.update(() => payload.route)),
    Start: ({ payload: { after, count, kind } }) =>
      Effect.replicateEffect(kind === "task" ? state.addTask(null) : state.setTimer(null, { after }), count, {
        discard: true
      }),
    onTimer: () => end
  }), { onTask: ({ finish }) => Effect.succeed(finish(() => end)) })
  const context = yield* App.pipe(
    Layer.provideMerge(GossipCluster.layer({ storage: "leases" })),
    Gossip.provideNode(LeaseNode.layer({ cluster })),
    Layer.build
  )
  const box = yield* Effect.provideContext(Box.client, context)
  const route = Inputs.routeAt(scale)
  const count = Inputs.batchAt(scale)
  const runAll = (id: string, kind: "timer" | "task", count: number) =>
    Effect.andThen(box(id).Start({ kind, count, after: 0 }), Effect.replicateEffect(Queue.take(ended), count))
  const inManyEntities = (kind: "timer" | "task") =>
    Effect.forEach(Array.makeBy(count, keyAt), (id) => runAll(id, kind, 1), { concurrency: "unbounded" })
  yield* box("waiting").Start({ kind: "timer", count, after: 3_600_000 })
  return {
    "call of an entity": repeat((index) => box(hotKey(index)).Put({ route: { ...route, host: `${index}` } })),
    "call of an entity with waiting timers": repeat(() => box("waiting").Put({ route: { ...Inputs.smallRoute } })),
    "timers of one entity": repeat(() => runAll("timers", "timer", count)),
    "tasks of one entity": repeat(() => runAll("tasks", "task", count)),
    "timers of many entities": repeat(() => inManyEntities("timer")),
    "tasks of many entities": repeat(() => inManyEntities("task"))
  } satisfies Operations
})

export const withPeers = Effect.fnUntraced(function*(scale: Scale, cluster: string) {
  return { ...yield* mapWithPeers(scale, `${cluster}-peers`), ...yield* entities(scale, `${cluster}-entities`) }
})
