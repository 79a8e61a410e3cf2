/** These tests fail if Effect changes the loop that `acquisitionClock.ts` depends on. */
import { Lease } from "@effect-gossip/lease"
import { Fault } from "@effect-gossip/testkit"
import { it } from "@effect-gossip/testkit/Vitest"
import { assert } from "@effect/vitest"
import { Effect, Layer, References } from "effect"
import { Entity, RunnerAddress, RunnerStorage } from "effect/cluster"
import { Rpc } from "effect/rpc"
import * as Fs from "node:fs"
import { logTo } from "../../../../../packages/core/test/support/logs.ts"
import * as ClusterTest from "../../../src/ClusterTest.ts"
import * as AcquisitionClock from "../../../src/internal/shards/acquisitionClock.ts"

it.simulation("a runner takes a shard within 250 ms after its lock becomes free", {
  nodes: 1,
  layer: ({ name }) =>
    ClusterTest.layer(Layer.empty, {
      shardingConfig: { shardsPerGroup: 3, assignedShardGroups: name === "n0" ? [] : ["default"] }
    })
}, (sim) =>
  Effect.gen(function*() {
    const shards = ["default:1", "default:2", "default:3"]
    yield* sim.on("n0", Lease.Lease.use((lease) => lease.acquire(shards)))
    yield* sim.join("n1")
    yield* sim.advance("1 second")
    const { holds } = yield* sim.peek("n1", Lease.Lease)
    for (const shard of shards) {
      assert.isFalse(holds(shard))
      yield* sim.on("n0", Lease.Lease.use((lease) => lease.release([shard])))
      yield* sim.advance("250 millis")
      assert.isTrue(holds(shard))
    }
  }))

const Sleeper = Entity.make("Sleeper", [Rpc.make("Sleep")])

it.simulation("a call can use an entityTerminationTimeout of 1 s while its shard moves", {
  nodes: 1,
  layer: ClusterTest.layer(Sleeper.toLayer({ Sleep: () => Effect.sleep("900 millis") }), {
    shardingConfig: { shardsPerGroup: 10, entityTerminationTimeout: "1 second" }
  })
}, (sim) =>
  Effect.gen(function*() {
    yield* sim.advance("1 second")
    yield* sim.inject(Fault.join("n1"))
    const start = sim.now()
    const sleep = (id: number) => Effect.flatMap(Sleeper.client, (sleeper) => sleeper(`s${id}`).Sleep())
    yield* sim.on("n0", Effect.forEach(Array(10).keys(), sleep, { concurrency: 10 }))
    assert.isBelow(sim.now() - start, 1000)
  }))

const manifest = JSON.parse(Fs.readFileSync(new URL("../../../package.json", import.meta.url), "utf8"))

/** Runs a loop like Effect's with the given annotation, and returns its log. */
const logOfLoop = (fiber: string) => {
  const lines: Array<string> = []
  const acquire = RunnerStorage.RunnerStorage.use(({ acquire }) => acquire(RunnerAddress.make("a", 0), []))
  return Effect.andThen(acquire, Effect.sleep(1000)).pipe(
    Effect.repeat({ times: 10 }),
    Effect.annotateLogs({ fiber }),
    Effect.provide(Layer.provide(AcquisitionClock.layer, RunnerStorage.layerMemory)),
    Effect.provide(logTo(lines)),
    Effect.provideService(References.MinimumLogLevel, "Warn"),
    Effect.as(lines)
  )
}

it.simulation(
  "a runner warns once if it no longer finds the pause, and names the tested versions",
  { nodes: 1 },
  () =>
    Effect.gen(function*() {
      assert.isEmpty(yield* logOfLoop("Shard acquisition loop"))
      const lines = yield* logOfLoop("renamed")
      assert.lengthOf(lines, 1)
      assert.match(lines[0]!, /has changed its loop for the acquisition of shards/)
      assert.include(lines[0], `Install Effect ${manifest.peerDependencies.effect},`)
    })
)
