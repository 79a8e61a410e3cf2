/** Runners that talk over Effect's own sockets or HTTP, and use gossip only to discover each other. */
import { Address, Gossip, MemoryTransport, Swim } from "@effect-gossip/core"
import * as NodeClusterHttp from "@effect/platform-node/NodeClusterHttp"
import * as NodeClusterSocket from "@effect/platform-node/NodeClusterSocket"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { it } from "@effect/vitest"
import { Effect, Layer, Option, References, Schedule, Schema } from "effect"
import { Entity, MessageStorage, RunnerAddress, ShardingConfig } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { freePort } from "../../../../../tests/support/servers/freePort.ts"
import * as GossipCluster from "../../../src/GossipCluster.ts"
import * as GossipRunnerStorage from "../../../src/GossipRunnerStorage.ts"

const Place = Entity.make("Place", [Rpc.make("Where", { success: Schema.Int })])

const start = Effect.fnUntraced(function*(kind: "sockets" | "HTTP", number: number) {
  const runnerAddress = Option.some(RunnerAddress.make("127.0.0.1", yield* freePort))
  const shardingConfig = { ...GossipCluster.shardingDefaults, runnerAddress, shardsPerGroup: 10 }
  return yield* Place.toLayer({ Where: () => Effect.succeed(number) }).pipe(
    Layer.provideMerge(
      kind === "sockets"
        ? Layer.orDie(NodeClusterSocket.layer({ storage: "byo", shardingConfig }))
        : Layer.orDie(NodeClusterHttp.layer({ storage: "byo", transport: "http", shardingConfig }))
    ),
    Layer.provide([GossipRunnerStorage.layerSql, MessageStorage.layerNoop]),
    Layer.provide(ShardingConfig.layer(shardingConfig)),
    Layer.provide(Gossip.layer({ name: `n${number}`, seeds: ["10.0.0.1:7946"], leaveTimeout: 0 })),
    Layer.provide([
      Swim.layer(),
      MemoryTransport.layer({ address: Address.fromStringUnsafe(`10.0.0.${number}:7946`) })
    ]),
    Layer.fresh,
    Layer.build
  )
})

it.live.each(["sockets", "HTTP"] as const)(
  "a runner calls the entities of another runner over %s",
  (kind) =>
    Effect.gen(function*() {
      const place = yield* Effect.provideContext(Place.client, yield* start(kind, 1))
      yield* start(kind, 2)
      yield* Effect.forEach(Array.from({ length: 30 }), (_, index) => place(`p${index}`).Where()).pipe(
        Effect.repeat({ until: (runners) => new Set(runners).size === 2, schedule: Schedule.spaced("100 millis") }),
        Effect.timeout("1 minute")
      )
    }).pipe(
      Effect.scoped,
      Effect.provide([SqliteClient.layer({ filename: ":memory:" }), MemoryTransport.layerNetwork]),
      Effect.provideService(References.MinimumLogLevel, "Fatal")
    )
)
