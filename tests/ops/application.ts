/** The program of `pnpm test:ops`: a node under load, with a map, a topic and entities. SIGUSR2 starts and ends stalls. */
import { GossipCluster } from "@effect-gossip/cluster"
import { Gossip, ReplicatedMap, Topic } from "@effect-gossip/core"
import { SqlLeaseStore } from "@effect-gossip/lease"
import * as LeaseNode from "@effect-gossip/lease/LeaseNode"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as SqliteClient from "@effect/sql-sqlite-node/SqliteClient"
import { Effect, Layer, Random, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { SqlClient } from "effect/sql"

class Scores extends ReplicatedMap.Service<Scores>()("ops/Scores", { key: Schema.Int, value: Schema.Int }) {}

class News extends Topic.Service<News>()("ops/News", { payload: Schema.String }) {}

/** The size of each message of the topic, in bytes. */
const messageSize = Number(process.env["MESSAGE_SIZE"] ?? 2)

const Room = Entity.make("Room", [Rpc.make("Visit")])

const Load = Layer.effectDiscard(Effect.gen(function*() {
  const scores = yield* Scores
  const news = yield* News
  const roomOf = yield* Room.client
  const publish = () => news.publish("x".repeat(messageSize))
  for (const work of [(n: number) => scores.set(n, n), publish, (n: number) => roomOf(`room-${n}`).Visit()]) {
    const step = Effect.flatMap(Random.nextIntBetween(0, 100), (n) => Effect.exit<unknown, Error, never>(work(n)))
    yield* step.pipe(Effect.delay("200 millis"), Effect.forever, Effect.forkScoped)
  }
}))

let isStalling = false

const stall = () => {
  if (!isStalling) return
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000)
  setTimeout(stall, 1000)
}

process.on("SIGUSR2", () => {
  isStalling = !isStalling
  stall()
})

/** The machines of the test share their files, so a SQLite file can be their lease store. */
const layerStore = (filename: string) =>
  SqlLeaseStore.layer.pipe(
    // a process that is frozen during a write would block the store, so keep the writes short
    Layer.provide(Layer.effectDiscard(SqlClient.SqlClient.use((sql) => sql`PRAGMA synchronous = OFF`))),
    Layer.provide(SqliteClient.layer({ filename }))
  )

const leaseFile = process.env["LEASE_FILE"]

Load.pipe(
  Layer.provide([Scores.layer, News.layer, Room.toLayer({ Visit: () => Effect.void })]),
  Layer.provide(GossipCluster.layer({ storage: "leases", shardingConfig: { shardsPerGroup: 30 } })),
  Gossip.provideNode(LeaseNode.layer()),
  Layer.provide(leaseFile === undefined ? Layer.empty : layerStore(leaseFile)),
  Layer.launch,
  NodeRuntime.runMain
)
