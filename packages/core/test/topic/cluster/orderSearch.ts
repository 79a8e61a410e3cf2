/**
 * A search for reordered, repeated and silently lost messages. It checks each accepted message at each subscriber, also
 * if the publisher has ended. It excuses the losses without a gap that the reference documents: see `orderExcuses.ts`.
 *
 * The seed chooses the failure detector, the strategy, and one of four kinds of runs:
 *
 * - **Mixed faults**: a few busy nodes suffer all kinds of faults and deploys, with or without zones.
 * - **An outage**: 3 to 12 nodes suffer one partition or pause, during which nodes crash, restart and are replaced.
 * - **A busy node**: a steady load keeps a slow node behind, and that node misses the last messages of a publisher.
 * - **A jumping clock**: a new node gets only the last messages of a publisher. That publisher ends, and clocks jump.
 */
import { ClusterBus, Heartbeat, Swim, Topic } from "@effect-gossip/core"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Latency from "@effect-gossip/testkit/Latency"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import { Arbitrary, Effect, Fiber, Layer, Random, Schema } from "effect"
import * as DirectMailWithRepair from "../../../src/broadcast/DirectMailWithRepair.ts"
import { strategies, variants } from "../../broadcast/strategies.ts"
import { findExcuse, leaveTimeout, type Loss } from "./orderExcuses.ts"
import { History, pause, type Process, type Subscriber, type Traffic } from "./orderHistory.ts"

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

const namesOf = (length: number) => Array.from({ length }, (_, index) => `n${index}`)

/** The zone of each process, in the order of the starts. A space means no zone. So a deploy can add or change a zone. */
const layouts = ["abc", "ab", "aabbb", "ab b ab", "      abcabcabcabc"]

/** A flood does not fit into this store. */
const smallStore = { maxBytes: 256 * 1024, maxPayloadSize: 64 * 1024 }

/** A clock that runs fast or jumps forward can make a message seem older than a subscription, by this time. */
const slackOf = (faults: Fault.Schedule): number =>
  faults.some((fault) => fault._tag === "ClockJump" && fault.by >= 60_000)
    ? Infinity
    : faults.some(({ _tag }) => _tag === "ClockDrift")
    ? 5000
    : 0

const allStrategies = Object.values({ ...strategies, ...variants }).map(({ strategy }) => strategy)

/** Only the default strategy knows zones. */
const zonedStrategies = [{}, { fanOut: 1 }, {}, { fanOut: 0 }].map((options) => DirectMailWithRepair.layer(options))

const detectors = [Swim, Heartbeat, ClusterBus]

interface Scenario {
  readonly nodes: ReadonlyArray<string>
  readonly retention: number
  readonly traffic: Traffic
  readonly faults?: Fault.Bounds
  readonly detector: typeof detectors[number]
  /** Default: a link that delays, loses and repeats packets. */
  readonly link?: Simulation.Options["link"]
  /** Default: the seed chooses the strategy. */
  readonly strategy?: typeof zonedStrategies[number]
  readonly seeds?: ReadonlyArray<string>
  readonly run: (sim: Simulation.Simulation, history: History) => Effect.Effect<unknown, Simulation.SimulationError>
}

const pick = <A>(choices: ReadonlyArray<A>) => Effect.map(Random.shuffle(choices), (shuffled) => shuffled[0]!)

const mixedFaults = Effect.fnUntraced(function*(seed: number, hasZones: boolean): Effect.fn.Return<Scenario> {
  const isBrief = seed % 3 === 2
  return {
    // With zones, the cluster needs more nodes, so that an entry has someone to pass a rumor to.
    nodes: namesOf(hasZones ? 6 : 4),
    retention: isBrief ? 60_000 : 5000,
    traffic: { floods: seed % 5 === 1 ? 2 : 0, duration: 25_000, pause: 2000 },
    faults: isBrief ? brief : harsh,
    detector: yield* pick([Swim, ...detectors]),
    run: (sim) => sim.advance("25 seconds")
  }
})

/** Ends the process of a node in a random way. The node may then restart, or be replaced by one with a new name. */
const endProcess = Effect.fnUntraced(function*(sim: Simulation.Simulation, name: string) {
  const end = yield* pick([sim.stop, sim.stop, sim.crash, sim.kill])
  yield* end(name)
  yield* pause(10_000)
  yield* Effect.flatten(pick([Effect.void, sim.start(name), sim.join(`${name}-new`)]))
})

type Range = readonly [min: number, max: number]

