/** A search for reordered, repeated and silently lost messages, under random faults and deploys, with and without zones. */
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Latency from "@effect-gossip/testkit/Latency"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import { Arbitrary, Effect, Layer, Random, Schema, Stream } from "effect"
import * as DirectMailWithRepair from "../../../src/broadcast/DirectMailWithRepair.ts"
import * as Topic from "../../../src/topic/Topic.ts"
import { strategies, variants } from "../../broadcast/strategies.ts"
import { withoutCorruption } from "../../support/withoutCorruption.ts"

class News extends Topic.Service<News>()("News", {
  payload: Schema.Struct({ process: Schema.Int, index: Schema.Int, padding: Schema.String })
}) {}

type Entry = typeof News.payloadSchema.Type | "gap"

const channels = ["", "room"]

interface Process {
  readonly node: string
  isRunning: boolean
  /** The times of the published messages of each channel. */
  readonly published: ReadonlyArray<Array<number>>
}

interface Subscriber {
  readonly process: Process
  readonly channel: number
  readonly since: number
  readonly log: Array<Entry>
}

/** Faults that end within the retention, and stop no process. They must lose nothing. */
const brief: Fault.Bounds = {
  kinds: ["Partition", "OneWayPartition", "MissingLink", "Pause", "Link", "Block", "ResetConnections"],
  minFaults: 3,
  from: "1 second",
  within: "12 seconds",
  longest: "15 seconds"
}

/** All faults and operations. The nodes have a retention of 5 s, so that many faults outlast it. */
const harsh: Fault.Bounds = {
  kinds: [...brief.kinds!, "Partition", "Pause", "Crash", "Kill", "Slow", "Nat", "ClockJump", "ClockDrift"],
  operations: Operation.kinds,
  maxOperations: 1,
  minFaults: 3,
  from: "1 second",
  within: "12 seconds",
  shortest: "5 seconds",
  longest: "20 seconds",
  driftRates: [0.9, 1.1]
}

/** With zones, the cluster needs more nodes, so that an entry has someone to pass a rumor to. */
const nodesOf = (hasZones: boolean) => Array.from({ length: hasZones ? 6 : 4 }, (_, index) => `n${index}`)

/** The zone of each process, in the order of the starts. A space means no zone. So a deploy can add or change a zone. */
const layouts = ["abc", "ab", "aabbb", "ab b ab", "      abcabcabcabc"]

const schedulesOf = (nodes: ReadonlyArray<string>, bounds: Fault.Bounds) =>
  Arbitrary.map(Fault.arbitraryUnsafe(nodes, bounds), (schedule): Fault.Schedule => schedule.map(withoutCorruption))

/** A flood does not fit into this store. */
const smallStore = { maxBytes: 256 * 1024, maxPayloadSize: 64 * 1024 }

/** A clock that runs fast or jumps forward can make a message seem older than a subscription, by this time. */
const slackOf = (faults: Fault.Schedule): number =>
  faults.some((fault) => fault._tag === "ClockJump" && fault.by >= 60_000)
    ? Infinity
    : faults.some(({ _tag }) => _tag === "ClockDrift")
    ? 5000
    : 0

const pause = (most: number) => Effect.flatMap(Random.nextIntBetween(0, most), Effect.sleep)

class History {
  readonly processes: Array<Process> = []
  readonly subscribers: Array<Subscriber> = []
  now = () => 0
  isOver = false
  /** The number of floods that may still begin. A flood starts batches, connections and acknowledgements. */
  floods: number

  constructor(floods: number) {
    this.floods = floods
  }

