/** Runs a scenario in the simulator, tick by tick. The result does not depend on how many ticks each call advances. */
import * as ClusterBus from "@effect-gossip/core/ClusterBus"
import * as Heartbeat from "@effect-gossip/core/Heartbeat"
import { Membership } from "@effect-gossip/core/Membership"
import * as Overview from "@effect-gossip/core/Overview"
import { Status } from "@effect-gossip/core/Status"
import type { StrategyInstance } from "@effect-gossip/core/Strategy"
import * as Swim from "@effect-gossip/core/Swim"
import * as Topic from "@effect-gossip/core/Topic"
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Latency from "@effect-gossip/testkit/Latency"
import * as SimulatedNetwork from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as VirtualTime from "@effect-gossip/testkit/VirtualTime"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { roundMillis } from "../../../../lab/src/epidemics/strategies.ts"
import { type Crash, CrashWatcher, type Observation } from "./crash.ts"
import type { Flight } from "./flights.ts"
import * as Methods from "./methods.ts"
import { type Action, hopMillis, maxSteps, maxTicks, nameOf, type Scenario, type Step, tickMillis } from "./scenario.ts"
import { type RunningState, type Spread, SpreadWatcher } from "./spread.ts"

export type NodeState = RunningState | "Killed"

/** The state of a run at the end of a tick. */
export interface Frame {
  readonly tick: number
  /** Virtual milliseconds since the nodes have started. */
  readonly now: number
  readonly nodes: ReadonlyArray<NodeState>
  /** While the network is cut, the index of the first node on the second side. */
  readonly cut: number | undefined
  /** The latest message or the latest crash, depending on the view, and its datagrams of the last round. */
  readonly spread: Spread | undefined
  readonly crash: Crash | undefined
  readonly flights: ReadonlyArray<Flight>
  /** The steps of the scenario, and how many of them have happened. */
  readonly steps: ReadonlyArray<Step>
  readonly done: number
}

class News extends Topic.Service<News>()("playground/News", { payload: Schema.Int, ordered: false }) {}

const link = { latency: Latency.constant(hopMillis) }

/** Each protocol has its default options. */
const protocols = { swim: Swim.layer, phi: Heartbeat.layer, bus: ClusterBus.layer }

/** Reads what a node believes about a member. */
const makeObserver = Effect.gen(function*() {
  const membership = yield* Membership
  const detector = Option.getOrUndefined(yield* Effect.serviceOption(Heartbeat.PhiDetector))
  return (name: string): Effect.Effect<Observation> =>
    Effect.map(detector?.phi(name) ?? Effect.succeedNone, (phi) => {
      const status = membership.getUnsafe(name)?.status
      return { opinion: status === "Alive" || status === "Suspect" ? status : "Dead", phi: Option.getOrUndefined(phi) }
    })
})

const isLive = ({ status }: { readonly status: string }) => status === "Alive" || status === "Suspect"