/** The choices for one outage. The times are in milliseconds. */
interface Shape {
  readonly nodes: Range
  readonly cutOff: Range
  readonly length: Range
  readonly retention: number
  readonly detectors: typeof detectors
  /** The probability that an unrelated node crashes just before the outage, and restarts. */
  readonly earlierCrash: number
}

/** The first shape allows any outage. The others aim at hard situations, which the first one produces too rarely. */
const shapes: ReadonlyArray<Shape> = [
  { nodes: [3, 12], cutOff: [1, 11], length: [1000, 50_000], retention: 20_000, detectors, earlierCrash: 0.3 },
  // a node is alone, often for too short a time to suspect anybody
  { nodes: [3, 4], cutOff: [1, 1], length: [8000, 20_000], retention: 10_000, detectors, earlierCrash: 0 },
  // the network returns while a node stops
  { nodes: [3, 5], cutOff: [1, 2], length: [1000, 18_000], retention: 60_000, detectors, earlierCrash: 0.3 },
  // a slow detector, and a split that is only just longer than the retention
  {
    nodes: [4, 5],
    cutOff: [2, 2],
    length: [60_000, 63_000],
    retention: 60_000,
    detectors: [Heartbeat],
    earlierCrash: 0
  },
  // the smallest split follows a crash, among members that rarely talk to each other
  { nodes: [6, 12], cutOff: [2, 2], length: [25_000, 30_000], retention: 25_000, detectors: [Swim], earlierCrash: 1 }
]

const outage = Effect.fnUntraced(function*(shape: Shape): Effect.fn.Return<Scenario> {
  const { retention } = shape
  const size = yield* Random.nextIntBetween(...shape.nodes)
  const nodes = namesOf(size)
  const detector = yield* pick(shape.detectors)
  const length = yield* Random.nextIntBetween(...shape.length)
  const shuffled = yield* Random.shuffle(nodes)
  const cutOff = shuffled.slice(0, yield* Random.nextIntBetween(shape.cutOff[0], Math.min(shape.cutOff[1], size - 1)))
  const isPause = cutOff.length === 1 && (yield* Random.next) < 0.15
  const fault = isPause ? Fault.pause(cutOff[0]!, { for: length }) : Fault.partition(cutOff, { for: length })
  // A publisher ends during the outage, on one side or on both. Sometimes further ones end too.
  const inside = shuffled[0]!
  const outside = shuffled.at(-1)!
  const publishers = isPause ? [outside] : yield* pick([[inside], [outside], [inside, outside]])
  const others = shuffled.slice(1, -1)
  const bystander = size > 3 && (yield* Random.next) < shape.earlierCrash ? others.pop() : undefined
  publishers.push(...others.slice(0, Math.min(others.length - 1, yield* pick([0, 0, 0, 1, 3]))))

  const run: Scenario["run"] = Effect.fnUntraced(function*(sim, history) {
    yield* sim.advance("6 seconds")
    if (bystander !== undefined) {
      yield* sim.inject(Fault.crash(bystander, { for: yield* Random.nextIntBetween(8000, 20_000) }))
      yield* pause(6000)
    }
    yield* sim.inject(fault)
    const publishAndEnd = Effect.fnUntraced(function*(name: string) {
      yield* sim.on(name, history.publish(name))
      yield* pause(yield* pick([1000, length]))
      if (yield* Random.nextBoolean) yield* sim.on(name, history.publish(name))
      yield* endProcess(sim, name)
    })
    yield* Effect.all([sim.advance(length), ...publishers.map(publishAndEnd)], { concurrency: "unbounded" })
  })
  const traffic = { floods: 0, duration: 20_000, pause: 40_000 }
  return { nodes, retention, traffic, detector, seeds: nodes, run }
})

class Load extends Topic.Service<Load>()("Load", { payload: Schema.Int }) {}

const busyNode = Effect.gen(function*(): Effect.fn.Return<Scenario> {
  const retention = yield* pick([12_000, 12_000, 20_000, 60_000])
  const run: Scenario["run"] = Effect.fnUntraced(function*(sim, history) {
    yield* sim.advance("2 seconds")
    // The node has barely enough CPU time for the load, or too little. It stays reachable, so its slowness excuses no loss.
    history.doesSlownessExcuse = false
    yield* sim.inject(Fault.slow("slow", yield* Random.nextBetween(2.5, 7)))
    const drain = Load.use((topic) => topic.listen({ onMessage: () => Effect.void, onGap: () => Effect.void }))
    const publish = Load.use((topic) => Effect.forever(Effect.delay(topic.publish(0), "40 millis")))
    const works = { slow: Effect.andThen(drain, Effect.never), a: publish, b: publish }
    const fibers = yield* Effect.forEach(
      Object.entries(works),
      ([name, work]) => sim.on(name, Effect.forkScoped(Effect.provide(Effect.ignore(work), Load.layer)))
    )
    yield* sim.advance(yield* Random.nextIntBetween(2000, 10_000))

    yield* sim.inject(Fault.partition(["slow"], { for: 1200 }))
    yield* sim.on("publisher", history.publish("publisher"))
    yield* sim.advance("50 millis")
    yield* sim.crash("publisher")
    yield* sim.advance(retention + 2000)
    yield* Fiber.interruptAll(fibers)
    yield* sim.heal
  })
  const traffic = { floods: 0, duration: 3000, pause: 40_000 }
  return {
    nodes: ["a", "b", "slow", "publisher"],
    retention,
    traffic,
    detector: Swim,
    link: {},
    strategy: DirectMailWithRepair.layer(),
    run
  }
})

