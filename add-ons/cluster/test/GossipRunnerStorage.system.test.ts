import * as Address from "@effect-gossip/core/Address"
import * as Gossip from "@effect-gossip/core/Gossip"
import * as MemoryTransport from "@effect-gossip/core/MemoryTransport"
import * as Swim from "@effect-gossip/core/Swim"
import * as Lease from "@effect-gossip/lease/Lease"
import * as SqlLeaseStore from "@effect-gossip/lease/SqlLeaseStore"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { assert, describe, it } from "@effect/vitest"
import * as Runner from "effect/cluster/Runner"
import * as RunnerAddress from "effect/cluster/RunnerAddress"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import * as ShardingConfig from "effect/cluster/ShardingConfig"
import * as SqlRunnerStorage from "effect/cluster/SqlRunnerStorage"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type { SqlClient } from "effect/sql/SqlClient"
import * as GossipRunnerStorage from "../src/GossipRunnerStorage.ts"
import * as RunnerStorageSuite from "./support/runnerStorageSuite.ts"

/** A database, and a network for gossip nodes. */
const shared = Layer.build(Layer.mergeAll(
  SqliteClient.layer({ filename: ":memory:" }),
  MemoryTransport.layerNetwork,
  ShardingConfig.layer()
))

type Shared = Effect.Success<typeof shared>

/** Builds a `RunnerStorage` for each runner. */
const build = <E, R>(
  count: number,
  layerOf: (index: number) => Layer.Layer<RunnerStorage, E, R>,
  services: Context.Context<R>
) =>
  Effect.forEach(Array.from({ length: count }), (_, index) =>
    Effect.map(
      Layer.build(Layer.fresh(layerOf(index)).pipe(Layer.provide(Layer.succeedContext(services)))),
      (context) => Context.get(context, RunnerStorage)
    ))

const addressOf = (index: number) => Address.fromStringUnsafe(`10.0.0.${index + 1}:7946`)

const onGossip =
  <E>(
    storage: Layer.Layer<RunnerStorage, E, Gossip.Services | SqlClient | ShardingConfig.ShardingConfig>
  ) =>
  (index: number) =>
    storage.pipe(
      Layer.provide(Gossip.layer({ name: `n${index}`, seeds: [addressOf(0)] })),
      Layer.provide(Swim.layer()),
      Layer.provide(MemoryTransport.layer({ address: addressOf(index) }))
    )

const plain = (count: number, services: Shared) => build(count, () => SqlRunnerStorage.layer, services)

RunnerStorageSuite.suite(
  "Effect's storage in SQL",
  (count) => Effect.flatMap(shared, (services) => plain(count, services))
)

RunnerStorageSuite.suite(
  "gossip with locks in SQL",
  (count) => Effect.flatMap(shared, (services) => build(count, onGossip(GossipRunnerStorage.layerSql), services))
)

const leases = GossipRunnerStorage.layerLeases.pipe(
  Layer.provide([
    Layer.provide(Lease.layer(), SqlLeaseStore.layer),
    ShardingConfig.layer({ shardLockExpiration: "3 seconds" })
  ])
)

RunnerStorageSuite.suite(
  "gossip with leases",
  (count) => Effect.flatMap(shared, (services) => build(count, onGossip(leases), services))
)

describe("GossipRunnerStorage.layerSqlMixed", () => {
  it.live("lets runners with gossip and runners without it see each other", () =>
    Effect.gen(function*() {
      const services = yield* shared
      const [a] = yield* plain(1, services)
      const [b] = yield* build(1, onGossip(GossipRunnerStorage.layerSqlMixed), services)
      const runnerOf = (host: string) =>
        Runner.make({ address: RunnerAddress.make(host, 1), groups: ["default"], weight: 1 })
      yield* a!.register(runnerOf("a"), true)
      yield* b!.register(runnerOf("b"), true)
      for (const storage of [a!, b!]) {
        const runners = yield* storage.getRunners
        assert.deepStrictEqual(runners.map(([{ address }]) => address.host).toSorted(), ["a", "b"])
      }
    }).pipe(Effect.scoped))
})
