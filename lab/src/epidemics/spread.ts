/**
 * Spreads one rumor among many nodes, and measures the result. Each node is only the production state machine of the
 * broadcast, in an `Experiment`. Its rumors never expire, as in the papers. Apart from that and from synchronous rounds,
 * the nodes must have only settings that a user can choose, because we publish their figures.
 *
 * - **Synchronous** runs follow the papers: the rounds of all nodes start at the same time, and messages take hardly
 *   any time. The origin publishes in round 0, and the first contacts are in round 1.
 * - **Asynchronous** runs are realistic: each node starts its rounds at a different time. The median latency of a
 *   message is a twentieth of a round, and the 99th percentile is a quarter of a round.
 *
 * Times are in rounds. In synchronous runs, a time is the number of the round. In asynchronous runs, it is the time
 * divided by the duration of a round.
 */
import * as Broadcast from "@effect-gossip/core/Broadcast"
import * as PeerSelection from "@effect-gossip/core/PeerSelection"
import * as Latency from "@effect-gossip/testkit/Latency"
import * as BroadcastMachine from "../../../packages/core/src/broadcast/internal/machine.ts"
import { combine, type SpreadReport } from "../../../packages/core/src/broadcast/internal/strategies/spreadReport.ts"
import * as Experiment from "./Experiment.ts"
import * as Strategies from "./strategies.ts"

const { quietRounds } = Strategies

// -----------------------------------------------------------------------------
// model
// -----------------------------------------------------------------------------

export type Timing = "synchronous" | "asynchronous"

export type Selection = "uniform" | "spatial" | "shuffled-round-robin" | "ring"

export const selections: { readonly [name in Selection]: PeerSelection.PeerSelection } = {
  uniform: PeerSelection.uniform,
  spatial: PeerSelection.spatial,
  "shuffled-round-robin": PeerSelection.shuffledRoundRobin,
  ring: PeerSelection.ring
}

/** The options of a run, without its seed. */
export interface Setting {
  readonly nodes: number
  readonly strategy: Strategies.StrategySetting
  /** If set, each node also runs anti-entropy. */
  readonly antiEntropy?: Strategies.AntiEntropySetting | undefined
  readonly selection: Selection
  /** Number of the nodes that form a second network behind one link. Each network is a zone. Default: no zones. */
  readonly remote?: number | undefined
  /** Share of datagrams that are lost. */
  readonly loss: number
  readonly timing: Timing
  /** Duration of a round in milliseconds. It can affect a result in rounds, because the timeouts of a node are fixed. */
  readonly roundMillis: number
  /** Size of the payload in bytes. */
  readonly payload: number
  /** If true, the run ends when all nodes have the rumor. If false, it ends when no node sends the rumor any more. */
  readonly untilAllKnow: boolean
  /** Maximum number of rounds. */
  readonly atMost: number
}

/** The defaults of a run. */
export const defaults = {
  selection: "uniform",
  loss: 0,
  timing: "synchronous",
  roundMillis: Strategies.roundMillis,
  payload: 100,
  untilAllKnow: false,
  atMost: 1000
} satisfies Partial<Setting> as Omit<Setting, "nodes" | "strategy">

/** The results of a run. */
export interface Run {
  /** Number of nodes with the rumor at the end, including the origin. */
  readonly heard: number
  /**
   * Number of messages with the payload. `redundant` counts payloads that arrived at nodes that already had the rumor,
   * and `control` counts messages without the payload.
   */
  readonly payload: number
  readonly redundant: number
  readonly control: number
  readonly payloadBytes: number
  readonly controlBytes: number
  /** Number of messages that the busiest node has sent. */
  readonly busiest: number
  /**
   * Mean time until a node got the rumor. `delayLast` is the time until the last node got it. Both values leave out the
   * origin.
   */
  readonly delayAverage: number
  readonly delayLast: number
  /** Maximum number of hops. */
  readonly hops: number
  /** Number of nodes with the rumor at the end of each round, from round 0 on. */
  readonly curve: ReadonlyArray<number>
  /** The times at which 0%, 2%, …, 100% of the nodes had the rumor. */
  readonly milestones: ReadonlyArray<number>
  /** With {@link Setting.remote}: the mean number of anti-entropy comparisons that cross the link in a round. */
  readonly linkComparisons?: number
}

/** Number of steps in {@link Run.milestones}. */
export const milestoneSteps = 50

// -----------------------------------------------------------------------------
// a run
// -----------------------------------------------------------------------------

/** Number of rounds before the rumor is published. In this time, all nodes start their rounds. */
const warmUp = 3

/** Records when the nodes get the rumor. The fields have the meanings that they have in {@link Run}. */
class Arrivals {
  heard = 0
  delayLast = 0
  readonly milestones: Array<number> = []
  readonly #nodes: number
  #delaySum = 0

  constructor(nodes: number) {
    this.#nodes = nodes
  }

  get delayAverage(): number {
    return this.heard <= 1 ? 0 : this.#delaySum / (this.heard - 1)
  }

