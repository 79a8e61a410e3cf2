/**
 * A process with `clientOnly` draws its machine id at random, out of 1,024. Two processes with the same machine id,
 * here called twins, give the same request id to calls that they send in the same millisecond.
 */
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Context, Effect, Fiber, Layer, Schema, Stream } from "effect"
import { ClusterSchema, Entity, Sharding, Snowflake } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import * as EntityStore from "../../../src/EntityStore.ts"
import * as GossipCluster from "../../../src/GossipCluster.ts"

/** Waits for 50 ms, adds 1, and returns the new count. */
const Add = Rpc.make("Add", { success: Schema.Int })
const Get = Rpc.make("Get", { success: Schema.Int })

const Durable = Entity.make("Durable", [Add, Get])

const Ordinary = Entity.make("Ordinary", [
  Add,
  Get,
  /** These two are like `Add`, but the runner goes on with them after their connection has closed. */
  Rpc.make("Detached", { success: Schema.Int }).annotate(ClusterSchema.Uninterruptible, "server"),
  Rpc.make("Dynamic", { success: Schema.Int }).annotate(
    ClusterSchema.Dynamic,
    Context.add(ClusterSchema.Uninterruptible, "server")
  ),
  Rpc.make("Count", { success: Schema.Int, stream: true })
])

const durables = DurableEntity.make(Durable, { state: Schema.Int, initial: 0 }).toLayer((state) => ({
  Add: () => Effect.delay(state.update((count) => count + 1), "50 millis"),
  Get: () => state.get
}))

const ordinaries = Ordinary.toLayer(Effect.sync(() => {
  let count = 0
  const add = () => Effect.delay(Effect.sync(() => ++count), "50 millis")
  return Ordinary.of({
    Add: add,
    Detached: add,
    Dynamic: add,
    Get: () => Effect.succeed(count),
    Count: () => Stream.mapEffect(Stream.make(1, 2, 3), (number) => Effect.delay(Effect.succeed(number), "10 millis"))
  })
}))

const entities = Layer.merge(Layer.provide(durables, EntityStore.layerMemory), ordinaries)

const layer = ({ name }: Simulation.SimulatedNode) => {
  const isRunner = name.startsWith("runner")
  const cluster = GossipCluster.layer({
    storage: "leases",
    clientOnly: !isRunner,
    shardingConfig: { shardsPerGroup: 1 }
  })
  // Layers are memoized, so this is the generator that Effect Cluster uses on this node.
  const withGenerator = Layer.merge(cluster, Snowflake.layerGenerator)
  return (isRunner ? entities : Layer.empty).pipe(Layer.provideMerge(withGenerator), Layer.provide(LeaseTest.layer()))
}

const options = { nodes: ["a", "b", "runner"], link: { latency: "1 millis" }, layer } as const

type Cluster = Simulation.Simulation<Sharding.Sharding | Snowflake.Generator>

const durable = Effect.map(Durable.client, (clientOf) => clientOf("likes"))
const ordinary = Effect.map(Ordinary.client, (clientOf) => clientOf("likes"))
const get = Effect.flatMap(ordinary, (likes) => likes.Get())
const add = Effect.flatMap(ordinary, (likes) => likes.Add())
const addAndDiscard = Effect.flatMap(ordinary, (likes) => likes.Add(undefined, { discard: true }))

const machineId = Effect.map(Sharding.Sharding.use(({ getSnowflake }) => getSnowflake), Snowflake.machineId)

/** Connects the clients, and gives both the machine id of the runner. */
const makeTwins = Effect.fnUntraced(function*(sim: Cluster) {
  for (const name of ["a", "b"]) yield* sim.on(name, get)
  const id = yield* sim.on("runner", machineId)
  for (const name of ["a", "b"]) {
    yield* sim.on(name, Snowflake.Generator.use((generator) => generator.setMachineId(id)))
    assert.strictEqual(yield* sim.on(name, machineId), id)
  }
  yield* sim.advance("1 second")
})

const onBoth = <A, E>(sim: Cluster, call: Effect.Effect<A, E, Sharding.Sharding>) =>
  Effect.forEach(["a", "b"], (name) => sim.on(name, call), { concurrency: 2 })

const countLater = (sim: Cluster) => Effect.andThen(sim.advance("5 seconds"), sim.on("a", get))

describe("if twins send the same request id", () => {
  it.simulation("each discarded call runs once", options, (sim) =>
    Effect.gen(function*() {
      yield* makeTwins(sim)
      for (let round = 0; round < 10; round++) {
        yield* sim.advance("20 millis")
        yield* onBoth(sim, addAndDiscard)
        yield* sim.advance("20 millis")
        yield* onBoth(sim, Effect.flatMap(durable, (likes) => likes.Add(undefined, { discard: true })))
      }
      assert.strictEqual(yield* countLater(sim), 20)
      assert.strictEqual(yield* sim.on("a", Effect.flatMap(durable, (likes) => likes.Get())), 20)
    }))

  it.simulation(
    "each call gets its own reply, and each stream all its elements",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* makeTwins(sim)
        assert.sameMembers(yield* onBoth(sim, add), [1, 2])
        yield* sim.advance("1 second")
        const count = Effect.flatMap(ordinary, (likes) => Stream.runCollect(likes.Count()))
        assert.deepStrictEqual(yield* onBoth(sim, count), [[1, 2, 3], [1, 2, 3]])
      })
  )

  for (const [kind, call] of [["call", Effect.asVoid(add)], ["discarded call", addAndDiscard]] as const) {
    it.simulation(`a ${kind} of the runner itself runs once`, options, (sim) =>
      Effect.gen(function*() {
        yield* makeTwins(sim)
        // The clock of the client is ahead, so its requests have the ids that the runner will use in 10 ms.
        yield* sim.inject(Fault.clockJump("a", "10 millis"))
        yield* sim.advance("1 second")
        const first = yield* Effect.forkChild(sim.on("a", addAndDiscard))
        yield* sim.on("runner", Effect.delay(call, "10 millis"))
        yield* Fiber.join(first)
        assert.strictEqual(yield* countLater(sim), 2)
      }))

    it.simulation(
      `the interruption of one call does not end the ${kind} of the twin`,
      options,
      (sim) =>
        Effect.gen(function*() {
          yield* makeTwins(sim)
          const first = yield* Effect.forkChild(sim.on("a", call), { startImmediately: true })
          // The caller gives up before the refusal of the runner has arrived.
          yield* sim.on("b", Effect.timeoutOption(add, "1 millis"))
          yield* Fiber.join(first)
          assert.strictEqual(yield* countLater(sim), 1)
        })
    )
  }

  it.simulation(
    "each discarded call runs at the next runner, if the first one has crashed",
    options,
    (sim) =>
      Effect.gen(function*() {
        yield* makeTwins(sim)
        yield* sim.crash("runner")
        const calls = yield* Effect.forkChild(onBoth(sim, addAndDiscard))
        yield* sim.join("runner-2")
        yield* Fiber.join(calls)
        assert.strictEqual(yield* countLater(sim), 2)
      })
  )
})

for (const tag of ["Add", "Detached", "Dynamic"] as const) {
  it.simulation(`the interruption of a caller ends the handler of ${tag}`, options, (sim) =>
    Effect.gen(function*() {
      yield* sim.on("a", get)
      yield* sim.on("a", Effect.flatMap(ordinary, (likes) => Effect.timeoutOption(likes[tag](), "10 millis")))
      assert.strictEqual(yield* countLater(sim), 0)
    }))
}
