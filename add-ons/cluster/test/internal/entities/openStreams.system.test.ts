import { Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Fiber, Latch, Layer, Option, Queue, Schedule, Schema, Stream } from "effect"
import { ClusterError, ClusterSchema, Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import * as EntityStore from "../../../src/EntityStore.ts"
import { cluster, ids, nodeName, type Sim, situations, start } from "./moves.ts"

const stream = <const Tag extends string>(tag: Tag) => Rpc.make(tag, { success: Schema.String, stream: true })

const Room = Entity.make("Room", [
  Rpc.make("Host", { success: Schema.String }),
  stream("Forked"),
  stream("Queue"),
  stream("Endless"),
  stream("Short"),
  stream("Wrapped"),
  stream("Annotated").annotate(ClusterSchema.Uninterruptible, true),
  stream("Persisted").annotate(ClusterSchema.Persisted, true),
  stream("Both").annotate(ClusterSchema.Persisted, true).annotate(ClusterSchema.Uninterruptible, true)
])

/** Emits the name of its node, and stays open. */
const open = Stream.concat(Stream.fromEffect(nodeName), Stream.never)

const Rooms = Room.toLayer({
  Host: () => nodeName,
  Forked: () => Rpc.fork(open),
  Queue: () => Rpc.fork(Stream.toQueue(open, { capacity: 1 })),
  Endless: () => Rpc.fork(Stream.fromEffectRepeat(nodeName)),
  Short: () => Stream.concat(Stream.fromEffect(nodeName), Stream.fromEffect(Effect.delay(nodeName, "300 millis"))),
  Wrapped: () => Rpc.wrap({ fork: true, uninterruptible: true })(open),
  Annotated: () => Rpc.fork(open),
  Persisted: () => Rpc.fork(open),
  Both: () => Rpc.fork(open)
})

/** Its stream keeps all other calls of the entity waiting. */
const Desk = Entity.make("Desk", [stream("Follow")])
const Mailbox = Entity.make("Mailbox", [stream("Follow")])

const Till = Entity.make("Till", [stream("Pay"), Rpc.make("Paid", { success: Schema.Boolean })])
const Tills = Till.toLayer(Effect.sync(() => {
  let isPaid = false
  const pay = Effect.delay(Effect.sync(() => isPaid = true), "1 second")
  return Till.of({
    Pay: () => Rpc.uninterruptible(Stream.fromEffect(Effect.as(pay, "paid"))),
    Paid: () => Effect.sync(() => isPaid)
  })
}))

const Ledger = Entity.make("Ledger", [stream("Follow")])
const Ledgers = DurableEntity.make(Ledger, { state: Schema.Int, initial: 0 })
  .toLayer((state) => ({ Follow: () => Stream.mapEffect(state.changes, () => nodeName) }))
  .pipe(Layer.provide(Simulation.shared(EntityStore.layerMemory)), Layer.orDie)

const Entities = Layer.mergeAll(
  Ledgers,
  Rooms,
  Tills,
  Desk.toLayer({ Follow: () => open }),
  Mailbox.toLayerQueue(Effect.map(nodeName, (name) => (requests, replier) =>
    Queue.take(requests).pipe(
      Effect.flatMap((request) => replier.succeed(request, Stream.concat(Stream.make(name), Stream.never))),
      Effect.forever
    )))
)

type Follow = (id: string) => Stream.Stream<string, Error, Sharding.Sharding>

const room = (id: string) => Effect.map(Room.client, (room) => room(id))
const of = (tag: "Forked" | "Queue" | "Endless" | "Wrapped" | "Annotated" | "Persisted" | "Both"): Follow => (id) =>
  Stream.unwrap(Effect.map(room(id), (room) => room[tag]()))

const inMemory: Record<string, Follow> = {
  forked: of("Forked"),
  queue: of("Queue"),
  wrapped: of("Wrapped"),
  annotated: of("Annotated"),
  slow: (id) =>
    Stream.unwrap(Effect.map(room(id), (room) => room.Endless(undefined, { streamBufferSize: 1 }))).pipe(
      Stream.schedule(Schedule.spaced("300 millis"))
    ),
  asQueue: (id) =>
    Stream.unwrap(
      Effect.flatMap(room(id), (room) => Effect.map(room.Forked(undefined, { asQueue: true }), Stream.fromQueue))
    ),
  durable: (id) => Stream.unwrap(Effect.map(Ledger.client, (ledger) => ledger(id).Follow())),
  unforked: (id) => Stream.unwrap(Effect.map(Desk.client, (desk) => desk(id).Follow())),
  toLayerQueue: (id) => Stream.unwrap(Effect.map(Mailbox.client, (mailbox) => mailbox(id).Follow()))
}

const hosts = Effect.forEach(ids, (id) => Effect.flatMap(room(id), (room) => room.Host()), { concurrency: 4 })

/** Checks that the entities answer from their next owners within 2.5 s, and that each stream follows its entity. */
const check = Effect.fnUntraced(function*(
  sim: Sim,
  { caller, move }: typeof situations[keyof typeof situations],
  streams: Record<string, Follow>
) {
  yield* start(sim, caller)
  const sources: Record<string, Array<string>> = {}
  for (const [kind, follow] of Object.entries(streams)) {
    const seen = sources[kind] = new Array<string>()
    const run = (id: string, index: number) =>
      Stream.runForEach(follow(id), (name) => Effect.sync(() => seen[index] = name))
    yield* sim.on(caller, Effect.forEach(ids, (id, index) => Effect.forkScoped(run(id, index))))
  }
  yield* sim.advance("500 millis")
  yield* Effect.forkChild(move(sim))
  yield* sim.advance("1 second")
  const owners = yield* sim.on(caller, Effect.timeout(hosts, "1500 millis"))
  assert.include(owners, "n1")
  yield* sim.advance("1500 millis")
  for (const [kind, seen] of Object.entries(sources)) assert.deepStrictEqual(seen, owners, kind)
})

for (const [name, situation] of Object.entries(situations)) {
  for (const storage of ["leases", "byo"] as const) {
    it.simulation(
      `streams start again at the next owner when ${name}, with the storage ${storage}`,
      cluster(Entities, storage),
      (sim) => check(sim, situation, inMemory)
    )
  }

  it.simulation(
    `persisted streams go on at the next owner when ${name}`,
    cluster(Entities, "messages"),
    (sim) => check(sim, situation, { persisted: of("Persisted"), uninterruptible: of("Both") })
  )
}

it.simulation("a short stream finishes while its runner stops", cluster(Entities), (sim) =>
  Effect.gen(function*() {
    yield* start(sim, "client")
    const collect = Effect.flatMap(room("a"), (room) => Stream.runCollect(room.Short()))
    const names = yield* Effect.forkChild(sim.on("client", collect))
    yield* sim.advance("100 millis")
    yield* situations["the runner stops"].move(sim)
    assert.deepStrictEqual(yield* Fiber.join(names), ["n0", "n0"])
  }))

it.simulation(
  "a consumer that takes no element delays no stop, and goes on later",
  cluster(Entities),
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim, "client")
      const isReading = Latch.makeUnsafe()
      const read = of("Endless")("a").pipe(
        Stream.tap(() => isReading.await),
        Stream.filter((name) => name === "n1"),
        Stream.runHead
      )
      yield* sim.on("n0", Effect.forkDetach(read))
      const remote = yield* Effect.forkChild(sim.on("client", read))
      yield* sim.advance("500 millis")
      yield* Effect.timeout(situations["the runner stops"].move(sim), "1500 millis")
      yield* sim.advance("5 seconds")
      yield* isReading.open
      assert.deepStrictEqual(yield* Effect.timeout(Fiber.join(remote), "2 seconds"), Option.some("n1"))
    })
)

