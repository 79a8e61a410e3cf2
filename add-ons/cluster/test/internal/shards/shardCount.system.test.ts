/** After https://github.com/akka/akka-core/issues/22289 */
import { Readiness, Status } from "@effect-gossip/core"
import { Fault, Operation, type Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert, describe } from "@effect/vitest"
import { Effect, Exit, Layer, Schema } from "effect"
import { Entity, EntityId, Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as DurableEntity from "../../../src/DurableEntity.ts"
import * as GossipCluster from "../../../src/GossipCluster.ts"
import { shardsOf } from "../../../src/internal/shards/currentRunner.ts"
import * as SimulatedStore from "../../../src/internal/store/simulatedStore.ts"
import * as SimulatedDatabase from "./database/simulatedDatabase.ts"

const Trial = Entity.make("Trial", [Rpc.make("Start"), Rpc.make("Get", { success: Schema.Int })])
const Trials = DurableEntity.make(Trial, {
  state: Schema.Int,
  initial: 0,
  timer: { payload: Schema.Null },
  timeout: "3 seconds"
})

const Slow = Entity.make("Slow", [Rpc.make("Work")])

const storages = {
  leases: (shardsPerGroup: number) => ClusterTest.layer(Layer.empty, { shardingConfig: { shardsPerGroup } }),
  "a database": (shardsPerGroup: number) =>
    GossipCluster.layer({ storage: "byo", shardingConfig: { shardsPerGroup } }).pipe(
      Layer.provideMerge(SimulatedDatabase.layer),
      Layer.provideMerge(SimulatedStore.layer)
    )
}

type Sim = Simulation.Simulation<Sharding.Sharding>

const hosted = (sim: Sim, name: string) =>
  Effect.map(sim.peek(name, Sharding.Sharding), ({ hasShardId }) => shardsOf(["default"], 30).filter(hasShardId).length)

const stateOf = Effect.fnUntraced(function*(sim: Sim, name: string) {
  return { shards: yield* hosted(sim, name), isReady: yield* (yield* sim.peek(name, Readiness.Readiness)).isReady }
})

const waiting = { shards: 0, isReady: false }
const ids = Array.from({ length: 20 }, (_, index) => `e${index}`)

for (const [storage, layerOf] of Object.entries(storages)) {
  describe(`with ${storage}`, () => {
    let fired = 0
    const application = Layer.merge(
      Slow.toLayer({ Work: () => Effect.sleep("8 seconds") }),
      Trials.toLayer((state) => ({
        Start: () => state.setTimer(null, { after: "30 seconds" }),
        Get: () => state.get,
        onTimer: () => Effect.sync(() => fired++)
      }))
    )
    const layer = ({ name, version }: { readonly name: string; readonly version: number }) => {
      const runner: Layer.Layer<Layer.Services<typeof application>, Error, Simulation.Services> = layerOf(
        name === "n0" && version === 1 ? 12 : 30
      )
      return Layer.provideMerge(application, runner)
    }

    it.simulation(
      "a runner with another number of shards waits until the others have ended",
      { nodes: 1, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* sim.join("new")
          yield* sim.advance("5 seconds")
          assert.deepStrictEqual(yield* stateOf(sim, "new"), waiting)
          assert.deepStrictEqual(yield* stateOf(sim, "n0"), { shards: 12, isReady: true })
          const { problems } = yield* (yield* sim.peek("new", Status.Status)).get
          assert.include(
            problems.find(({ kind }) => kind === "WrongShardCount")?.message,
            "its shardsPerGroup is 30, and n0 has 12"
          )

          const trial = yield* sim.on("new", Trial.client)
          // no runner may answer a call that names another shard than its own code would
          const [old, next] = [yield* sim.peek("n0", Sharding.Sharding), yield* sim.peek("new", Sharding.Sharding)]
          const moved = ids.map((id) => EntityId.make(id))
            .filter((id) => old.getShardId(id, "default").id !== next.getShardId(id, "default").id)
            .map((id) => trial(id).Get())
          const exits = yield* sim.on("new", Effect.forEach(moved, Effect.exit, { concurrency: "unbounded" }))
          assert.isNotEmpty(exits)
          assert.isEmpty(exits.filter(Exit.isSuccess))

          // the old runner stops only after its open call
          yield* sim.on("n0", Effect.forkDetach(Effect.flatMap(Slow.client, (slow) => slow("a").Work())))
          yield* sim.advance("100 millis")
          const stopped = yield* Effect.forkChild(sim.stop("n0"))
          yield* sim.advance("7 seconds")
          assert.isUndefined(stopped.pollUnsafe())
          assert.deepStrictEqual(yield* stateOf(sim, "new"), waiting)
          yield* sim.advance("6 seconds")
          assert.deepStrictEqual(yield* stateOf(sim, "new"), { shards: 30, isReady: true })
        })
    )

    for (const seed of [0, 1, 2]) {
      it.simulation(
        `one of two runners that start together wins, with seed ${seed}`,
        { nodes: 2, layer, seed },
        (sim) =>
          Effect.gen(function*() {
            for (let step = 0; step < 100; step++) {
              yield* sim.advance("100 millis")
              assert.include([yield* hosted(sim, "n0"), yield* hosted(sim, "n1")], 0)
            }
            const states = [yield* stateOf(sim, "n0"), yield* stateOf(sim, "n1")]
            const expected = states[0]!.isReady
              ? [{ shards: 12, isReady: true }, waiting]
              : [waiting, { shards: 30, isReady: true }]
            assert.deepStrictEqual(states, expected)
          })
      )
    }

    it.simulation(
      "a frozen runner steps back if runners with another number have taken over",
      { nodes: 1, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* sim.join("new")
          yield* sim.advance("2 seconds")
          yield* sim.inject(Fault.pause("n0", { for: "45 seconds" }))
          yield* sim.advance("60 seconds")
          assert.deepStrictEqual(yield* stateOf(sim, "n0"), waiting)
          assert.deepStrictEqual(yield* stateOf(sim, "new"), { shards: 30, isReady: true })
        })
    )

    it.simulation(
      "timers are punctual after a change of the number of shards",
      { nodes: 1, layer },
      (sim) =>
        Effect.gen(function*() {
          fired = 0
          yield* sim.advance("5 seconds")
          const trial = yield* sim.on("n0", Trial.client)
          yield* sim.on("n0", Effect.forEach(ids, (id) => trial(id).Start(), { concurrency: "unbounded" }))
          const due = sim.now() + 30_000
          yield* sim.perform(Operation.fullRestart({ version: 2, downtime: "2 seconds" }))
          yield* sim.join("second")
          yield* sim.advance(due + 500 - sim.now())
          assert.strictEqual(fired, ids.length)
        })
    )
  })
}

