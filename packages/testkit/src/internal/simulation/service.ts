/** Puts the nodes, the faults, the time and the trace together into the `Simulation` that a test gets. */
import type { Synchronous } from "@effect-gossip/core/Protocol"
import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as TestClock from "effect/testing/TestClock"
import * as Fault from "../../Fault.ts"
import * as SimulatedNetwork from "../../SimulatedNetwork.ts"
import type { Options, Simulation } from "../../Simulation.ts"
import type { SimulationEvent } from "../../SimulationEvent.ts"
import * as VirtualTime from "../../VirtualTime.ts"
import * as Defects from "../defects.ts"
import * as FaultInjection from "../faults/faultInjection.ts"
import * as Timing from "../virtualTime/timing.ts"
import type { SimulationError } from "./errors.ts"
import * as Nodes from "./nodes.ts"
import { makeObservations } from "./observations.ts"
import { makeTimeControl } from "./timeControl.ts"
import { Trace } from "./trace.ts"
import { checkOptions } from "./unknownOptions.ts"

/** Time limit for the finalizers of all nodes, in milliseconds. */
const closeTimeout = 60_000

/** Makes a simulation whose nodes have not started yet. Also returns the parts that `run.ts` needs. */
export const build = Effect.fnUntraced(function*<R, E>(
  options: Options<R, E>,
  observer?: (event: SimulationEvent) => Synchronous
) {
  yield* Nodes.check(options)
  const network = yield* SimulatedNetwork.SimulatedNetwork
  const virtualTime = Option.getOrUndefined(yield* Effect.serviceOption(VirtualTime.VirtualTime))
  const timing = yield* Timing.make
  const failure = yield* Deferred.make<never, SimulationError>()
  const onFailure = (cause: Cause.Cause<SimulationError>) => Deferred.doneUnsafe(failure, Effect.failCause(cause))
  const onDefect = (defect: unknown) => onFailure(Cause.die(defect))
  let firstDefect: SimulationError | undefined
  const reporterOf = (node: string | undefined) =>
    Defects.makeReporter(() => ({ node, at: network.now() }), (error) => {
      if (options.allowDefects === true) return
      firstDefect ??= error
      onFailure(Cause.fail(error))
    })
  /** Fails if a node has had a defect. */
  const checkDefects = Effect.suspend(() => firstDefect === undefined ? Effect.void : Effect.fail(firstDefect))
  const trace = new Trace(network, virtualTime, onDefect, observer)
  if (observer !== undefined) yield* trace.observe(observer)

  const time = makeTimeControl(timing, virtualTime)
  const { advanceUntilDone } = time
  const nodes = yield* Nodes.make(options, network, timing, trace, {
    onDefect,
    reporterOf,
    advanceUntilDone,
    // The faults act on the nodes, so they are made later. No process starts or ends before that.
    onEnd: (node): void => faults.onProcessEnd(node)
  })
  const faults: FaultInjection.FaultInjection = yield* FaultInjection.make(nodes, network, timing, trace, onFailure)

  /** Records a disturbance after the effect, so that `quietFor` starts again at 0. */
  const disturbing = <A, E, R2>(effect: Effect.Effect<A, E, R2>) =>
    Effect.tap(effect, () => Effect.sync(faults.disturb))

  const simulation: Simulation<R> = {
    ...makeObservations(nodes, advanceUntilDone),
    get nodes() {
      return nodes.all.map(({ info }) => info)
    },
    running: () => nodes.all.flatMap(({ info, process }) => process._tag !== "Running" ? [] : [info.name]),
    now: network.now,
    advance: time.advance,
    until: time.until,
    start: Effect.fnUntraced(function*(name, options) {
      yield* checkOptions(options ?? {}, { address: true, id: true })
      yield* disturbing(nodes.start(name, options))
    }),
    join: (name) => disturbing(nodes.join(name)),
    stop: (name) => disturbing(nodes.stop(name)),
    crash: (name) => disturbing(nodes.crash(name)),
    kill: (name) => disturbing(nodes.kill(name)),
    disk: (name) => Effect.map(nodes.get(name), ({ disk }) => disk),
    perform: (operation) =>
      Effect.scoped(Effect.flatMap(Effect.forkScoped(faults.perform(operation)), advanceUntilDone)),
    inject: faults.inject,
    partition: (group, from) =>
      Effect.map(
        faults.inject(from === undefined ? Fault.partition(group) : Fault.partition(group, from)),
        ({ end }) => ({ heal: Effect.orDie(end) })
      ),
    heal: faults.heal,
    quietFor: faults.quietFor,
    pending: faults.pending,
    setHost: nodes.setHost,
    network,
    members: (name) => Effect.flatMap(nodes.running(name), ({ process }) => process.membership.members),
    knownMembers: (name) => Effect.flatMap(nodes.running(name), ({ process }) => process.membership.knownMembers),
    events: (name) => Effect.map(nodes.get(name), ({ events }) => [...events]),
    observe: (observer) => Effect.andThen(trace.observe(observer), nodes.traceChanges),
    note: network.note,
    traceHash: () => trace.hash(),
    failure: Deferred.await(failure)
  }

  yield* Effect.addFinalizer(() =>
    Effect.gen(function*() {
      yield* faults.abortOperations
      yield* nodes.crashAll
      for (let waited = 0; nodes.closing.size > 0 && waited < closeTimeout; waited += 100) {
        yield* TestClock.adjust("100 millis")
      }
      // Interrupt the remaining finalizers, because a finalizer that never ends must not hide the result of the run.
      for (const fiber of nodes.closing) fiber.interruptUnsafe()
    })
  )

  const startNodes = options.start === false
    ? Effect.void
    // Start the nodes concurrently, because the application in one node may wait for another node.
    : disturbing(
      Effect.forEach(nodes.all, ({ info }) => nodes.start(info.name), { concurrency: "unbounded", discard: true })
    )
  return { simulation, nodes, trace, faults, startNodes, timeLimit: time.limit, onDefect, checkDefects, reporterOf }
})
