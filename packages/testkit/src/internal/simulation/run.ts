/**
 * One run of a simulation. It has five phases:
 *
 * 1. Start: the nodes start, and the configured faults are scheduled.
 * 2. Program: the program of the test runs.
 * 3. End of the faults: time advances until all faults and operations are over.
 * 4. Settle: the cluster gets time to recover.
 * 5. Last check: each invariant is checked once more, and a run that has tested nothing is refused.
 *
 * A violation, a defect or the time limit ends the run in any phase.
 */
import { ReportDefect } from "@effect-gossip/core/internal/testing"
import type { Synchronous } from "@effect-gossip/core/Protocol"
import * as Context from "effect/Context"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Scope from "effect/Scope"
import * as TestClock from "effect/testing/TestClock"
import type * as Fault from "../../Fault.ts"
import * as Operation from "../../Operation.ts"
import * as SimulatedNetwork from "../../SimulatedNetwork.ts"
import type { RunOptions, Simulation } from "../../Simulation.ts"
import type { SimulationEvent } from "../../SimulationEvent.ts"
import * as VirtualTime from "../../VirtualTime.ts"
import { millis } from "../faults/faultFields.ts"
import * as SplitRandom from "../splitRandom.ts"
import * as Checks from "./checks.ts"
import { refuseEmptyRun } from "./emptyRuns.ts"
import { Violated } from "./errors.ts"
import * as Nodes from "./nodes.ts"
import { build } from "./service.ts"
import { setStartTime } from "./startTime.ts"
import { maxWaiting, positiveMillis } from "./timeControl.ts"

type Built<R> = Effect.Success<ReturnType<typeof build<R, unknown>>>

/** Runs a program in a new simulation, and closes the simulation afterwards. */
export const run = Effect.fnUntraced(function*<A, E, R = never, E2 = never, R2 = never>(
  options: RunOptions<R, E2>,
  program: (simulation: Simulation<NoInfer<R>>) => Effect.Effect<A, E, R2>,
  observer?: (event: SimulationEvent) => Synchronous
) {
  const { checkEvery = "100 millis", faults: schedule = [], invariants = [] } = options
  yield* setStartTime(options.startTime)
  const network = yield* SimulatedNetwork.make({ seed: options.seed, link: options.link })
  const interval = yield* positiveMillis("checkEvery", checkEvery)
  const settle = options.settle === undefined ? undefined : millis(options.settle)
  const nodesScope = yield* Scope.make()
  // Virtual time has already seeded the randomness of the program and of its fakes.
  const isVirtualTime = Option.isSome(yield* Effect.serviceOption(VirtualTime.VirtualTime))
  const randomness = isVirtualTime ? Context.empty() : SplitRandom.makeServices(String(options.seed ?? 0))
  const { nodes, trace, value } = yield* Effect.gen(function*() {
    const built = yield* build(options, observer)
    const { checkDefects, faults, nodes, simulation, trace } = built
    const atMost = options.atMost === undefined ? undefined : millis(options.atMost)
    yield* Effect.forkScoped(watchTimeLimit(built, atMost), { startImmediately: true })
    const checks = yield* Checks.start(simulation, invariants, interval, trace, faults)

    const phases = Effect.gen(function*() {
      const configured = yield* start(built, schedule)
      const value = yield* Effect.provideService(
        Effect.scoped(program(simulation)),
        ReportDefect,
        built.reporterOf(undefined)
      )
      const { endedAt, healedAt, remaining } = yield* endFaults(built, interval)
      yield* simulation.advance(settle ?? settleTime(schedule, invariants, interval))
      yield* checks.finish(atMost ?? maxWaiting)
      // A run without invariants must also wait for the last start, which can still fail. `watchTimeLimit` ends this wait.
      while (nodes.all.some(Nodes.isStarting)) yield* TestClock.adjust(interval)
      yield* refuseEmptyRun({
        invariants,
        interval,
        hasStartedNode: nodes.all.some(({ starts }) => starts > 0),
        faults: [...configured, ...remaining],
        healedAt,
        endedAt
      })
      return value
    })

    // A node reports a defect in the middle of its work. Yield, so that the nodes do not close before that work has ended.
    const failure = Effect.tapError(simulation.failure, () => Effect.yieldNow)
    const exit = yield* Effect.ensuring(
      Effect.exit(Effect.raceFirst(phases, Effect.raceFirst(Deferred.await(checks.violation), failure))),
      Effect.sync(() => trace.record({ _tag: "RunEnded" }))
    )
    // The program may have ended at the same moment. The defect comes first, because it may have made the program fail.
    yield* checkDefects
    const value = yield* exit
    return { value, nodes, trace }
  }).pipe(
    Effect.provideService(SimulatedNetwork.SimulatedNetwork, network),
    Effect.provideContext<never>(randomness),
    Effect.onExit((exit) => Scope.close(nodesScope, exit)),
    Scope.provide(nodesScope)
  )

  // The nodes have closed, so the invariants can now look for fibers and addresses that were left behind.
  for (const { ended, name } of invariants) {
    const problem = ended?.({ fibers: nodes.activeFibers(), addresses: network.addresses() })
    if (problem === undefined) continue
    trace.record({ _tag: "Violated", invariant: name, problem })
    return yield* Nodes.fail(new Violated({ invariant: name, problem, at: network.now() }))
  }
  return value
}, Effect.scoped)