  record(delay: number): void {
    this.heard++
    this.#delaySum += delay
    this.delayLast = delay
    while (this.heard * milestoneSteps >= this.milestones.length * this.#nodes) this.milestones.push(delay)
  }
}

/** The state of a run at the end of a round. */
interface Round {
  readonly heard: number
  readonly report: SpreadReport
  /** Whether a node has got the rumor, or has sent its payload, in this round. */
  readonly isActive: boolean
  readonly hasPendingRequests: boolean
}

/**
 * Returns whether a run ends after these rounds. Unless the setting ends it earlier, it ends when the rumor has died
 * out: since the last active round, enough rounds were quiet. A round in which a node awaits a response is not quiet.
 */
const isFinished = (setting: Setting, rounds: ReadonlyArray<Round>): boolean => {
  if (rounds.length > setting.atMost) return true
  if (setting.untilAllKnow && rounds.at(-1)?.heard === setting.nodes) return true
  const sinceActive = rounds.slice(rounds.findLastIndex((round) => round.isActive) + 1)
  const quiet = sinceActive.filter((round) => !round.hasPendingRequests)
  return quiet.length >= quietRoundsNeeded(setting)
}

/** Nodes that poll random peers can still find the rumor after many quiet rounds, so their runs wait longer. */
const quietRoundsNeeded = ({ antiEntropy, strategy }: Setting): number => {
  const isPolling = Strategies.polls(strategy) || antiEntropy !== undefined
  return isPolling ? quietRounds.polling * (antiEntropy?.interval ?? 1) : quietRounds.silent
}

/** Runs a setting. The same seed gives the same run. */
export const observe = (setting: Setting, seed: string): Run => {
  const { antiEntropy, nodes, remote = 0, roundMillis, timing } = setting
  const isSynchronous = timing === "synchronous"
  const strategy = Strategies.make(setting.strategy, roundMillis)
  const publishedAt = isSynchronous ? 0 : warmUp * roundMillis
  const arrivals = new Arrivals(nodes)
  const onRumor = (): void => {
    const delay = (experiment.now - publishedAt) / roundMillis
    arrivals.record(isSynchronous ? Math.floor(delay) : delay)
  }
  const protocol = BroadcastMachine.makeProtocol({
    ...Broadcast.defaults,
    retention: Infinity,
    dedupWindow: Infinity,
    antiEntropy: Strategies.antiEntropyOptions(antiEntropy, roundMillis),
    pacing: isSynchronous ? { phase: 0 } : undefined,
    selection: selections[setting.selection],
    strategy,
    onRumor
  })
  const networkOf = (node: number) => node < nodes - remote ? "local" : "remote"
  const experiment = Experiment.makeUnsafe({
    nodes,
    seed,
    loss: setting.loss,
    zone: remote > 0 ? networkOf : undefined,
    latency: isSynchronous
      ? Experiment.defaultLatency
      : Latency.logNormal({ median: roundMillis / 20, p99: roundMillis / 4 }),
    machine: (context) => protocol.make(context, undefined)
  })

  if (!isSynchronous) experiment.run({ until: publishedAt })
  let crossings = 0
  experiment.onDatagram((from, to, messages) => {
    // with a single rumor, a comparison has one digest
    if (networkOf(from) !== networkOf(to) && messages.some(({ _tag }) => _tag === "RumorDigest")) crossings++
  })
  const before = tally(experiment.machines)
  experiment.step(0, (machine) => machine.publish("lab", new Uint8Array(setting.payload)))

  const rounds: Array<Round> = []
  while (!isFinished(setting, rounds)) {
    const nextRoundAt = publishedAt + (rounds.length + 1) * roundMillis
    experiment.run({ until: nextRoundAt - Experiment.defaultLatency })
    const previous = rounds.at(-1) ?? { heard: 0, report: before }
    const report = tally(experiment.machines)
    rounds.push({
      heard: arrivals.heard,
      report,
      isActive: arrivals.heard > previous.heard || report.payloadMessages > previous.report.payloadMessages,
      hasPendingRequests: experiment.machines.some(({ pendingRequests }) => pendingRequests > 0)
    })
  }

  // take the report of the last active round, so that later pulls do not count
  const last = rounds.findLast((round) => round.isActive)?.report ?? before
  return {
    heard: arrivals.heard,
    payload: last.payloadMessages,
    redundant: last.redundant,
    control: last.controlMessages - before.controlMessages,
    payloadBytes: last.payloadBytes,
    controlBytes: last.controlBytes - before.controlBytes,
    busiest: Math.max(...experiment.machines.map((machine) => {
      const { controlMessages, payloadMessages } = tally([machine])
      return controlMessages + payloadMessages
    })),
    delayAverage: arrivals.delayAverage,
    delayLast: arrivals.delayLast,
    hops: last.hopsMax,
    curve: rounds.map((round) => round.heard),
    milestones: arrivals.milestones,
    // round 0 has no comparisons
    ...remote > 0 && { linkComparisons: crossings / (rounds.length - 1) }
  }
}

/** Runs a setting once for each seed. */
export const observeSeeds = (job: { readonly setting: Setting; readonly seeds: ReadonlyArray<string> }) =>
  job.seeds.map((seed) => observe(job.setting, seed))

/** The task for the pool of threads. */
export const task = { module: import.meta.url, run: observeSeeds }

/** Combines the reports of all nodes. */
const tally = (machines: ReadonlyArray<BroadcastMachine.BroadcastMachine>): SpreadReport => combine(reportsOf(machines))

function* reportsOf(machines: ReadonlyArray<BroadcastMachine.BroadcastMachine>) {
  for (const machine of machines) yield* machine.reports().values()
}
