/**
 * Measures how fast a message reaches all nodes, and how many copies are sent. All nodes run in this process and use
 * UDP.
 */
import {
  DirectMail,
  DirectMailWithRepair,
  Gossip,
  Membership,
  PushThenPull,
  RumorMongering,
  Strategy,
  Swim,
  Topic
} from "@effect-gossip/core"
import { Broadcast } from "@effect-gossip/core/Broadcast"
import type { LocalNode } from "@effect-gossip/core/LocalNode"
import { UdpTransport } from "@effect-gossip/transport-udp"
import { Context, Duration, Effect, Exit, Layer, References, Schedule, Schema, Scope, Stream } from "effect"
import { combine } from "../../../packages/core/src/broadcast/internal/strategies/spreadReport.ts"
import * as MedianCounter from "../epidemics/medianCounter.ts"
import * as Piggyback from "../epidemics/piggyback.ts"

class Load extends Topic.Service<Load>()("bench/Load", {
  payload: Schema.Struct({ n: Schema.Int, body: Schema.Uint8Array })
}) {}

export const strategies = {
  "direct-mail-with-repair": DirectMailWithRepair.layer(),
  "direct-mail": DirectMail.layer(),
  "rumor-mongering": RumorMongering.layer(),
  "push-then-pull": PushThenPull.layer(),
  "median-counter": Layer.succeed(Strategy.Strategy, MedianCounter.make({ roundInterval: 200 })),
  piggyback: Layer.succeed(Strategy.Strategy, Piggyback.make())
}

export type Strategy = keyof typeof strategies

export interface Options {
  readonly nodes: number
  readonly publishes: number
  /** Size of a payload, in bytes. */
  readonly size: number
  readonly strategy: Strategy
  /** Delay between one message reaching all nodes and the next message being published. */
  readonly pause: Duration.Input
  /** Makes a node. Default: `Gossip.layer` with `Swim`, without a cluster key. */
  readonly node?: (name: string, seed: string | undefined) => ReturnType<typeof plainNode>
}

/** Maximum time until a message has reached all nodes. */
const timeout = Duration.seconds(10)

/** Size of the payload without its body, in bytes. */
const overhead = 16

const quantile = (sorted: ReadonlyArray<number>, share: number): number =>
  sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)]!

const median = (values: Array<number>): number => quantile(values.sort((a, b) => a - b), 0.5)

const round = (value: number, digits = 2): number => Number(value.toFixed(digits))

const plainNode = (
  name: string,
  seed: string | undefined
): Layer.Layer<Broadcast | LocalNode | Membership.Membership, Error> =>
  Gossip.layer({ name, ...(seed !== undefined && { seeds: [seed] }) }).pipe(
    Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 })])
  )

/** Starts a node in its own scope, so that all nodes can leave at the same time. */
const start = Effect.fnUntraced(function*(
  scope: Scope.Scope,
  name: string,
  seed: string | undefined,
  { node = plainNode, strategy }: Options
) {
  const layer = Load.layer.pipe(Layer.provideMerge(Layer.provide(node(name, seed), strategies[strategy])))
  return yield* Layer.buildWithScope(layer, yield* Scope.fork(scope, "sequential"))
})

type Node = Effect.Success<ReturnType<typeof start>>

const reportOf = Effect.fnUntraced(function*(nodes: ReadonlyArray<Node>) {
  const reports = yield* Effect.forEach(nodes, (node) => Context.get(node, Broadcast).reports)
  return combine(reports.flatMap((report) => [...report.values()]))
})

const areAgreed = (nodes: ReadonlyArray<Node>) =>
  Effect.map(
    Effect.forEach(nodes, (node) => Context.get(node, Membership.Membership).members),
    (views) => views.every((view) => view.filter(({ status }) => status === "Alive").length === nodes.length)
  )

