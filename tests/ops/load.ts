/** The load of a node in `pnpm test:ops`, with a map and a topic. SIGUSR2 starts and ends stalls of the process. */
import { ReplicatedMap, Topic } from "@effect-gossip/core"
import { Effect, Layer, Random, Schema } from "effect"

class Scores extends ReplicatedMap.Service<Scores>()("ops/Scores", { key: Schema.Int, value: Schema.Int }) {}

class News extends Topic.Service<News>()("ops/News", { payload: Schema.String }) {}

/** The size of each message of the topic, in bytes. */
const messageSize = Number(process.env["MESSAGE_SIZE"] ?? 2)

/** Calls `work` five times per second with a random number, whether it succeeds or not. */
export const keepCalling = <A, E>(work: (n: number) => Effect.Effect<A, E>) =>
  Effect.flatMap(Random.nextIntBetween(0, 100), work).pipe(
    Effect.exit,
    Effect.delay("200 millis"),
    Effect.forever,
    Effect.forkScoped
  )

export const Load = Layer.effectDiscard(Effect.gen(function*() {
  const scores = yield* Scores
  const news = yield* News
  yield* keepCalling((n) => scores.set(n, n))
  yield* keepCalling(() => news.publish("x".repeat(messageSize)))
})).pipe(Layer.provide([Scores.layer, News.layer]))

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
