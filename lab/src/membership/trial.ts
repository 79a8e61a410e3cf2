/**
 * Measures how well a membership protocol detects failures. The lab simulates clusters of real nodes, in which some
 * nodes stall and some crash.
 *
 * A trial is one cluster, in four phases:
 *
 * 1. **join**: all nodes start at the same time, with the first one as their seed. The phase ends when each node knows
 *    all others.
 * 2. **settle**: the nodes spread their remaining updates.
 * 3. **idle**: nothing happens. The traffic in this phase is reported as the load.
 * 4. **window**: `paused` nodes stall together for `pauseFor`, run for `pauseGap`, and so on. Meanwhile healthy nodes
 *    crash, one after another, at random times. The first node and suspected nodes do not crash. Each crashed node
 *    except the last one restarts once all healthy nodes have declared it dead.
 *
 * A stall affects either the whole process (`Fault.pause`) or only its messages, as in the experiments of the Lifeguard
 * paper. In the second case, the timers of the process continue, but its messages in both directions wait until the
 * stall ends.
 *
 * The results come from the `MemberChanged` events of the simulation, so they are exact to the millisecond. A
 * **detection** is a `Died` event about a stopped node. A **false positive** is a `Died` event about a running process.
 * As in the Lifeguard paper, each event counts. The lab also counts **verdicts**: if several nodes declare the same
 * incarnation of a member dead, this is one verdict.
 */
import type { SimulatedNetworkError } from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { Effect, Random, Schema } from "effect"
import { type FalsePositives, Observer } from "./observer.ts"
import * as Protocols from "./protocols.ts"

const int = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))
const number = (minimum: number, maximum: number) => Schema.Finite.check(Schema.isBetween({ minimum, maximum }))

const hour = 3_600_000

/** Valid values of each option. Times are in milliseconds. */
export const limits = {
  nodes: int(2, 1000),
  /** Share of packets that are lost. */
  loss: number(0, 0.95),
  /** Latency of a datagram, a request or a response. */
  latency: number(0, 10_000),
  paused: int(0, 999),
  /** `process`: the whole process stalls, as during a long garbage collection. `messages`: only its messages stall. */
  stall: Schema.Literals(["process", "messages"]),
  pauseFor: number(1, hour),
  pauseGap: number(1, hour),
  crashes: int(0, 1000),
  settle: number(0, hour),
  idle: number(0, hour),
  window: number(0, 24 * hour)
}

/** The options of one trial. */
export const Trial = Schema.Struct({
  protocol: Schema.Literals(Protocols.names),
  /** Options of the membership protocol. */
  settings: Schema.Record(Schema.String, Schema.Union([Schema.String, Schema.Finite, Schema.Boolean])),
  ...limits,
  seed: Schema.String
}).check(
  Schema.makeFilter((trial) =>
    trial.paused + (trial.crashes > 0 ? 1 : 0) < trial.nodes
      ? undefined
      : `${trial.paused} of ${trial.nodes} nodes cannot be paused: the first node${
        trial.crashes > 0 ? " and one that crashes" : ""
      } must stay healthy`
  )
)

export type Trial = typeof Trial.Type

/** The defaults of a trial. */
export const defaults = {
  settings: {},
  nodes: 32,
  loss: 0,
  latency: 1,
  paused: 0,
  stall: "process",
  pauseFor: 10_000,
  pauseGap: 1000,
  crashes: 1,
  settle: 30_000,
  idle: 30_000,
  window: 60_000
} satisfies Partial<Trial> as Omit<Trial, "protocol" | "seed">

/**
 * How fast one crash was detected. Times are in milliseconds after the crash, and `null` if the detection took longer
 * than five minutes.
 */
export interface Detection {
  /** Time until the first node suspected the crashed node or declared it dead. */
  readonly suspected: number | null
  /** Time until the first node declared the crashed node dead. */
  readonly first: number | null
  /** Time until all healthy nodes had declared it dead. */
  readonly all: number | null
}

