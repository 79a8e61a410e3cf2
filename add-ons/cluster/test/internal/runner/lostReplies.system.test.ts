/** Calls whose request reaches the runner, but whose reply is lost in a reset of the connection. */
import { Fault, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Layer, Schema, Stream } from "effect"
import { ClusterError, ClusterSchema, Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"

/** Each of these calls waits for `millis`, adds 1, and returns the new count. */
const adding = { payload: { millis: Schema.Int }, success: Schema.Int }
const Add = Rpc.make("Add", adding)
/** The runner goes on with this call after its connection has closed. */
const Finish = Rpc.make("Finish", adding).annotate(ClusterSchema.Uninterruptible, true)
const Get = Rpc.make("Get", { success: Schema.Int })

const Durable = Entity.make("Durable", [Add, Finish, Get])

const Ordinary = Entity.make("Ordinary", [
  Add,
  Get,
  Rpc.make("Keep", adding).annotate(ClusterSchema.Persisted, true),
  /** Has a defect after 1 s. */
  Rpc.make("Throw"),
  Rpc.make("Watch", { success: Schema.Int, stream: true }),
  /** Adds 1, and fails with the error that a runner also uses for a refusal. */
  Rpc.make("Fail", { error: ClusterError.AlreadyProcessingMessage })
])

const durables = DurableEntity.make(Durable, { state: Schema.Int, initial: 0 }).toLayer((state) => {
  const add = (millis: number) => Effect.delay(state.update((count) => count + 1), millis)
  return {
    Add: ({ payload }) => add(payload.millis),
    Finish: ({ payload }) => add(payload.millis),
    Get: () => state.get
  }
})

const ordinaries = Ordinary.toLayer(Effect.sync(() => {
  let count = 0
  const add = (millis: number) => Effect.delay(Effect.sync(() => ++count), millis)
  return Ordinary.of({
    Add: ({ payload }) => add(payload.millis),
    Keep: ({ payload }) => add(payload.millis),
    Get: () => Effect.succeed(count),
    Throw: () => Effect.delay(Effect.die("a bug"), "1 second"),
    Watch: () => Stream.make(7),
    Fail: ({ address, requestId }) =>
      Effect.andThen(add(0), Effect.fail(new ClusterError.AlreadyProcessingMessage({ address, envelopeId: requestId })))
  })
}))

const entities = Layer.merge(durables, ordinaries)

const optionsOf = (persistMessages: boolean) => ({
  nodes: 2,
  layer: ClusterTest.layer(entities, { persistMessages, shardingConfig: { shardsPerGroup: 1 } })
})

type Cluster = Simulation.Simulation<ClusterTest.Services>

/** Returns the clients of `n1`, with an open connection to `n0`, which hosts the only shard. */
const connect = Effect.fnUntraced(function*(sim: Cluster) {
  yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
  assert.strictEqual(yield* ClusterTest.runnerOf(sim, Durable, "a"), "n0")
  const durable = (yield* sim.on("n1", Durable.client))("a")
  const ordinary = (yield* sim.on("n1", Ordinary.client))("a")
  yield* sim.on("n1", Effect.andThen(durable.Get(), ordinary.Get()))
  return { durable, ordinary }
})

/** Runs a call on `n1`. Its reply is held back, and a reset after 150 ms loses it. */
const loseReply = Effect.fnUntraced(function*<A, E>(sim: Cluster, call: Effect.Effect<A, E>) {
  yield* sim.inject(Fault.oneWayPartition(["n0"], ["n1"], { for: "200 millis" }))
  yield* sim.inject(Fault.resetConnections(["n0"], { at: "150 millis" }))
  const reply = yield* sim.on("n1", Effect.timeout(call, "30 seconds"))
  yield* sim.advance("5 seconds")
  return reply
})

describe.each([false, true])("with a message storage: %s", (persistMessages) => {
  const options = optionsOf(persistMessages)

  it.simulation("a durable call gets its reply, and takes effect once", options, (sim) =>
    Effect.gen(function*() {
      const { durable } = yield* connect(sim)
      assert.strictEqual(yield* loseReply(sim, durable.Add({ millis: 0 })), 1)
      assert.strictEqual(yield* loseReply(sim, DurableEntity.withKey(durable.Add({ millis: 0 }), "key")), 2)
      assert.strictEqual(yield* sim.on("n1", durable.Get()), 2)
    }))

  it.simulation(
    "a durable call that is still running takes effect once, through many resets",
    options,
    (sim) =>
      Effect.gen(function*() {
        const { durable } = yield* connect(sim)
        yield* sim.inject([800, 1500, 2200, 2900].map((at) => Fault.resetConnections(["n0"], { at })))
        assert.strictEqual(yield* loseReply(sim, durable.Finish({ millis: 3000 })), 1)
        assert.strictEqual(yield* sim.on("n1", durable.Get()), 1)
      })
  )

  it.simulation(
    "a discarded call that is still running succeeds, and runs once",
    options,
    (sim) =>
      Effect.gen(function*() {
        const { durable, ordinary } = yield* connect(sim)
        yield* loseReply(sim, durable.Add({ millis: 2000 }, { discard: true }))
        yield* loseReply(sim, ordinary.Add({ millis: 2000 }, { discard: true }))
        assert.deepStrictEqual(yield* sim.on("n1", Effect.all([durable.Get(), ordinary.Get()])), [1, 1])
      })
  )

  it.simulation(
    "an ordinary entity handles the call again, and a stream starts again",
    options,
    (sim) =>
      Effect.gen(function*() {
        const { ordinary } = yield* connect(sim)
        assert.strictEqual(yield* loseReply(sim, ordinary.Add({ millis: 0 })), 2)
        assert.deepStrictEqual(yield* loseReply(sim, Stream.runCollect(ordinary.Watch())), [7])
      })
  )
})

it.simulation("a persisted call runs once", optionsOf(true), (sim) =>
  Effect.gen(function*() {
    const { ordinary } = yield* connect(sim)
    assert.strictEqual(yield* loseReply(sim, ordinary.Keep({ millis: 0 })), 1)
    assert.strictEqual(yield* loseReply(sim, ordinary.Keep({ millis: 2000 })), 2)
    assert.strictEqual(yield* sim.on("n1", ordinary.Get()), 2)
  }))

it.simulation(
  "a handler that fails with AlreadyProcessingMessage is not repeated",
  optionsOf(true),
  (sim) =>
    Effect.gen(function*() {
      const { ordinary } = yield* connect(sim)
      const error = yield* sim.on("n1", Effect.flip(Effect.timeout(ordinary.Fail(), "1 second")))
      assert.strictEqual(error._tag, "AlreadyProcessingMessage")
      assert.strictEqual(yield* sim.on("n1", ordinary.Get()), 1)
    })
)

it.simulation(
  "a discarded call that always has a defect stops restarting its entity, although its repeat was refused",
  optionsOf(true),
  (sim) =>
    Effect.gen(function*() {
      const { ordinary } = yield* connect(sim)
      yield* loseReply(sim, ordinary.Throw(undefined, { discard: true }))
      yield* sim.advance("1 minute")
      // Each restart of the entity sets its count back to 0.
      yield* sim.on("n1", ordinary.Add({ millis: 0 }))
      yield* sim.advance("20 seconds")
      assert.strictEqual(yield* sim.on("n1", ordinary.Get()), 1)
    })
)
