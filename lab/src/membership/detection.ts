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
import type { SimulationEvent } from "@effect-gossip/testkit/SimulationEvent"
import { Effect, Random, Schema } from "effect"
import { createHash } from "node:crypto"
import * as Protocols from "./protocols.ts"

// -----------------------------------------------------------------------------
// model
// -----------------------------------------------------------------------------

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

/** Event counts, split by whether a healthy node or a paused node reported the event. */
export interface Counts {
  readonly byHealthy: number
  readonly byPaused: number
}

/** Number of events about healthy nodes and about paused nodes. */
export interface Falsehoods {
  readonly aboutHealthy: Counts
  readonly aboutPaused: Counts
}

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
  readonly falsePositives: Falsehoods
  /** Like `falsePositives`, but several events about the same incarnation of a member count as one. */
  readonly falseVerdicts: Falsehoods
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

// -----------------------------------------------------------------------------
// a trial
// -----------------------------------------------------------------------------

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
      const truth = new Truth(trial.nodes, paused)
      yield* sim.observe((event) => {
        if (event._tag === "MemberChanged") truth.hear(event)
      })

      // join
      yield* Effect.forEach(sim.nodes, ({ name }) => sim.start(name), { discard: true })
      const until = Effect.fnUntraced(function*(condition: () => boolean) {
        const end = sim.now() + timeout
        while (!condition() && sim.now() < end) yield* sim.advance(pollInterval)
      })
      yield* until(() => truth.joinedAt !== null)

      yield* sim.advance(trial.settle)

      // idle
      const load = yield* measureLoad(sim, trial)

      // window
      const startedAt = sim.now()
      truth.counting = true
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
        const candidates = healthy.slice(1).filter((name) => !truth.isAccused(name))
        if (candidates.length === 0) continue
        const victim = candidates[yield* Random.nextIntBetween(0, candidates.length - 1)]!
        const watchers = healthy.filter((name) => name !== victim)
        const crashedAt = sim.now()
        const down = truth.down(victim)
        yield* sim.crash(victim)
        yield* until(() => watchers.every((name) => down.deadTo.has(name)))
        const since = (at: number | undefined) => at === undefined ? null : at - crashedAt
        detections.push({
          suspected: since(down.suspectedAt),
          first: since(down.firstAt),
          all: watchers.every((name) => down.deadTo.has(name))
            ? Math.max(...watchers.map((name) => down.deadTo.get(name)!)) - crashedAt
            : null
        })
        if (crash === trial.crashes - 1) {
          lastCrashAt = crashedAt
          break
        }
        yield* sim.start(victim)
        const members = yield* sim.knownMembers(victim)
        truth.up(victim, members.find(({ id }) => id === victim)!.incarnation)
        downMillis += sim.now() - crashedAt
        yield* until(() => watchers.every((name) => truth.knows(name, victim)))
      }
      yield* sim.advance(Math.max(0, startedAt + trial.window - sim.now()))
      truth.counting = false
      const endedAt = sim.now()
      if (lastCrashAt !== undefined) downMillis += endedAt - lastCrashAt
      return {
        join: truth.joinedAt,
        detections,
        falsePositives: truth.falsePositives,
        falseVerdicts: truth.falseVerdicts,
        nodeSeconds: (trial.nodes * (endedAt - startedAt) - downMillis) / 1000,
        load,
        traceHash: sim.traceHash()
      }
    }))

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

// maximum additional latency
const grain = 20

/**
 * While a node stalls, the latency of its links is the remaining time of the stall, so that all messages arrive when
 * the stall ends.
 */
const stallMessages: Stall = Effect.fnUntraced(function*(sim, nodes, { latency, pauseFor }) {
  const addresses = sim.nodes.filter(({ name }) => nodes.has(name)).map(({ address }) => address)
  for (let left = pauseFor; left > 0; left -= grain) {
    const setting = yield* sim.network.setLink(addresses, "all", { latency: latency + left })
    yield* Effect.sleep(Math.min(grain, left))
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
    exchangeBytes: after.streamBytesSent - before.streamBytesSent,
    busiest: idle === 0 ? 0 : Math.max(...bytesOf().map((bytes, index) => bytes - bytesBefore[index]!)) * 1000 / idle
  }
})

// -----------------------------------------------------------------------------
// verdicts
// -----------------------------------------------------------------------------

type MemberChanged = Extract<SimulationEvent, { readonly _tag: "MemberChanged" }>

/** The virtual times at which the other nodes noticed that a node had stopped. */
interface Down {
  suspectedAt: number | undefined
  firstAt: number | undefined
  readonly deadTo: Map<string, number>
}

