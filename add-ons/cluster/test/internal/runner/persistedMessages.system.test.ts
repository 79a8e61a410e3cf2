import { GossipError } from "@effect-gossip/core/Gossip"
import { Simulation } from "@effect-gossip/testkit"
import { assert, describe, it } from "@effect/vitest"
import { Cause, Cron, Effect, Exit, Fiber, Layer, Schema } from "effect"
import { ClusterCron, ClusterSchema, Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import { runCluster } from "../../support/runCluster.ts"

const Work = Rpc.make("Work", { payload: { job: Schema.Int } }).annotate(ClusterSchema.Persisted, true)
const Worker = Entity.make("Worker", [Work])
const Other = Entity.make("Other", [Work])
const jobs = Array.from({ length: 30 }, (_, job) => job)

describe("a persisted message for a type that its runner lacks", () => {
  /** Runs `n0` and `n1` beyond the minute for which Effect Cluster waits for a layer. Later nodes get `ofNewNodes`. */
  const run = <E>(
    ofOldNodes: Layer.Layer<never, never, Sharding.Sharding>,
    ofNewNodes: Layer.Layer<never, never, Sharding.Sharding>,
    program: (sim: Simulation.Simulation<ClusterTest.Services>) => Effect.Effect<void, E>
  ) => {
    const layer = ({ name }: { readonly name: string }) =>
      ClusterTest.layer(
        Layer.merge(Other.toLayer({ Work: () => Effect.void }), ["n0", "n1"].includes(name) ? ofOldNodes : ofNewNodes),
        {
          persistMessages: true,
          shardingConfig: { shardsPerGroup: 8, unprocessedMessageBatchSize: 2 }
        }
      )
    Simulation.runSync({ nodes: 2, seed: 0, layer }, (sim) => Effect.andThen(sim.advance("70 seconds"), program(sim)))
  }
  const workers = (done: Array<number>) =>
    Worker.toLayer({ Work: ({ payload }) => Effect.asVoid(Effect.sync(() => done.push(payload.job))) })
  const submitAll = (entity: typeof Worker | typeof Other, discard: boolean) =>
    Effect.flatMap(
      (entity as typeof Worker).client,
      (client) =>
        Effect.forEach(jobs, (job) => client(`w${job}`).Work({ job }, { discard }), { concurrency: "unbounded" })
    )

  it.each([true, false])("runs once after the deploy that adds the type: discard is %s", (discard) => {
    const done: Array<number> = []
    run(
      Layer.empty,
      workers(done),
      Effect.fnUntraced(function*(sim) {
        yield* sim.join("n2")
        yield* sim.advance("5 seconds")
        const calls = yield* Effect.forkChild(sim.on("n2", submitAll(Worker, discard)))
        yield* sim.advance("5 seconds")
        assert.strictEqual(calls.pollUnsafe() !== undefined, discard)
        // the waiting messages delay no other type
        yield* sim.on("n2", Effect.timeout(submitAll(Other, false), "5 seconds"))
        yield* sim.advance("15 seconds")
        yield* Effect.forEach(["n0", "n1"], (name) => sim.stop(name))
        yield* sim.advance("30 seconds")
        yield* Fiber.join(calls)
        assert.sameMembers(done, jobs)
      })
    )
  })

  it.each([true, false])("runs once if that runner has sent it: discard is %s", (discard) => {
    const done: Array<number> = []
    run(
      Layer.empty,
      workers(done),
      Effect.fnUntraced(function*(sim) {
        const calls = yield* Effect.forkChild(sim.on("n0", submitAll(Worker, discard)))
        yield* sim.advance("5 seconds")
        assert.isUndefined(calls.pollUnsafe())
        yield* sim.join("n2")
        yield* sim.advance("5 seconds")
        yield* sim.stop("n1")
        yield* sim.advance("5 seconds")
        yield* sim.on("n0", Layer.build(workers(done)))
        yield* sim.advance("30 seconds")
        yield* Fiber.join(calls)
        assert.sameMembers(done, jobs)
      })
    )
  })

  it("runs once after a slow layer has been built", () => {
    const done: Array<number> = []
    run(
      workers(done),
      Layer.provide(workers(done), Layer.effectDiscard(Effect.sleep("75 seconds"))),
      Effect.fnUntraced(function*(sim) {
        yield* Effect.forkChild(sim.join("n2"), { startImmediately: true })
        yield* sim.advance("5 seconds")
        yield* sim.on("n0", Effect.timeout(submitAll(Worker, true), "5 seconds"))
        yield* sim.advance("60 seconds")
        assert.isBelow(done.length, jobs.length)
        yield* sim.advance("30 seconds")
        assert.sameMembers(done, jobs)
      })
    )
  })
})

describe("a cluster without a message storage", () => {
  /** Builds the layer on a running node. */
  const start = (layer: Layer.Layer<never, never, Sharding.Sharding>) =>
    Effect.runSync(runCluster(
      { nodes: 1, layer: Layer.empty, shardingConfig: { shardsPerGroup: 1 } },
      (sim) => sim.on("n0", Effect.exit(Effect.scoped(Layer.build(layer))))
    ))

  it.each([
    ["an entity with only persisted RPCs", Worker.toLayer({ Work: () => Effect.void })],
    ["a ClusterCron", ClusterCron.make({ name: "report", cron: Cron.parseUnsafe("0 * * * *"), execute: Effect.void })]
  ])("refuses %s", (_, layer) => {
    const exit = start(layer)
    const error = Exit.isFailure(exit) ? Cause.squash(exit.cause) : undefined
    assert.instanceOf(error, GossipError)
    assert.nestedPropertyVal(error, "reason._tag", "InvalidOption")
    assert.match(String(error), /only persisted RPCs.*Set storage to sql/)
  })

  it("starts an entity that also has other RPCs", () => {
    const Mixed = Entity.make("Mixed", [Work, Rpc.make("Ping")])
    assert.isTrue(Exit.isSuccess(start(Mixed.toLayer({ Work: () => Effect.void, Ping: () => Effect.void }))))
  })
})