/** The results of a trial. */
export interface Observation {
  /** Time until all nodes knew each other, in milliseconds. `null` if this took longer than five minutes. */
  readonly join: number | null
  readonly detections: ReadonlyArray<Detection>
  /** Number of `Died` events about running processes. */
  readonly falsePositives: FalsePositives
  /** Like `falsePositives`, but several events about the same incarnation of a member count as one. */
  readonly falseVerdicts: FalsePositives
  /** Sum of the time that each node was running while false positives were counted, in seconds. Stalls are included. */
  readonly nodeSeconds: number
  readonly load: {
    readonly nodeSeconds: number
    readonly messages: number
    readonly bytes: number
    readonly exchanges: number
    readonly exchangeBytes: number
    /** Bytes per second that the busiest node sends. */
    readonly busiest: number
  }
  /** A hash of the whole trace. */
  readonly traceHash: string
}

const timeout = 300_000
const pollInterval = 100

/** Runs a trial. The same options give the same results. */
export const observe = (trial: Trial): Observation =>
  Simulation.runSync({
    nodes: trial.nodes,
    seed: trial.seed,
    link: { loss: trial.loss, latency: trial.latency },
    parts: Protocols.get(trial.protocol).layer(trial.settings),
    atMost: "30 days",
    start: false,
    trace: true
  }, (sim) =>
    Effect.gen(function*() {
      const names = sim.nodes.map(({ name }) => name)
      const paused = new Set(names.slice(trial.nodes - trial.paused))
      const healthy = names.filter((name) => !paused.has(name))
      const observer = new Observer(trial.nodes, paused)
      yield* sim.observe((event) => {
        if (event._tag === "MemberChanged") observer.recordChange(event)
      })

      // join
      yield* Effect.forEach(sim.nodes, ({ name }) => sim.start(name), { discard: true })
      yield* advanceUntil(sim, () => observer.joinedAt !== null)

      yield* sim.advance(trial.settle)

      // idle
      const load = yield* measureLoad(sim, trial)

      // window
      const startedAt = sim.now()
      observer.isCounting = true
      if (paused.size > 0) {
        const cycle = Effect.andThen(
          trial.stall === "process" ? stallProcesses(sim, paused, trial) : stallMessages(sim, paused, trial),
          Effect.sleep(trial.pauseGap)
        )
        yield* Effect.forkScoped(Effect.orDie(Effect.forever(cycle)))
      }
      const detections: Array<Detection> = []
      let downMillis = 0
      let lastCrashAt: number | undefined
      for (let crash = 0; crash < trial.crashes; crash++) {
        // wait for a random time, so that the crash does not depend on probes and pauses
        const slack = Math.max(10_000, Math.min(trial.pauseFor + trial.pauseGap, 60_000))
        yield* sim.advance(yield* Random.nextIntBetween(0, slack))
        // choose a node that nobody suspects, because the detection time would otherwise be too short
        const candidates = healthy.slice(1).filter((name) => !observer.isAccused(name))
        if (candidates.length === 0) continue
        const victim = candidates[yield* Random.nextIntBetween(0, candidates.length - 1)]!
        const watchers = healthy.filter((name) => name !== victim)
        const crashedAt = sim.now()
        detections.push(yield* crashAndDetect(sim, observer, victim, watchers))
        if (crash === trial.crashes - 1) {
          lastCrashAt = crashedAt
          break
        }
        yield* sim.start(victim)
        const members = yield* sim.knownMembers(victim)
        observer.recordRestart(victim, members.find(({ id }) => id === victim)!.incarnation)
        downMillis += sim.now() - crashedAt
        yield* advanceUntil(sim, () => watchers.every((name) => observer.knows(name, victim)))
      }
      yield* sim.advance(Math.max(0, startedAt + trial.window - sim.now()))
      observer.isCounting = false
      const endedAt = sim.now()
      if (lastCrashAt !== undefined) downMillis += endedAt - lastCrashAt
      return {
        join: observer.joinedAt,
        detections,
        falsePositives: observer.falsePositives,
        falseVerdicts: observer.falseVerdicts,
        nodeSeconds: (trial.nodes * (endedAt - startedAt) - downMillis) / 1000,
        load,
        traceHash: sim.traceHash()
      }
    }))