/** Knows which nodes have stopped, and classifies the reports of the other nodes. */
class Truth {
  readonly #pairs: number
  readonly #paused: ReadonlySet<string>
  /**
   * The live members that each node knows. The next two maps contain, for each member, the nodes that suspect it and
   * those that have declared it dead.
   */
  readonly #live = new Map<string, Set<string>>()
  readonly #suspectTo = new Map<string, Set<string>>()
  readonly #deadTo = new Map<string, Set<string>>()
  readonly #down = new Map<string, Down>()
  /** For each restarted node, the first incarnation of its current process. */
  readonly #born = new Map<string, number>()
  readonly #judged = new Set<string>()
  #known = 0
  joinedAt: number | null = null
  counting = false
  readonly falsePositives = noFalsehoods()
  readonly falseVerdicts = noFalsehoods()

  constructor(nodes: number, paused: ReadonlySet<string>) {
    this.#pairs = nodes * (nodes - 1)
    this.#paused = paused
  }

  knows(node: string, member: string): boolean {
    return this.#live.get(node)?.has(member) === true
  }

  /** Returns whether any node suspects the member or has declared it dead. */
  isAccused(member: string): boolean {
    return (this.#deadTo.get(member)?.size ?? 0) > 0 || (this.#suspectTo.get(member)?.size ?? 0) > 0
  }

  /** Records that a node has stopped. */
  down(node: string): Down {
    const down: Down = { suspectedAt: undefined, firstAt: undefined, deadTo: new Map() }
    this.#down.set(node, down)
    this.#live.delete(node)
    for (const observers of this.#deadTo.values()) observers.delete(node)
    for (const observers of this.#suspectTo.values()) observers.delete(node)
    return down
  }

  /** Records that a node has restarted. */
  up(node: string, incarnation: number): void {
    this.#down.delete(node)
    this.#born.set(node, incarnation)
  }

  hear({ at, change, incarnation, member, node }: MemberChanged & { readonly at: number }): void {
    // ignore late events from a stopped process
    if (this.#down.has(node) || member === node) return
    const live = entry(this.#live, node)
    const deadTo = entry(this.#deadTo, member)
    const suspectTo = entry(this.#suspectTo, member)
    switch (change) {
      case "Joined":
      case "Refuted":
      case "Updated":
        deadTo.delete(node)
        suspectTo.delete(node)
        if (live.has(member)) return
        live.add(member)
        if (this.joinedAt === null && ++this.#known === this.#pairs) this.joinedAt = at
        return
      case "Suspected": {
        suspectTo.add(node)
        const down = this.#down.get(member)
        if (down !== undefined) down.suspectedAt ??= at
        return
      }
      case "Died": {
        suspectTo.delete(node)
        if (live.delete(member) && this.joinedAt === null) this.#known--
        const down = this.#down.get(member)
        if (down !== undefined) {
          down.suspectedAt ??= at
          down.firstAt ??= at
          if (!down.deadTo.has(node)) down.deadTo.set(node, at)
          return
        }
        // ignore reports about an earlier process of the node
        if ((incarnation ?? 0) < (this.#born.get(member) ?? 0)) return
        deadTo.add(node)
        if (!this.counting) return
        const about = this.#paused.has(member) ? "aboutPaused" : "aboutHealthy"
        const by = this.#paused.has(node) ? "byPaused" : "byHealthy"
        this.falsePositives[about][by]++
        const verdict = `${member} ${incarnation}`
        if (this.#judged.has(verdict)) return
        this.#judged.add(verdict)
        this.falseVerdicts[about][by]++
        return
      }
    }
  }
}

const noFalsehoods = () => ({
  aboutHealthy: { byHealthy: 0, byPaused: 0 },
  aboutPaused: { byHealthy: 0, byPaused: 0 }
})

const entry = <A>(map: Map<string, Set<A>>, key: string): Set<A> => {
  let set = map.get(key)
  if (set === undefined) map.set(key, set = new Set())
  return set
}

// -----------------------------------------------------------------------------
// figures
// -----------------------------------------------------------------------------

/** Statistics of a distribution, in milliseconds. The statistics are `null` if there are no samples. */
export interface Summary {
  readonly mean: number | null
  readonly median: number | null
  readonly p99: number | null
  readonly max: number | null
}

/** The results of several trials with different seeds. */
export interface Figures {
  readonly runs: number
  readonly detection: {
    readonly crashes: number
    /**
     * Number of crashes that no node has detected within five minutes. `missedByAll` also counts crashes that only some
     * nodes have detected.
     */
    readonly missedByAny: number
    readonly missedByAll: number
    readonly suspectedMillis: Summary
    readonly firstMillis: Summary
    readonly allMillis: Summary
    /** Time between the first and the last detection of the same crash. */
    readonly spreadMillis: Summary
  }
  /** False positives while nodes stall and crash. Rates are per node and hour. */
  readonly falsePositives: {
    readonly nodeHours: number
    readonly aboutHealthyPerNodeHour: number
    readonly aboutPausedPerNodeHour: number
    readonly aboutHealthy: Counts
    readonly aboutPaused: Counts
    readonly verdictsAboutHealthy: Counts
    readonly verdictsAboutPaused: Counts
  }
  /** The traffic of an idle cluster. */
  readonly load: {
    readonly messagesPerNodeSecond: number
    readonly bytesPerNodeSecond: number
    readonly busiestBytesPerSecond: number
    readonly exchangesPerNodeMinute: number
    readonly exchangeBytesPerNodeSecond: number
  }
  readonly join: {
    /** Trials in which the nodes did not know each other within five minutes. */
    readonly missed: number
    readonly millis: Summary
  }
  /** A hash over the traces of all trials. */
  readonly traceHash: string
}

const round = (value: number, digits = 2): number => Number(value.toFixed(digits))

const present = (values: ReadonlyArray<number | null>) => values.filter((value) => value !== null)

/** Returns the mean and the nearest-rank percentiles. */
export const summarize = (values: ReadonlyArray<number | null>): Summary => {
  const sorted = present(values).sort((a, b) => a - b)
  if (sorted.length === 0) return { mean: null, median: null, p99: null, max: null }
  return {
    mean: Math.round(sorted.reduce((sum, value) => sum + value, 0) / sorted.length),
    median: Math.round(quantile(sorted, 0.5)),
    p99: Math.round(quantile(sorted, 0.99)),
    max: Math.round(sorted.at(-1)!)
  }
}

/** Returns a percentile of sorted values, which must not be empty. */
export const quantile = (sorted: ReadonlyArray<number>, share: number): number =>
  sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)]!

/** Combines the results of trials. */
export const figures = (observations: ReadonlyArray<Observation>): Figures => {
  const sum = (of: (observation: Observation) => number) =>
    observations.reduce((total, observation) => total + of(observation), 0)
  const counts = (of: (observation: Observation) => Counts): Counts => ({
    byHealthy: sum((observation) => of(observation).byHealthy),
    byPaused: sum((observation) => of(observation).byPaused)
  })
  const detections = observations.flatMap((observation) => observation.detections)
  const nodeHours = sum(({ nodeSeconds }) => nodeSeconds) / 3600
  const aboutHealthy = counts(({ falsePositives }) => falsePositives.aboutHealthy)
  const aboutPaused = counts(({ falsePositives }) => falsePositives.aboutPaused)
  const perNodeHour = ({ byHealthy, byPaused }: Counts) =>
    nodeHours === 0 ? 0 : round((byHealthy + byPaused) / nodeHours, 4)
  const idle = sum(({ load }) => load.nodeSeconds)
  const perNodeSecond = (of: (load: Observation["load"]) => number) =>
    idle === 0 ? 0 : round(sum(({ load }) => of(load)) / idle)
  return {
    runs: observations.length,
    detection: {
      crashes: detections.length,
      missedByAny: detections.filter(({ first }) => first === null).length,
      missedByAll: detections.filter(({ all }) => all === null).length,
      suspectedMillis: summarize(detections.map(({ suspected }) => suspected)),
      firstMillis: summarize(detections.map(({ first }) => first)),
      allMillis: summarize(detections.map(({ all }) => all)),
      spreadMillis: summarize(detections.map(({ all, first }) => all === null || first === null ? null : all - first))
    },
    falsePositives: {
      nodeHours: round(nodeHours, 3),
      aboutHealthyPerNodeHour: perNodeHour(aboutHealthy),
      aboutPausedPerNodeHour: perNodeHour(aboutPaused),
      aboutHealthy,
      aboutPaused,
      verdictsAboutHealthy: counts(({ falseVerdicts }) => falseVerdicts.aboutHealthy),
      verdictsAboutPaused: counts(({ falseVerdicts }) => falseVerdicts.aboutPaused)
    },
    load: {
      messagesPerNodeSecond: perNodeSecond(({ messages }) => messages),
      bytesPerNodeSecond: perNodeSecond(({ bytes }) => bytes),
      busiestBytesPerSecond: round(Math.max(0, ...observations.map(({ load }) => load.busiest))),
      exchangesPerNodeMinute: round(perNodeSecond(({ exchanges }) => exchanges * 60)),
      exchangeBytesPerNodeSecond: perNodeSecond(({ exchangeBytes }) => exchangeBytes)
    },
    join: {
      missed: observations.filter(({ join }) => join === null).length,
      millis: summarize(observations.map(({ join }) => join))
    },
    traceHash: createHash("sha256").update(observations.map(({ traceHash }) => traceHash).join()).digest("hex")
      .slice(0, 16)
  }
}
