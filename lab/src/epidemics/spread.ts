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
import * as Experiment from "../experiment/Experiment.ts"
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

/** Runs a setting. The same seed gives the same run. */
export const observe = (setting: Setting, seed: string): Run => {
  const { antiEntropy, atMost, nodes, remote = 0, roundMillis, timing } = setting
  const isSynchronous = timing === "synchronous"
  const strategy = Strategies.make(setting.strategy, roundMillis)
  const milestones: Array<number> = []
  let heard = 0
  let delaySum = 0
  let delayLast = 0
  let publishedAt = 0
  const onRumor = () => {
    heard++
    const late = (experiment.now - publishedAt) / roundMillis
    const delay = isSynchronous ? Math.floor(late) : late
    delaySum += delay
    delayLast = delay
    while (heard * milestoneSteps >= milestones.length * nodes) milestones.push(delay)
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
      ? Experiment.wave
      : Latency.logNormal({ median: roundMillis / 20, p99: roundMillis / 4 }),
    machine: (context) => protocol.make(context, undefined)
  })

  if (!isSynchronous) {
    publishedAt = warmUp * roundMillis
    experiment.run({ until: publishedAt })
  }
  let crossings = 0
  experiment.onDatagram((from, to, messages) => {
    // with a single rumor, a comparison has one digest
    if (networkOf(from) !== networkOf(to) && messages.some(({ _tag }) => _tag === "RumorDigest")) crossings++
  })
  const before = tally(experiment.machines)
  experiment.step(0, (machine) => machine.publish("lab", new Uint8Array(setting.payload)))

  const curve: Array<number> = []
  const limit = Strategies.polls(setting.strategy) || antiEntropy !== undefined
    ? quietRounds.polling * (antiEntropy?.interval ?? 1)
    : quietRounds.silent
  // keep the report of the last round with a payload, so that later pulls do not count
  let last = before
  for (let round = 0, quiet = 0; round <= atMost && quiet < limit; round++) {
    // run until just before the next round starts
    experiment.run({ until: publishedAt + (round + 1) * roundMillis - Experiment.wave })
    const now = tally(experiment.machines)
    if (heard > (curve.at(-1) ?? 0) || now.payloadMessages > last.payloadMessages) {
      quiet = 0
      last = now
    } else if (experiment.machines.every(({ pendingRequests }) => pendingRequests === 0)) quiet++
    curve.push(heard)
    if (setting.untilAllKnow && heard === nodes) break
  }

  return {
    heard,
    payload: last.payloadMessages,
    redundant: last.redundant,
    control: last.controlMessages - before.controlMessages,
    payloadBytes: last.payloadBytes,
    controlBytes: last.controlBytes - before.controlBytes,
    busiest: Math.max(...experiment.machines.map((machine) => {
      const { controlMessages, payloadMessages } = tally([machine])
      return controlMessages + payloadMessages
    })),
    delayAverage: heard <= 1 ? 0 : delaySum / (heard - 1),
    delayLast,
    hops: last.hopsMax,
    curve,
    milestones,
    // round 0 has no comparisons
    ...remote > 0 && { linkComparisons: crossings / (curve.length - 1) }
  }
}

/** Combines the reports of all nodes. */
const tally = (machines: ReadonlyArray<BroadcastMachine.BroadcastMachine>): SpreadReport => combine(reportsOf(machines))

function* reportsOf(machines: ReadonlyArray<BroadcastMachine.BroadcastMachine>) {
  for (const machine of machines) yield* machine.reports().values()
}