/** Starts the nodes, and waits until they know each other. Tick 0 is the start of the next round. */
export const make = Effect.fnUntraced(function*({ settings, ...scenario }: Scenario) {
  const time = yield* Layer.build(VirtualTime.layer())
  const { clock, flush } = Context.get(time, VirtualTime.VirtualTime)
  const fork = Effect.runForkWith(Context.merge(yield* Effect.context<Scope.Scope>(), time))
  // each part of the run gets a fresh fiber, so the caller's work cannot change when a fiber yields
  const inside = <A, E>(effect: Effect.Effect<A, E, Scope.Scope>) => Effect.suspend(() => Fiber.join(fork(effect)))

  const showsCrash = settings.view === "crash"
  let watcher: SpreadWatcher | undefined
  let crashWatcher: CrashWatcher | undefined
  /** The nodes that have been running since the latest crash. */
  let witnesses: ReadonlyArray<number> = []
  const observers = new Map<number, Effect.Success<typeof makeObserver>>()
  const observer = (node: number) => Layer.effectDiscard(Effect.map(makeObserver, (read) => observers.set(node, read)))
  const strategies = new Map<number, StrategyInstance>()
  const isRepairing = (): boolean => watcher?.isRepairing === true
  let published = 0
  const subscriber = (node: number) =>
    Layer.effectDiscard(News.use(({ subscribe }) =>
      Effect.forkScoped(
        Stream.runForEach(
          Stream.unwrap(subscribe({ onGap: () => Effect.void })),
          ({ payload }) => Effect.sync(() => payload === published && watcher?.noteArrival(node))
        ),
        { startImmediately: true }
      )
    ))

  const sim = yield* inside(Effect.gen(function*() {
    const network = yield* SimulatedNetwork.make({ seed: settings.seed, link })
    const sim = yield* Simulation.make({
      nodes: settings.nodes,
      seed: settings.seed,
      // any node can be killed, so the seeds are whichever nodes run
      hosts: { playground: ({ running }) => running.slice(0, 3) },
      gossip: { seeds: ["playground"], ...!showsCrash && { broadcast: Methods.broadcast(settings) } },
      parts: showsCrash
        ? () => protocols[settings.detector]()
        : (_, node) =>
          Layer.merge(Swim.layer(), Methods.layer(settings, isRepairing, (instance) => strategies.set(node, instance))),
      layer: (_, node) => Layer.provideMerge(Layer.merge(subscriber(node), observer(node)), News.layer)
    }).pipe(Effect.provideService(SimulatedNetwork.SimulatedNetwork, network))
    yield* sim.advance(roundMillis)
    yield* sim.until(sim.isAgreed, { atMost: "2 minutes", every: roundMillis })
    // φ begins with a cautious guess, and has to learn the usual time between two heartbeats
    if (showsCrash && settings.detector === "phi") yield* sim.advance("20 seconds")
    yield* network.setDefaultLink({ ...link, loss: settings.loss / 100 })
    yield* network.observe((event) => (watcher ?? crashWatcher)?.flights.observe(event))
    return sim
  }))

  const startedAt = sim.now()
  const names = sim.nodes.map(({ name }) => name)
  const indexes = new Map(sim.nodes.map(({ address }, index) => [address, index]))
  let steps = scenario.steps
  let done = 0
  let tick = 0
  let cut: { readonly at: number; readonly injected: Simulation.Injected } | undefined

  const sampleCrash = Effect.gen(function*() {
    if (crashWatcher === undefined) return
    const observations = new Map<number, Observation>()
    for (const node of witnesses) observations.set(node, yield* observers.get(node)!(nameOf(crashWatcher.node)))
    crashWatcher.sample(sim.now(), observations)
  })

  /** Ignores an action that is not possible now, because a URL can contain any steps. */
  const perform = Effect.fnUntraced(function*({ kind, node }: Action) {
    const name = nameOf(node)
    const isRunning = sim.running().includes(name)
    if (kind === "publish" && isRunning && !showsCrash) {
      const unixTime = clock.currentTimeMillisUnsafe()
      watcher = new SpreadWatcher({
        number: ++published,
        origin: node,
        running: sim.running().map((name) => names.indexOf(name)),
        indexes,
        at: sim.now(),
        unixTime,
        currentCut: () => cut?.at,
        hasRounds: Methods.hasRounds(settings),
        isSending: (holder) => Methods.isSending(settings, strategies.get(holder), unixTime)
      })
      yield* sim.on(name, News.use((news) => news.publish(published)))
    } else if (kind === "kill" && isRunning) {
      yield* sim.crash(name)
      watcher?.forget(node, sim.now())
      if (showsCrash) {
        crashWatcher = new CrashWatcher({ node, at: sim.now(), indexes })
        witnesses = sim.running().map((name) => names.indexOf(name))
        yield* sampleCrash
      }
    } else if (kind === "start" && !isRunning) {
      yield* sim.start(name)
      if (crashWatcher?.node === node) crashWatcher = undefined
    } else if (kind === "repair") {
      watcher?.startRepair(sim.now())
    } else if (kind === "cut" && cut === undefined && node > 0) {
      cut = { at: node, injected: yield* sim.inject(Fault.partition(names.slice(0, node))) }
    } else if (kind === "heal" && cut !== undefined) {
      yield* cut.injected.end
      cut = undefined
    }
    yield* flush
  })

  const performDue = Effect.gen(function*() {
    while (steps[done]?.tick === tick) yield* inside(perform(steps[done++]!))
  })

  return {
    /** Advances time, and performs the steps that become due. */
    advance: Effect.fnUntraced(function*(ticks: number) {
      yield* performDue
      for (let left = Math.min(ticks, maxTicks - tick); left > 0; left--) {
        yield* inside(sim.advance(Math.max(0, startedAt + ++tick * tickMillis - sim.now())))
        watcher?.sample(sim.now())
        yield* sampleCrash
        yield* performDue
      }
    }),

    /** Performs an action now. It replaces the steps that have not happened yet. */
    act: (action: Action) =>
      Effect.suspend(() => {
        if (done < maxSteps) steps = [...steps.slice(0, done), { ...action, tick }]
        return performDue
      }),

    frame: (): Frame => {
      const running = new Set(sim.running())
      const stateOf = (name: string, node: number): NodeState =>
        running.has(name) ? watcher?.stateOf(node) ?? "Waiting" : "Killed"
      return {
        tick,
        now: sim.now(),
        nodes: names.map(stateOf),
        cut: cut?.at,
        steps,
        done,
        spread: watcher?.spread,
        crash: crashWatcher?.crash,
        flights: (watcher ?? crashWatcher)?.flights.since(sim.now() - roundMillis) ?? []
      }
    },

    /** Compares the status of the running nodes. It reads them directly, so it also sees both sides of a cut. */
    overview: Effect.gen(function*() {
      const at = clock.currentTimeMillisUnsafe()
      const documents = yield* Effect.forEach(sim.running(), (name) => sim.peek(name, Status.use(({ get }) => get)))
      const reports = documents.map((document) => ({ document, askedAt: at, receivedAt: at }))
      // an observer expects an answer from each node that some node lists as live
      const expected = new Set(documents.flatMap(({ members }) => members.filter(isLive).map(({ name }) => name)))
      for (const { name } of documents) expected.delete(name)
      return {
        at,
        overview: Overview.compare(reports, Array.from(expected, (name) => ({ name, reason: "it was killed" })))
      }
    }),

    traceHash: sim.traceHash
  }
})

export type Session = Effect.Success<ReturnType<typeof make>>