/** Records when each node receives each message. */
const listen = Effect.fnUntraced(function*(nodes: ReadonlyArray<Node>) {
  let current = -1
  let times: Array<number> = []
  let copies = 0
  let done: () => void = () => {}
  for (const node of nodes) {
    yield* Context.get(node, Load).messages.pipe(
      Stream.filter((message) => "payload" in message),
      Stream.runForEach(({ payload }) =>
        Effect.sync(() => {
          copies++
          if (payload.n !== current) return
          times.push(performance.now())
          if (times.length === nodes.length) done()
        })
      ),
      Effect.forkScoped({ startImmediately: true })
    )
  }
  return {
    copies: () => copies,
    /** Publishes a message. Returns the time that each node needed to receive the message, in ascending order. */
    timesOf: <E>(n: number, publish: Effect.Effect<void, E>) =>
      Effect.gen(function*() {
        current = n
        times = []
        const all = Effect.callback<void>((resume) => {
          done = () => resume(Effect.void)
          if (times.length === nodes.length) done()
        })
        const began = performance.now()
        yield* publish
        yield* Effect.timeoutOption(all, timeout)
        return times.map((time) => time - began)
      })
  }
})

const cpuMillis = (): number => {
  const { system, user } = process.cpuUsage()
  return (system + user) / 1000
}

export const measure = Effect.fnUntraced(
  function*(options: Options) {
    const { publishes, size, strategy } = options
    const scope = yield* Effect.acquireRelease(Scope.make("parallel"), (scope) => Scope.close(scope, Exit.void))
    const first = yield* start(scope, "n0", undefined, options)
    const seed = (yield* Context.get(first, Membership.Membership).self).address
    const nodes = [first]
    for (let index = 1; index < options.nodes; index++) nodes.push(yield* start(scope, `n${index}`, seed, options))
    yield* areAgreed(nodes).pipe(
      Effect.repeat({ until: (isAgreed) => isAgreed, schedule: Schedule.spaced("100 millis") }),
      Effect.timeout("1 minute")
    )
    // wait until the traffic caused by joining has ended
    yield* Effect.sleep("3 seconds")
    const heard = yield* listen(nodes)
    const body = new Uint8Array(Math.max(0, size - overhead))
    const quantiles = { t50: [] as Array<number>, t99: [] as Array<number>, t100: [] as Array<number> }
    const cpu: Array<number> = []
    let complete = 0
    const before = yield* reportOf(nodes)
    for (let n = 0; n < publishes; n++) {
      const publisher = Context.get(nodes[n % nodes.length]!, Load)
      const cpuBefore = cpuMillis()
      const times = yield* heard.timesOf(n, Effect.orDie(publisher.publish({ n, body })))
      cpu.push(cpuMillis() - cpuBefore)
      if (times.length === nodes.length) complete++
      // use an infinite delay for each node that has not received the message
      while (times.length < nodes.length) times.push(Infinity)
      quantiles.t50.push(quantile(times, 0.5))
      quantiles.t99.push(quantile(times, 0.99))
      quantiles.t100.push(quantile(times, 1))
      yield* Effect.sleep(options.pause)
    }
    // wait, so that late repairs of the last message are counted as well
    yield* Effect.sleep("3 seconds")
    const after = yield* reportOf(nodes)
    const each = publishes * nodes.length
    return {
      nodes: nodes.length,
      publishes,
      complete,
      t50Ms: round(median(quantiles.t50)),
      t99Ms: round(median(quantiles.t99)),
      t100Ms: round(median(quantiles.t100)),
      t100WorstMs: round(Math.max(...quantiles.t100)),
      // measure CPU time, because other processes hardly affect it
      cpuMsPerPublish: round(median(cpu)),
      payloadPerNode: round((after.payloadMessages - before.payloadMessages) / each, 4),
      redundantPerNode: round((after.redundant - before.redundant) / each, 4),
      controlMessagesPerNode: round((after.controlMessages - before.controlMessages) / each, 2),
      controlBytesPerNode: round((after.controlBytes - before.controlBytes) / each, 1),
      delivered: heard.copies(),
      strategy
    }
  },
  Effect.scoped,
  Effect.provideService(References.MinimumLogLevel, "Warn")
)