/** The task for the pool of threads. */
export const task = { module: import.meta.url, run: observe }

/** Advances the time until the condition holds, but by five minutes at most. */
const advanceUntil = Effect.fnUntraced(function*(sim: Simulation.Simulation, condition: () => boolean) {
  const end = sim.now() + timeout
  while (!condition() && sim.now() < end) yield* sim.advance(pollInterval)
})

/** Crashes a node, and waits until all watchers have declared it dead. */
const crashAndDetect = Effect.fnUntraced(function*(
  sim: Simulation.Simulation,
  observer: Observer,
  victim: string,
  watchers: ReadonlyArray<string>
) {
  const crashedAt = sim.now()
  const outage = observer.recordCrash(victim)
  const isKnownToAll = () => watchers.every((name) => outage.declaredDeadBy.has(name))
  yield* sim.crash(victim)
  yield* advanceUntil(sim, isKnownToAll)
  const lastAt = isKnownToAll() ? Math.max(...watchers.map((name) => outage.declaredDeadBy.get(name)!)) : undefined
  const sinceCrash = (at: number | undefined) => at === undefined ? null : at - crashedAt
  return { suspected: sinceCrash(outage.suspectedAt), first: sinceCrash(outage.firstAt), all: sinceCrash(lastAt) }
})

type Stall = (
  sim: Simulation.Simulation,
  nodes: ReadonlySet<string>,
  trial: Trial
) => Effect.Effect<void, Simulation.SimulationError | SimulatedNetworkError>

const stallProcesses: Stall = (sim, nodes, { pauseFor }) =>
  Effect.andThen(
    Effect.forEach(nodes, (node) => sim.inject({ _tag: "Pause", node, at: 0, for: pauseFor }), { discard: true }),
    Effect.sleep(pauseFor)
  )

/** The latency of a stalled link is lowered in steps of this many milliseconds, so a message is at most this late. */
const stallStep = 20

/**
 * While a node stalls, the latency of its links is the remaining time of the stall, so that all messages arrive when
 * the stall ends.
 */
const stallMessages: Stall = Effect.fnUntraced(function*(sim, nodes, { latency, pauseFor }) {
  const addresses = sim.nodes.filter(({ name }) => nodes.has(name)).map(({ address }) => address)
  for (let left = pauseFor; left > 0; left -= stallStep) {
    const setting = yield* sim.network.setLink(addresses, "all", { latency: latency + left })
    yield* Effect.sleep(Math.min(stallStep, left))
    yield* setting.reset
  }
})

/** Measures the traffic of an idle cluster. */
const measureLoad = Effect.fnUntraced(function*(sim: Simulation.Simulation, { idle, nodes }: Trial) {
  const bytesOf = () => sim.nodes.map(({ address }) => sim.network.countersOf(address).datagramBytesSent)
  const [before, bytesBefore] = [sim.network.totals(), bytesOf()]
  yield* sim.advance(idle)
  const after = sim.network.totals()
  return {
    nodeSeconds: nodes * idle / 1000,
    messages: after.datagramsSent - before.datagramsSent,
    bytes: after.datagramBytesSent - before.datagramBytesSent,
    exchanges: after.connections - before.connections,
    exchangeBytes: after.connectionBytesSent - before.connectionBytesSent,
    busiest: idle === 0 ? 0 : Math.max(...bytesOf().map((bytes, index) => bytes - bytesBefore[index]!)) * 1000 / idle
  }
})
