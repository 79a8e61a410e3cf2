/** The program of `pnpm test:ops`: a node under load, with a map, a topic and entities. SIGUSR2 starts and ends stalls. */
import { GossipCluster } from "@effect-gossip/cluster"
import { ReplicatedMap, Topic } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Effect, Layer, Random, Schema } from "effect"
import { Entity } from "effect/cluster"
import { Rpc } from "effect/rpc"

class Scores extends ReplicatedMap.Service<Scores>()("ops/Scores", { key: Schema.Int, value: Schema.Int }) {}

class News extends Topic.Service<News>()("ops/News", { payload: Schema.Int }) {}

const Room = Entity.make("Room", [Rpc.make("Visit")])

const Load = Layer.effectDiscard(Effect.gen(function*() {
  const scores = yield* Scores
  const news = yield* News
  const roomOf = yield* Room.client
  for (const work of [(n: number) => scores.set(n, n), news.publish, (n: number) => roomOf(`room-${n}`).Visit()]) {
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

Load.pipe(
  Layer.provide([Scores.layer, News.layer, Room.toLayer({ Visit: () => Effect.void })]),
  Layer.provide(GossipCluster.layer({ storage: "none", shardingConfig: { shardsPerGroup: 30 } })),
  Layer.provide(NodeGossip.layer()),
  Layer.launch,
  NodeRuntime.runMain
)
