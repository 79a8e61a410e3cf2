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
  SealedTransport,
  Strategy,
  Swim,
  Topic
} from "@effect-gossip/core"
import { Broadcast } from "@effect-gossip/core/Broadcast"
import { UdpTransport } from "@effect-gossip/transport-udp"
import {
  Context,
  Effect,
  Exit,
  Layer,
  Record,
  type Redacted,
  References,
  Schedule,
  Schema,
  Scope,
  Stream
} from "effect"
import { Command, Flag } from "effect/cli"
import { combine } from "../../../packages/core/src/broadcast/internal/strategies/spreadReport.ts"
import * as MedianCounter from "../epidemics/medianCounter.ts"
import * as Piggyback from "../epidemics/piggyback.ts"
import { allHold, type Check, checksTable, report } from "../shared/checks.ts"
import { int, json } from "../shared/flags.ts"
import { max, median, quantile } from "../shared/statistics.ts"
import { cpuMillis } from "../shared/usage.ts"

class Load extends Topic.Service<Load>()("bench/Load", {
  payload: Schema.Struct({ n: Schema.Int, body: Schema.Uint8Array })
}) {}

const strategies = {
  "direct-mail-with-repair": DirectMailWithRepair.layer(),
  "direct-mail": DirectMail.layer(),
  "rumor-mongering": RumorMongering.layer(),
  "push-then-pull": PushThenPull.layer(),
  "median-counter": Layer.succeed(Strategy.Strategy, MedianCounter.make({ roundInterval: 200 })),
  piggyback: Layer.succeed(Strategy.Strategy, Piggyback.make())
}

const defaultStrategy = "direct-mail-with-repair"

interface Options {
  readonly nodes: number
  readonly publishes: number
  /** Size of a payload, in bytes. */
  readonly size: number
  readonly strategy: keyof typeof strategies
  /** Milliseconds between one message reaching all nodes and the next message being published. */
  readonly pause: number
  readonly keys: Redacted.Redacted | undefined
}

/** Maximum time until a message has reached all nodes. */
const timeoutMillis = 10_000

/** Size of the payload without its body, in bytes. */
const overhead = 16

/** Starts a node in its own scope, so that all nodes can leave at the same time. */
const start = Effect.fnUntraced(function*(
  scope: Scope.Scope,
  name: string,
  seed: string | undefined,
  { keys, strategy }: Options
) {
  const node = Gossip.layer({ name, keys, seeds: seed === undefined ? undefined : [seed] }).pipe(
    Layer.provide([strategies[strategy], Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 })])
  )
  const layer = Layer.provideMerge(Load.layer, node)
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
        yield* Effect.timeoutOption(all, timeoutMillis)
        return times.map((time) => time - began)
      })
  }
})

const measure = Effect.fnUntraced(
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
      // a node that has not received the message counts with the timeout
      while (times.length < nodes.length) times.push(timeoutMillis)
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
      t50Ms: median(quantiles.t50),
      // among fewer than 100 nodes, 99% of them are all of them
      t99Ms: nodes.length < 100 ? null : median(quantiles.t99),
      t100Ms: median(quantiles.t100),
      t100WorstMs: max(quantiles.t100),
      // measure CPU time, because other processes hardly affect it
      cpuMsPerPublish: median(cpu),
      payloadPerNode: (after.payloadMessages - before.payloadMessages) / each,
      redundantPerNode: (after.redundant - before.redundant) / each,
      controlMessagesPerNode: (after.controlMessages - before.controlMessages) / each,
      controlBytesPerNode: (after.controlBytes - before.controlBytes) / each,
      delivered: heard.copies(),
      strategy
    }
  },
  Effect.scoped,
  Effect.provideService(References.MinimumLogLevel, "Warn")
)

const checksOf = (figures: Effect.Success<ReturnType<typeof measure>>): ReadonlyArray<Check> => [
  { title: "reached all nodes", value: figures.complete, unit: "messages", atLeast: figures.publishes },
  { title: "time to half of the nodes, median", value: figures.t50Ms, unit: "ms" },
  ...figures.t99Ms === null ? [] : [{ title: "time to 99% of the nodes, median", value: figures.t99Ms, unit: "ms" }],
  { title: "time to all nodes, median", value: figures.t100Ms, unit: "ms" },
  { title: "time to all nodes, slowest message", value: figures.t100WorstMs, unit: "ms" },
  { title: "CPU time of all nodes, median", value: figures.cpuMsPerPublish, unit: "ms" },
  {
    title: "copies of a message",
    value: figures.payloadPerNode,
    unit: "per node",
    // the strategies that gossip send several copies on purpose
    atMost: figures.strategy === defaultStrategy ? 1.1 : undefined
  },
  { title: "redundant copies", value: figures.redundantPerNode, unit: "per node" },
  { title: "control messages", value: figures.controlMessagesPerNode, unit: "per node" },
  { title: "control bytes", value: figures.controlBytesPerNode, unit: "per node" }
]

export const broadcastCommand = Command.make(
  "broadcast",
  {
    nodes: int("nodes", "Nodes, each on UDP in this process", { min: 2, max: 500, default: 64 }),
    publishes: int("publishes", "How many messages are published, one after another", {
      min: 1,
      max: 100_000,
      default: 100
    }),
    size: int("size", "Bytes of a payload", { min: 16, max: 1_000_000, default: 100 }),
    pause: int("pause", "Milliseconds between a message that has arrived everywhere and the next", {
      min: 0,
      max: 60_000,
      default: 50
    }),
    strategy: Flag.Literals("strategy", Record.keys(strategies)).pipe(
      Flag.withDescription("Spread the messages with this strategy"),
      Flag.withDefault(defaultStrategy)
    ),
    key: Flag.Boolean("key").pipe(Flag.withDescription("Give the nodes a cluster key"), Flag.withDefault(false)),
    json
  },
  Effect.fnUntraced(function*({ json, key, ...options }) {
    const keys = key ? yield* SealedTransport.generateKey : undefined
    const figures = yield* measure({ ...options, keys })
    const checks = checksOf(figures)
    const title = `Messages of ${options.size} bytes among ${options.nodes} nodes on UDP, with ${options.strategy}`
    yield* report({ tables: [checksTable(title, checks)], figures, holds: allHold(checks) }, json)
  })
).pipe(Command.withDescription("Measure how soon a message reaches many nodes over UDP: about 20 seconds"))