/** The jumps of a wall clock, in milliseconds. Some are longer than the retention, and some than the `dedupWindow`. */
const clockJumps = [-600_000, 20_000, 120_000, 600_000, 3_600_000]

const jumpingClock = Effect.gen(function*(): Effect.fn.Return<Scenario> {
  const stayers = namesOf(yield* Random.nextIntBetween(2, 4))
  const run: Scenario["run"] = Effect.fnUntraced(function*(sim, history) {
    yield* sim.on("publisher", history.publish("publisher"))
    yield* sim.advance(yield* Random.nextIntBetween(4000, 10_000))
    yield* sim.join("new")
    yield* sim.advance("2 seconds")
    yield* sim.on("publisher", history.publish("publisher"))
    yield* sim.advance("1 second")
    const end = yield* pick([sim.stop, sim.stop, sim.crash])
    yield* end("publisher")
    yield* Effect.ignore(sim.until(sim.isAgreed, { atMost: "30 seconds", every: "1 second" }))

    yield* sim.inject(Fault.clockJump("new", yield* pick([600_000, ...clockJumps])))
    yield* sim.inject(Fault.clockJump(yield* pick(stayers), yield* pick(clockJumps)))
    // A node forgets ended publishers only when it hears of a new publisher or topic.
    const publishOnNewTopic = Effect.provide(Load.use((topic) => topic.publish(0)), Load.layer)
    yield* sim.on(yield* pick(["new", ...stayers]), Effect.orDie(publishOnNewTopic))
    yield* sim.advance("10 seconds")
  })
  return {
    nodes: [...stayers, "publisher"],
    retention: 60_000,
    traffic: { floods: 0, duration: 20_000, pause: 10_000 },
    detector: yield* pick(detectors),
    seeds: stayers,
    run
  }
})

const chooseScenario = (seed: number, hasZones: boolean) => {
  if (hasZones) return mixedFaults(seed, true)
  if (seed % 13 === 12) return busyNode
  if (seed % 17 === 16) return jumpingClock
  // two of seven seeds have no shape, and get mixed faults
  const shape = shapes[seed % 7 - 2]
  return shape === undefined ? mixedFaults(seed, false) : outage(shape)
}

/** Counts pairs of a message and a subscriber: all that were `checked`, and those with a `gap` or with each excuse. */
export type Counts = Record<string, number>

/** Checks the order of what one subscriber has got from one publisher. Returns the losses that have no gap. */
const findSilentLosses = (subscriber: Subscriber, publisher: Process, count: (key: string) => void): Array<Loss> => {
  const times = publisher.published[subscriber.channel]!
  const losses: Array<Loss> = []
  let next = 0
  let gapAt = -Infinity
  const skipTo = (end: number) => {
    for (let index = next; index < end; index++) {
      const publishedAt = times[index]!
      if (next === 0 && publishedAt <= subscriber.since) continue
      count("checked")
      // A gap counts only if it stands in the place of the message, and has come after the message was published.
      if (gapAt >= publishedAt) count("gap")
      else losses.push({ subscriber, publisher, index, publishedAt })
    }
  }
  for (const entry of subscriber.log) {
    if ("gapAt" in entry) gapAt = entry.gapAt
    else if (entry.process === publisher.id) {
      assert(entry.index >= next, `message ${entry.index} is reordered or repeated: ${describe(subscriber, publisher)}`)
      skipTo(entry.index)
      count("checked")
      next = entry.index + 1
      gapAt = -Infinity
    }
  }
  // A subscriber that has ended may have had no time to get the last messages.
  if (subscriber.process.to === Infinity) skipTo(times.length)
  return losses
}

const describe = ({ channel, process }: Subscriber, { id, node }: Process): string =>
  `${process.node}, channel ${channel}, from process ${id} at ${node}`

