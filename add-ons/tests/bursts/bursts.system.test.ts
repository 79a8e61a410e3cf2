/**
 * Sends bursts to a real process. The tests count the handlers in one turn of its event loop, and not the time of a stall,
 * because a busy machine can only lower that count.
 */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip } from "@effect-gossip/core"
import * as MemberRpc from "@effect-gossip/core/MemberRpc"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, layer } from "@effect/vitest"
import { Array, Clock, Context, Effect, FileSystem, Layer, Logger, Schedule } from "effect"
import * as Processes from "../../../tests/support/processes.ts"
import { Chat, Jobs, lateId, layerNode, listeners, Plain, shardingConfig, slowPrefix, Stored } from "./application.ts"

const count = listeners
const job = { millis: 25 }

const each = <E, R>(call: (id: string) => Effect.Effect<unknown, E, R>, times: number = count) =>
  Effect.forEach(Array.makeBy(times, String), call, { concurrency: "unbounded", discard: true })

class Worker extends Context.Service<Worker>()("add-ons/tests/bursts/bursts.system.test/Worker", {
  make: Effect.gen(function*() {
    const pool = yield* MemberRpc.pool("jobs", Jobs)
    const members = yield* Effect.repeat(pool.members, {
      until: Array.isReadonlyArrayNonEmpty,
      schedule: Schedule.spaced(50)
    })
    const server = (yield* MemberRpc.client(Jobs)).to(members[0]!.id)
    const [plain, stored] = [yield* Plain.client, yield* Stored.client]
    const nothing = { millis: 0 }
    yield* each((id) => Effect.all([pool.toAny().Run(nothing), plain(id).Run(nothing), stored(id).Run(nothing)]))
    return { server, pool: pool.toAny(), plain, stored, chat: yield* Chat }
  })
}) {}

const Caller = Layer.unwrap(Effect.gen(function*() {
  const directory = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
  yield* Processes.start(`${import.meta.dirname}/worker.ts`, [directory])
  return Layer.effect(Worker, Worker.make).pipe(
    Layer.provide([Chat.layer, GossipCluster.layer({ storage: "leases", clientOnly: true, shardingConfig })]),
    Gossip.provideNode(layerNode(directory))
  )
})).pipe(Layer.provide([NodeServices.layer, Logger.layer([])]))

const bursts = Object.entries<(worker: Worker["Service"]) => Effect.Effect<unknown, { readonly _tag: string }>>({
  "calls to a server": ({ server }) => each(() => server.Run(job)),
  "calls to a pool with a limit": ({ pool }) => each(() => pool.Run(job)),
  "messages to a listener": ({ chat }) => each(() => chat.channel("one").publish(job)),
  "listeners of a message": ({ chat }) => chat.channel("many").publish(job),
  "calls to entities": ({ plain }) => each((id) => plain(id).Run(job)),
  "calls to durable entities": ({ stored }) => each((id) => stored(id).Run(job)),
  "local calls to an entity": ({ server }) => server.CallLocally({ ...job, count }),
  "calls that wait for an entity": ({ plain }) => each(() => plain(lateId).Run(job)),
  "builds of entities": ({ plain }) => each((id) => plain(slowPrefix + id).Run({ millis: 0 })),
  "builds of durable entities": ({ stored }) => each((id) => stored(slowPrefix + id).Run({ millis: 0 })),
  "calls that wait for a load": ({ stored }) => each(() => stored(lateId).RunAtOnce(job)),
  timers: ({ stored }) =>
    Effect.flatMap(Clock.currentTimeMillis, (now) => each((id) => stored(id).SetTimer({ ...job, at: now + 1000 }))),
  tasks: ({ stored }) => stored("0").AddTasks({ ...job, count }),
  locks: ({ server }) => server.TakeLocks({ ...job, count }),
  "scheduled jobs": ({ server }) => server.ScheduleJobs({ ...job, count })
})

layer(Caller, { excludeTestServices: true, timeout: "2 minutes" })("a process", (it) => {
  it.effect.each(bursts)("takes breaks between %s", ([, send]) =>
    Effect.gen(function*() {
      const worker = yield* Worker
      yield* send(worker)
      // A budget has room for five of these handlers. One turn can contain the end of one budget, and all of the next.
      assert.isAtMost(yield* worker.server.AwaitBurst({ count }), 10)
    }), 60_000)

  it.effect(
    "answers all calls of a burst that outlasts the timeouts of its members and of the connection",
    () =>
      Effect.gen(function*() {
        const { server } = yield* Worker
        yield* each(() => server.Run({ millis: 100 }), 150)
        assert.isAtMost(yield* server.AwaitBurst({ count: 150 }), 4)
      }),
    120_000
  )
})