it.simulation(
  "a stream fails with an error if its caller is on the runner that stops",
  cluster(Entities),
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim, "n0")
      const caller = yield* sim.on("n0", Effect.forkDetach(Effect.flip(Stream.runDrain(of("Forked")("a")))))
      yield* sim.advance("100 millis")
      yield* Effect.timeout(sim.stop("n0"), "1500 millis")
      assert.instanceOf(yield* caller.pollUnsafe()!, ClusterError.EntityNotAssignedToRunner)
    })
)

it.simulation(
  "a caller does not interrupt the work of an uninterruptible stream",
  cluster(Entities),
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim, "n0")
      const till = (yield* sim.on("n0", Till.client))("a")
      yield* sim.on("n0", Effect.timeoutOption(Stream.runDrain(till.Pay()), "100 millis"))
      assert.isTrue(yield* sim.on("n0", till.Paid()))
    })
)

/** The runner `n0` and a client, both with these options. */
const configured = (entities: Layer.Layer<never, never, Sharding.Sharding | Simulation.Services>, config: object) => ({
  ...cluster(entities),
  layer: ({ name }: { readonly name: string }) =>
    ClusterTest.layer(entities, {
      shardingConfig: { shardsPerGroup: 4, ...config, ...name === "client" && { assignedShardGroups: [] } }
    })
})

const followDesk = Effect.forkScoped(Stream.runDrain(inMemory["unforked"]!("a")))

it.simulation(
  "a stream delays no stop without preemptiveShutdown",
  configured(Desk.toLayer({ Follow: () => open }), { preemptiveShutdown: false }),
  (sim) =>
    Effect.gen(function*() {
      yield* start(sim, "client")
      yield* sim.on("client", followDesk)
      yield* sim.advance("100 millis")
      yield* Effect.timeout(sim.stop("n0"), "1500 millis")
    })
)

let starts = 0

/** The shutdown begins with the layer of the tills. The desks stay for 2 s more. */
const SlowStop = Tills.pipe(
  Layer.provide(Layer.effectDiscard(Effect.addFinalizer(() => Effect.sleep("2 seconds")))),
  Layer.provide(Desk.toLayer({
    Follow: () => {
      starts++
      return open
    }
  }))
)

it.simulation(
  "a runner that stops does not take a stream again that it has ended",
  configured(SlowStop, { refreshAssignmentsInterval: "3 seconds" }),
  (sim) =>
    Effect.gen(function*() {
      starts = 0
      yield* start(sim, "client")
      yield* sim.on("client", Effect.andThen(followDesk, Effect.sleep("5 seconds")))
      yield* sim.stop("n0")
      assert.strictEqual(starts, 1)
    })
)
