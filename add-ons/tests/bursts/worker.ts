/** `node worker.ts LOCAL_DIRECTORY`: a process whose handlers block it. They sleep, so that they do not load the machine. */
import { DurableEntity, GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as Lease from "@effect-gossip/lease/Lease"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Array, Clock, Effect, Layer, Schedule, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Chat, Jobs, lateId, layerNode, listeners, Plain, shardingConfig, slowPrefix, Stored } from "./application.ts"

const cell = new Int32Array(new SharedArrayBuffer(4))
const burst = { handled: 0, inThisTurn: 0, mostInOneTurn: 0 }

// A timer runs once in each turn of the event loop that takes over 1 ms.
setInterval(() => {
  burst.inThisTurn = 0
}, 1)

const block = ({ millis }: { readonly millis: number }): void => {
  if (millis === 0) return
  burst.handled++
  burst.inThisTurn++
  burst.mostInOneTurn = Math.max(burst.mostInOneTurn, burst.inThisTurn)
  Atomics.wait(cell, 0, 0, millis)
}

const work = (job: { readonly millis: number }): Effect.Effect<void> => Effect.sync(() => block(job))

const build = Entity.CurrentAddress.use(({ entityId }) => {
  if (entityId === lateId) return Effect.sleep("500 millis")
  return work({ millis: entityId.startsWith(slowPrefix) ? 25 : 0 })
})

const JobsLive = Jobs.toLayer({
  Run: work,
  CallLocally: Effect.fnUntraced(function*({ count, millis }) {
    const call = (yield* Plain.client)("0").RunAtOnce({ millis })
    yield* Effect.orDie(Effect.replicateEffect(call, count, { concurrency: "unbounded" }))
  }),
  TakeLocks: ({ count, millis }) => {
    const locks = Array.makeBy(count, (index) => Lease.withLease(`lock-${index}`, work({ millis })))
    return Effect.orDie(Effect.all(locks, { concurrency: "unbounded", discard: true }))
  },
  ScheduleJobs: Effect.fnUntraced(function*({ count, millis }) {
    const at = new Date((yield* Clock.currentTimeMillis) + 3000)
    const schedule = `${at.getUTCSeconds()} ${at.getUTCMinutes()} * * * *`
    const jobs = Array.makeBy(count, (index) => Lease.cron(`job-${index}`, schedule, work({ millis })))
    yield* Effect.forkDetach(Effect.all(jobs, { concurrency: "unbounded" }), { startImmediately: true })
  }),
  AwaitBurst: Effect.fnUntraced(function*({ count }) {
    yield* Effect.repeat(Effect.void, { until: () => burst.handled >= count, schedule: Schedule.spaced(20) })
    const { mostInOneTurn } = burst
    Object.assign(burst, { handled: 0, mostInOneTurn: 0 })
    return mostInOneTurn
  })
})

const Servers = Layer.mergeAll(MemberRpc.layerServer(Jobs), MemberRpc.layerPool("jobs", Jobs, { concurrency: 100 }))

const Listeners = Layer.effectDiscard(Chat.use((chat) => {
  const listen = (channel: string) => chat.channel(channel).listen(({ payload }) => work(payload))
  return Effect.andThen(listen("one"), Effect.replicateEffect(listen("many"), listeners))
}))

const job = { payload: Schema.Struct({ millis: Schema.Int }) }

const StoredLive = DurableEntity.make(Stored, { state: Schema.Int, initial: 0, timer: job, task: job }).toLayer(
  (state) => Effect.as(build, {
    RunAtOnce: ({ payload }) => Effect.succeed(block(payload)),
    Run: ({ payload }) => Effect.asVoid(Effect.andThen(work(payload), state.update((count) => count + 1))),
    SetTimer: ({ payload: { at, millis } }) =>
      Effect.flatMap(Clock.currentTimeMillis, (now) => state.setTimer({ millis }, { after: Math.max(1, at - now) })),
    AddTasks: ({ payload: { count, millis } }) =>
      Effect.replicateEffect(state.addTask({ millis }), count, { discard: true }),
    onTimer: ({ payload }) => work(payload)
  }),
  { onTask: ({ payload }) => work(payload) }
)

const PlainLive = Plain.toLayer(
  Effect.as(
    build,
    Plain.of({
      Run: ({ payload }) => work(payload),
      RunAtOnce: ({ payload }) => Effect.succeed(block(payload))
    })
  ),
  { concurrency: "unbounded" }
)

const Node = layerNode(process.argv[2]!)

// The layers of the entities do not get the node, and must take its breaks all the same.
const Entities = Layer.merge(PlainLive, StoredLive).pipe(
  Layer.provideMerge(Layer.provide(GossipCluster.layer({ storage: "leases", shardingConfig }), Node))
)

const App = Layer.provide(Layer.merge(Servers, Listeners), [Layer.provide(JobsLive, Lease.layer()), Chat.layer]).pipe(
  Gossip.provideNode(Node)
)

NodeRuntime.runMain(Layer.launch(Layer.provideMerge(App, Entities)))