  /** Each process follows one channel from its start, and the other one from a later moment. */
  layer(node: string) {
    return Layer.effectDiscard(Effect.gen({ self: this }, function*() {
      const process: Process = { node, isRunning: true, published: channels.map(() => []) }
      for (const other of this.processes) other.isRunning &&= other.node !== node
      const id = this.processes.push(process) - 1
      yield* this.#subscribe(process, 0)
      yield* Effect.forkScoped(Effect.andThen(pause(15_000), this.#subscribe(process, 1)))
      // a publisher that falls silent can lose its last message
      const end = this.now() + (yield* Random.nextIntBetween(3000, 25_000))
      const burst = Effect.andThen(this.#burst(process, id), pause(2000))
      yield* Effect.forkScoped(Effect.repeat(burst, { until: () => this.isOver || this.now() > end }))
    })).pipe(Layer.provide(News.layer))
  }

  #subscribe(process: Process, channel: number) {
    return Effect.gen({ self: this }, function*() {
      const log: Array<Entry> = []
      const record = (entry: Entry) => Effect.sync(() => log.push(entry))
      const messages = yield* (yield* News).channel(channels[channel]!).subscribe({ onGap: () => record("gap") })
      this.subscribers.push({ process, channel, since: this.now(), log })
      yield* Effect.forkScoped(Stream.runForEach(messages, ({ payload }) => record(payload)))
    })
  }

  #burst({ published }: Process, process: number) {
    return Effect.gen({ self: this }, function*() {
      const isFlood = this.floods > 0 && (yield* Random.next) < 0.1
      if (isFlood) this.floods--
      for (let left = isFlood ? 60 : yield* Random.nextIntBetween(1, 3); left > 0; left--) {
        const channel = (yield* Random.nextBoolean) ? 0 : 1
        const padding = "x".repeat(isFlood ? 10_000 : (yield* Random.next) < 0.05 ? 3000 : 0)
        const index = published[channel]!.push(this.now()) - 1
        yield* (yield* News).channel(channels[channel]!).publish({ process, index, padding })
      }
    })
  }
}

/**
 * Checks what one subscriber has got from one publisher.
 *
 * @param isConnected whether both processes run at the end, and see each other
 */
const check = (subscriber: Subscriber, id: number, publisher: Process, isConnected: boolean, slack: number): void => {
  const times = publisher.published[subscriber.channel]!
  const pair = `${subscriber.process.node}, channel ${subscriber.channel}, from process ${id} at ${publisher.node}`
  let last: number | undefined
  let hasGap = false
  const checkSkipped = (next: number) => {
    const isSkipped = last === undefined ? times[next - 1]! > subscriber.since + slack : next > last + 1
    assert(!isSkipped || hasGap, `silent loss before message ${next}: ${pair}`)
  }
  for (const entry of subscriber.log) {
    if (entry === "gap") hasGap = true
    else if (entry.process === id) {
      assert(entry.index > (last ?? -1), `message ${entry.index} is reordered or repeated: ${pair}`)
      checkSkipped(entry.index)
      last = entry.index
      hasGap = false
    }
  }
  if (isConnected) checkSkipped(times.length)
}

const allStrategies = Object.values({ ...strategies, ...variants }).map(({ strategy }) => strategy)

/** Only the default strategy knows zones. */
const zonedStrategies = [{}, { fanOut: 1 }, {}, { fanOut: 0 }].map((options) => DirectMailWithRepair.layer(options))

/** Runs one seed, which also chooses the strategy. Returns the description of a failure, or `undefined`. */
export const search = (seed: number, hasZones = false): string | undefined => {
  const nodes = nodesOf(hasZones)
  const protocols = hasZones ? zonedStrategies : allStrategies
  const layout = layouts[Math.floor(seed / 4) % layouts.length]!
  let starts = 0
  const isBrief = seed % 3 === 2
  const floods = seed % 5 === 1 ? 2 : 0
  let history = new History(floods)
  const found = Simulation.explore({
    nodes,
    seeds: [seed],
    maxShrinks: 0,
    faults: schedulesOf(nodes, isBrief ? brief : harsh),
    link: { latency: Latency.uniform(1, 20), loss: 0.02, duplication: 0.02 },
    gossip: () => ({
      zone: hasZones && layout[starts++ % layout.length]!.trim() || undefined,
      broadcast: isBrief ? {} : { retention: "5 seconds", dedupWindow: "30 seconds", ...smallStore }
    }),
    protocol: protocols[seed % protocols.length],
    layer: ({ name }) => history.layer(name),
    program: Effect.fnUntraced(function*(sim: Simulation.Simulation) {
      history.now = sim.now
      const slack = slackOf(sim.pending())
      yield* sim.advance("25 seconds")
      yield* sim.until(Effect.sync(() => sim.quietFor() > 0), { atMost: "10 minutes", every: "1 second" })
      history.isOver = true
      const isAgreed = yield* Effect.isSuccess(sim.until(sim.isAgreed, { atMost: "1 minute", every: "1 second" }))
      yield* sim.advance("15 seconds")
      const isSettled = isAgreed && sim.quietFor() >= 15_000
      const runs = ({ isRunning, node }: Process) => isRunning && sim.running().includes(node)
      for (const subscriber of history.subscribers) {
        // after brief faults, a gap excuses no loss
        const log = subscriber.log.filter((entry) => !isBrief || entry !== "gap")
        for (const [id, publisher] of history.processes.entries()) {
          check({ ...subscriber, log }, id, publisher, isSettled && runs(publisher) && runs(subscriber.process), slack)
        }
      }
    }, Effect.ensuring(Effect.sync(() => [history, starts] = [new History(floods), 0])))
  })
  return found._tag === "Held" ? undefined : Simulation.format(found)
}