/** Checks all subscribers. Returns the counts, and the first loss that has no excuse. */
const check = (history: History, { faults, retention }: Scenario, slack: number, isAgreed: boolean) => {
  const counts: Counts = {}
  const count = (key: string) => {
    counts[key] = (counts[key] ?? 0) + 1
  }
  const excuseOf = (loss: Loss) => {
    const { index, publishedAt, publisher, subscriber } = loss
    const got = subscriber.log.flatMap((entry) => "index" in entry && entry.process === publisher.id ? entry.index : [])
    const isFirst = got.every((other) => other > index)
    if (isFirst && publishedAt <= subscriber.since + slack) return "a clock runs too fast"
    // A later message reveals each loss, and so does a publisher that is within reach.
    const isRevealed = got.some((other) => other > index) || (isAgreed && publisher.to === Infinity)
    if (isRevealed) return undefined
    // The gap for an outage has no exact place, because some of the earlier messages can still arrive after it.
    const hasGap = subscriber.log.some((entry) => "gapAt" in entry && entry.gapAt >= publishedAt)
    return hasGap ? "gap" : findExcuse(history, loss, retention)
  }
  for (const subscriber of history.subscribers) {
    // after brief faults, a gap excuses no loss
    const log = subscriber.log.filter((entry) => faults !== brief || "index" in entry)
    for (const publisher of history.processes) {
      for (const loss of findSilentLosses({ ...subscriber, log }, publisher, count)) {
        const excuse = excuseOf(loss)
        if (excuse === undefined) return { counts, loss }
        count(excuse)
      }
    }
  }
  return { counts, loss: undefined }
}

/** Runs one seed, and adds its counts to `totals`. Returns the description of a failure, or `undefined`. */
export const search = (seed: number, hasZones = false, totals: Counts = {}): string | undefined => {
  const scenario = Effect.runSync(Random.withSeed(chooseScenario(seed, hasZones), seed))
  const { detector, faults, nodes, retention, seeds, traffic } = scenario
  const protocols = hasZones ? zonedStrategies : allStrategies
  const layout = layouts[Math.floor(seed / 4) % layouts.length]!
  let starts = 0
  let history = new History(traffic)
  const found = Simulation.explore({
    nodes,
    seeds: [seed],
    maxShrinks: 0,
    faults: faults === undefined ? Arbitrary.Constant([]) : Fault.arbitraryUnsafe(nodes, faults),
    link: scenario.link ?? { latency: Latency.uniform(1, 20), loss: 0.02, duplication: 0.02 },
    gossip: () => ({
      zone: hasZones && layout[starts++ % layout.length]!.trim() || undefined,
      seeds,
      leaveTimeout,
      broadcast: faults === harsh ? { retention, dedupWindow: "30 seconds", ...smallStore } : { retention }
    }),
    parts: () => Layer.mergeAll(detector.layer(), scenario.strategy ?? protocols[seed % protocols.length]!),
    layer: ({ name }) => history.layer(name),
    program: Effect.fnUntraced(
      function*(sim: Simulation.Simulation) {
        history.now = sim.now
        yield* sim.observe((event) => history.record(event))
        const slack = slackOf(sim.pending())
        yield* scenario.run(sim, history)
        yield* sim.until(Effect.sync(() => sim.quietFor() > 0), { atMost: "10 minutes", every: "1 second" })
        history.isOver = true
        // To save time, the run ends as soon as each message or its gap has arrived.
        const isComplete = Effect.sync(() => {
          const { counts, loss } = check(history, scenario, slack, true)
          return loss === undefined && Object.keys(counts).every((key) => key === "checked" || key === "gap")
        })
        yield* sim.advance("3 seconds")
        yield* Effect.ignore(sim.until(isComplete, { atMost: "25 seconds", every: "2 seconds" }))
        const isExcused = Effect.sync(() => check(history, scenario, slack, true).loss === undefined)
        yield* Effect.ignore(sim.until(isExcused, { atMost: "1 minute", every: "5 seconds" }))

        const { counts, loss } = check(history, scenario, slack, yield* sim.isAgreed)
        if (loss !== undefined) {
          assert.fail(`silent loss of message ${loss.index}: ${describe(loss.subscriber, loss.publisher)}`)
        }
        for (const [key, count] of Object.entries(counts)) totals[key] = (totals[key] ?? 0) + count
      },
      Effect.scoped,
      Effect.ensuring(Effect.sync(() => {
        // after a failure, `explore` runs the seed again for its timeline
        history = new History(traffic)
        starts = 0
      }))
    )
  })
  return found._tag === "Passed" ? undefined : Simulation.format(found)
}
