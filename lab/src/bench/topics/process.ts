/** One process of `pnpm bench topics`. It subscribes to all messages, and publishes when it gets an order. */
import { Broadcast, Membership, Topic } from "@effect-gossip/core"
import { NodeGossip } from "@effect-gossip/node"
import * as NodeRedis from "@effect/platform-node/NodeRedis"
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Config, Effect, Layer, References, Schema, Stream } from "effect"
import { on } from "node:events"
import { maxPublishers, type Order, processes, type Report, type Run, setups } from "./orders.ts"

const env = Effect.runSync(Config.all({
  setup: Config.Literals(setups, "SETUP"),
  index: Config.Int("INDEX"),
  port: Config.Int("PORT"),
  redisUrl: Config.String("REDIS_URL"),
  key: Config.Redacted("KEY")
}))

const host = "127.0.0.1"

// -----------------------------------------------------------------------------
// counting
// -----------------------------------------------------------------------------

const totals = { published: 0, delivered: 0, misordered: 0, gaps: 0, suspicions: 0 }
const latencies: Array<number> = []

/** The highest id from each publisher of each process. */
const highest = Array.from({ length: maxPublishers * processes }, () => -1)

/** All processes of a machine share this clock. */
const micros = (): number => Number(process.hrtime.bigint() / 1000n)

/** A message begins with its id. At a steady rate, it ends with `@` and the time. */
const nextMessage = ({ perSecond, size }: Run, publisher = 0): string => {
  const id = `${(totals.published++ * maxPublishers + publisher) * processes + env.index}`
  return perSecond === undefined ? id.padEnd(size, "x") : id.padEnd(size - timeSize, "x") + timeText()
}

const timeSize = 17
const timeText = (): string => `@${micros()}`.padEnd(timeSize)

const receive = (message: string): void => {
  const id = Number.parseInt(message.slice(0, 12), 10)
  totals.delivered++
  if (id > highest[id % highest.length]!) highest[id % highest.length] = id
  else totals.misordered++
  if (message.at(-timeSize) !== "@" || id % processes === env.index) return
  latencies.push((micros() - Number(message.slice(1 - timeSize))) / 1000)
}

// -----------------------------------------------------------------------------
// orders
// -----------------------------------------------------------------------------

const orders = on(process, "message", { close: ["disconnect"] }) as AsyncIterable<[Order]>

interface Client<E> {
  /** Publishes one message after the other, until a time. */
  readonly publishUntil: (run: Run, publisher: number, end: number) => Effect.Effect<void, E>
  readonly publishMany: (run: Run, count: number) => Effect.Effect<void, E>
  readonly countRumors: Effect.Effect<number>
}

const publishSteadily = Effect.fnUntraced(function*<E>(client: Client<E>, run: Run, perSecond: number) {
  const start = performance.now()
  for (let sent = 0, elapsed = 0; elapsed < run.millis; elapsed = performance.now() - start) {
    const due = Math.floor(elapsed * perSecond / 1000)
    yield* client.publishMany(run, due - sent)
    sent = due
    yield* Effect.sleep(1)
  }
})

const perform = <E>(client: Client<E>, run: Run) => {
  if (run.burst !== undefined) return client.publishMany(run, run.burst)
  if (run.perSecond !== undefined) return publishSteadily(client, run, run.perSecond)
  const end = performance.now() + run.millis
  const publishers = Array.from({ length: run.publishers }, (_, publisher) => client.publishUntil(run, publisher, end))
  return Effect.all(publishers, { concurrency: "unbounded", discard: true })
}

/** Answers each order of the parent process with a report. */
const obey = <E>(client: Client<E>) =>
  Stream.runForEach(
    Stream.fromAsyncIterable(orders, String),
    Effect.fnUntraced(function*([{ run }]) {
      if (run !== undefined) yield* perform(client, run)
      const { system, user } = process.cpuUsage()
      const report = { ...totals, pid: process.pid, cpuMicros: user + system, rumors: yield* client.countRumors }
      process.send!({ ...report, latencies: run === undefined ? latencies.splice(0) : [] } satisfies Report)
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
  // by default, Redis disconnects a subscriber that is 32 MiB behind
  yield* use(() => client.configSet("client-output-buffer-limit", "pubsub 0 0 0"))
  yield* use(() => subscriber.subscribe("bench/Messages", receive))
  const publish = (run: Run, publisher?: number) => client.publish("bench/Messages", nextMessage(run, publisher))
  yield* obey({
    countRumors: Effect.succeed(0),
    publishUntil: (run, publisher, end) =>
      use(async () => {
        while (performance.now() < end) await publish(run, publisher)
      }),
    publishMany: (run, count) =>
      Effect.sync(() => {
        for (let i = 0; i < count; i++) void publish(run)
      })
  })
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

const Node = Layer.provideMerge(
  Messages.layer,
  NodeGossip.layer({
    host,
    cluster: "bench",
    name: `n${env.index}`,
    keys: env.key,
    socket: false,
    port: env.index === 0 ? env.port : 0,
    seeds: [`${host}:${env.port}`]
  })
)

const gossip = Effect.gen(function*() {
  const topic = yield* Messages
  const { awaitMembers, changes } = yield* Membership.Membership
  const onGap = () => Effect.sync(() => void totals.gaps++)
  const messages = yield* topic.subscribe({ onGap })
  yield* messages.pipe(
    Stream.runForEach(({ payload }) => Effect.sync(() => receive(payload))),
    Effect.forkScoped({ startImmediately: true })
  )
  yield* changes.pipe(
    Stream.filter(({ _tag }) => _tag === "Suspected" || _tag === "Died"),
    Stream.runForEach(() => Effect.sync(() => totals.suspicions++)),
    Effect.forkScoped
  )
  yield* awaitMembers(processes)
  const { reports } = yield* Broadcast.Broadcast
  yield* obey({
    countRumors: Effect.map(reports, (all) => [...all.values()].reduce((sum, { published }) => sum + published, 0)),
    publishUntil: Effect.fnUntraced(function*(run, publisher, end) {
      while (performance.now() < end) yield* topic.publish(nextMessage(run, publisher))
    }),
    publishMany: Effect.fnUntraced(function*(run, count) {
      for (let i = 0; i < count; i++) yield* topic.publish(nextMessage(run))
    })
  })
}).pipe(Effect.scoped, Effect.provide(Node), Effect.orDie)

NodeRuntime.runMain(Effect.provideService(env.setup === "redis" ? redis : gossip, References.MinimumLogLevel, "Error"))
