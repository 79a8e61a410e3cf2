import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
import { Operation, Simulation } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Context, Effect, Layer, Schema } from "effect"
import { PersistedQueue } from "effect/persistence"
import { App, Build, Compiler } from "./builds.ts"

/** The commits that the compilers of all nodes have started. */
class Starts extends Context.Service<Starts, Array<string>>()("test/Starts") {}

const FakeCompiler = Layer.effect(
  Compiler,
  Starts.useSync((starts) => ({
    compile: Effect.fn(function*(commit: string) {
      const start = starts.push(commit)
      if (commit === "bad") return yield* Effect.fail(new Error("syntax error"))
      yield* Effect.sleep("1 minute")
      return `built in start ${start}`
    })
  }))
).pipe(Layer.provideMerge(Simulation.shared(Layer.sync(Starts, () => []))))

const TestApp = App.pipe(Layer.provideMerge([Simulation.shared(PersistedQueue.layerStoreMemory), FakeCompiler]))
const options = { nodes: 2, layer: ClusterTest.layer(TestApp, { shardingConfig: { shardsPerGroup: 8 } }) }

const commits = Array.from({ length: 12 }, (_, index) => `commit-${index}`)
const start = (commit: string) => Effect.flatMap(Build.client, (buildById) => buildById(commit).Start({ commit }))
const resultsOf = (commit: string) => Effect.flatMap(Build.client, (buildById) => buildById(commit).Get())
const resultCounts = Effect.forEach(commits, (commit) => Effect.map(resultsOf(commit), ({ length }) => length))
const oneEach = commits.map(() => 1)

it.simulation("a deploy restarts no job", options, (sim) =>
  Effect.gen(function*() {
    yield* sim.on("n0", Effect.forEach(commits, start))
    yield* sim.perform(Operation.rollingDeploy({ surge: 1, gracePeriod: "11 minutes" }))
    yield* sim.advance("2 minutes")
    assert.sameMembers(yield* sim.on("n0.1", Starts), commits)
    assert.deepStrictEqual(yield* sim.on("n0.1", resultCounts), oneEach)
  }))

it.simulation("a job that always fails is reported after three attempts", options, (sim) =>
  Effect.gen(function*() {
    yield* sim.on("n0", start("bad"))
    yield* sim.advance("30 seconds")
    assert.lengthOf(yield* sim.on("n0", Starts), 3)
    assert.deepStrictEqual(yield* sim.on("n0", resultsOf("bad")), ["failed"])
  }))

it.simulation("a waiting job that lacks a required field is reported", options, (sim) =>
  Effect.gen(function*() {
    // The jobs of this earlier release had no commit.
    const offer = PersistedQueue.make({ name: "builds", schema: Schema.Struct({ build: Schema.String }) }).pipe(
      Effect.flatMap((jobs) => jobs.offer({ build: "old" }, { id: "1" })),
      Effect.provide(PersistedQueue.layer)
    )
    yield* sim.on("n0", offer)
    yield* sim.advance("30 seconds")
    assert.deepStrictEqual(yield* sim.on("n0", resultsOf("old")), ["failed"])
    assert.isEmpty(yield* sim.on("n0", Starts))
  }))

it.simulation("each job has one result after a kill", options, (sim) =>
  Effect.gen(function*() {
    yield* sim.on("n0", Effect.forEach(commits, start))
    yield* sim.advance("5 seconds")
    // The store in memory has no lock that expires. The jobs return because a simulated kill runs the finalizers.
    yield* sim.kill("n1")
    yield* sim.advance("5 minutes")
    assert.lengthOf(yield* sim.on("n0", Starts), commits.length + 3)
    assert.deepStrictEqual(yield* sim.on("n0", resultCounts), oneEach)
  }))