it.simulation("a runner that has lost its locks looks for conflicts before it takes a free one", {
  nodes: 1,
  layer: ({ name }) => storages["a database"](name === "n0" ? 30 : 12)
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("5 seconds")
    const database = yield* sim.peek("n0", SimulatedDatabase.Database)
    yield* sim.join("new")
    yield* sim.inject(Fault.pause("n0", { for: "45 seconds" }))
    yield* sim.advance("44 seconds")
    assert.strictEqual(yield* hosted(sim, "new"), 12)
    database.listLatency = 5000
    for (let step = 0; step < 20; step++) {
      yield* sim.advance("500 millis")
      assert.isEmpty(SimulatedDatabase.shardsOf(database, "n0"))
    }
  }))

for (const [first, second] of [["leases", "a database"], ["a database", "leases"]] as const) {
  describe(`with ${first} beside ${second}`, () => {
    const layer = ({ name }: { readonly name: string }): Layer.Layer<Sharding.Sharding, Error, Simulation.Services> =>
      storages[name === "n0" ? first : second](30)
    const hosting = { shards: 30, isReady: true }

    it.simulation(
      "a runner with another kind of locks waits until the others have ended",
      { nodes: 1, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("5 seconds")
          yield* sim.join("new")
          for (let step = 0; step < 50; step++) {
            yield* sim.advance("100 millis")
            assert.deepStrictEqual([yield* stateOf(sim, "n0"), yield* stateOf(sim, "new")], [hosting, waiting])
          }
          const { problems } = yield* (yield* sim.peek("new", Status.Status)).get
          assert.include(problems.find(({ kind }) => kind === "WrongStorage")?.message, "those of n0 are")
          yield* sim.stop("n0")
          yield* sim.advance("10 seconds")
          assert.deepStrictEqual(yield* stateOf(sim, "new"), hosting)
        })
    )

    it.simulation(
      "the later runner resigns when a partition ends",
      { nodes: 1, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("10 seconds")
          yield* sim.join("new")
          yield* sim.inject(Fault.partition(["n0"], { for: "20 seconds" }))
          yield* sim.advance("15 seconds")
          assert.deepStrictEqual([yield* hosted(sim, "n0"), yield* hosted(sim, "new")], [30, 30])
          yield* sim.advance("30 seconds")
          assert.deepStrictEqual([yield* stateOf(sim, "n0"), yield* stateOf(sim, "new")], [hosting, waiting])
        })
    )

    it.simulation(
      "only one kind of locks remains if both start together",
      { nodes: 2, layer },
      (sim) =>
        Effect.gen(function*() {
          yield* sim.advance("10 seconds")
          assert.sameDeepMembers([yield* stateOf(sim, "n0"), yield* stateOf(sim, "n1")], [hosting, waiting])
        })
    )
  })
}
