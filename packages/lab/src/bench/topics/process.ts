/** One process of `pnpm bench topics`. It subscribes to all messages, and publishes when it gets an order. */
import { Gossip, Membership, Swim, Topic } from "@effect-gossip/core"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as NodeRedis from "@effect/platform-node/NodeRedis"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Effect, Layer, References, Schedule, Schema, Stream } from "effect"
import { on } from "node:events"
import { type Order, processes, type Report, setups } from "./orders.ts"

const env = Effect.runSync(Config.all({
  setup: Config.Literals(setups, "SETUP"),
  index: Config.Int("INDEX"),
  port: Config.Int("PORT"),
  redisUrl: Config.String("REDIS_URL"),
  key: Config.Redacted("KEY")
}))

const host = "127.0.0.1"
const payloadSize = 100

// -----------------------------------------------------------------------------
// counting
// -----------------------------------------------------------------------------

const totals = { published: 0, delivered: 0, duplicates: 0 }

/** For each publishing process: the first missing number, and the higher numbers that have arrived. */
const origins = Array.from({ length: processes }, () => ({ next: 0, ahead: new Set<number>() }))

const nextMessage = (): string => `${totals.published++ * processes + env.index}`.padEnd(payloadSize, "x")

const receive = (message: string): void => {
  const id = Number.parseInt(message, 10)
  const origin = origins[id % processes]!
  const number = Math.floor(id / processes)
  if (number < origin.next || origin.ahead.has(number)) {
    totals.duplicates++
    return
  }
  totals.delivered++
  origin.ahead.add(number)
  while (origin.ahead.delete(origin.next)) origin.next++
}

// -----------------------------------------------------------------------------
// orders
// -----------------------------------------------------------------------------

const orders = on(process, "message", { close: ["disconnect"] }) as AsyncIterable<[Order]>

/** Answers each order of the parent process with a report. */
const obey = <E>(publishUntil: (end: number) => Effect.Effect<void, E>) =>
  Stream.runForEach(
    Stream.fromAsyncIterable(orders, String),
    Effect.fnUntraced(function*([{ run }]) {
      if (run !== undefined) {
        const publisher = publishUntil(performance.now() + run.millis)
        yield* Effect.replicateEffect(publisher, run.publishers, { concurrency: "unbounded" })
      }
      const { system, user } = process.cpuUsage()
      process.send!({ ...totals, cpuMicros: user + system } satisfies Report)
    })
  )

// -----------------------------------------------------------------------------
// Redis
// -----------------------------------------------------------------------------

// Redis gets its plain client, which pipelines concurrent commands. It pays for no schema, fiber or stream.
const redis = Effect.gen(function*() {
  const { client, use } = yield* NodeRedis.NodeRedis
  const subscriber = yield* Effect.acquireRelease(
    use(() => client.duplicate().connect()),
    (subscriber) => Effect.sync(() => subscriber.destroy())
  )
  yield* use(() => subscriber.subscribe("bench/Messages", receive))
  yield* obey((end) =>
    use(async () => {
      while (performance.now() < end) await client.publish("bench/Messages", nextMessage())
    })
  )
}).pipe(
  Effect.scoped,
  // a timeout for each command would slow the client down
  Effect.provide(NodeRedis.layer({ url: env.redisUrl, commandOptions: { timeout: 0 } })),
  Effect.orDie
)

// -----------------------------------------------------------------------------
// gossip
// -----------------------------------------------------------------------------

class Messages extends Topic.Service<Messages>()("bench/Messages", { payload: Schema.String }) {}

const Node = Messages.layer.pipe(
  Layer.provideMerge(Gossip.layer({
    name: `n${env.index}`,
    seeds: [`${host}:${env.port}`],
    ...(env.setup === "sealed" && { keys: env.key })
  })),
  Layer.provide([Swim.layer(), UdpTransport.layer({ host, port: env.index === 0 ? env.port : 0 })])
)

const gossip = Effect.gen(function*() {
  const { messages, publish } = yield* Messages
  const { members } = yield* Membership.Membership
  yield* messages.pipe(
    Stream.runForEach(({ payload }) => Effect.sync(() => receive(payload))),
    Effect.forkScoped({ startImmediately: true })
  )
  yield* Effect.repeat(members, { until: ({ length }) => length === processes, schedule: Schedule.spaced(50) })
  yield* obey(Effect.fnUntraced(function*(end) {
    while (performance.now() < end) yield* publish(nextMessage())
  }))
}).pipe(Effect.scoped, Effect.provide(Node), Effect.orDie)

NodeRuntime.runMain(Effect.provideService(env.setup === "redis" ? redis : gossip, References.MinimumLogLevel, "Error"))