/** Ends the run with `NotFinished` when the time exceeds `atMost`, or by default `timeLimit`. */
const watchTimeLimit = Effect.fnUntraced(
  function*<R>({ faults, onDefect, simulation, timeLimit }: Built<R>, atMost: number | undefined) {
    const limit = () => atMost ?? timeLimit()
    while (simulation.now() <= limit()) yield* Effect.sleep(Math.floor(limit() - simulation.now()) + 1)
    const reason = new VirtualTime.NotFinished({ atMost: limit(), disturbance: faults.disturbance() })
    onDefect(new VirtualTime.VirtualTimeError({ reason }))
  }
)

/** Whether a fault begins before the nodes start: it is scheduled for the time 0, and needs no running process. */
const isInitial = (fault: Fault.Fault): boolean => {
  const needsProcess = Operation.isOperation(fault) ||
    ["Crash", "Kill", "Join", "Pause", "ResetConnections"].includes(fault._tag)
  return fault.at === 0 && !needsProcess
}

/** Starts the nodes and injects the faults. Returns each fault with the time at which it is due. */
const start = Effect.fnUntraced(function*<R>({ simulation, startNodes }: Built<R>, schedule: Fault.Schedule) {
  yield* simulation.inject(schedule.filter(isInitial))
  yield* startNodes
  const startedAt = simulation.now()
  yield* simulation.inject(schedule.filter((fault) => !isInitial(fault)))
  return schedule.map((fault) => ({ fault, dueAt: isInitial(fault) ? 0 : startedAt + fault.at }))
})

/** Waits for the faults that end by themselves, heals the `remaining` ones, and waits for the operations. */
const endFaults = Effect.fnUntraced(function*<R>({ faults, simulation }: Built<R>, interval: number) {
  // Advance to the end of the last fault. In the meantime, a deploy can inject a further fault that ends later, so
  // repeat this until the end no longer changes.
  let end: number
  do {
    end = faults.endsAt()
    yield* simulation.advance(Math.max(0, end - faults.now()))
  } while (end !== faults.endsAt())

  const healedAt = simulation.now()
  const remaining = faults.remaining()
  yield* simulation.heal
  while (faults.isOperating()) yield* simulation.advance(interval)
  return { remaining, healedAt, endedAt: simulation.now() }
})

/** Returns the default of the option `settle`, in milliseconds. */
const settleTime = (
  faults: Fault.Schedule,
  invariants: ReadonlyArray<{ readonly within: number }>,
  interval: number
): number =>
  faults.length === 0 && invariants.length === 0
    ? 0
    : Math.max(0, ...invariants.map(({ within }) => within)) + Math.max(1000, interval)
