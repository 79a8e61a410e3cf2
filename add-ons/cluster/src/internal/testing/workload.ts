/** Makes calls from all nodes of a simulation, and waits for their ends. */
import { InvalidOption, type Simulation, SimulationError } from "@effect-gossip/testkit/Simulation"
import * as Cause from "effect/Cause"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import type * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as Schema from "effect/Schema"
import { ExactDuration } from "../exactDuration.ts"

/**
 * Options of `workload`.
 *
 * @category searching
 * @since 0.1.0
 */
export interface WorkloadOptions {
  /** Number of calls, 1 or more. Default: 100. */
  readonly calls?: number | undefined
  /** Time between the starts of two calls. Default: 250 ms. */
  readonly every?: Duration.Input | undefined
  /** How long a call may stay open after the faults and deploys have ended. Default: 2 minutes. */
  readonly endsWithin?: Duration.Input | undefined
}

/**
 * One call of a `workload`. Times are milliseconds since the start of the simulation.
 *
 * @category searching
 * @since 0.1.0
 */
export interface Outcome<A, E> {
  readonly index: number
  /** The node that has made the call. */
  readonly node: string
  readonly start: number
  readonly end: number
  /** If the caller's process has ended first, the error is a `SimulationError`. The call may then have taken effect. */
  readonly exit: Exit.Exit<A, E | SimulationError>
}

interface Call<A, E> {
  readonly index: number
  readonly node: string
  readonly start: number
  readonly fiber: Fiber.Fiber<Outcome<A, E>>
}

const toMillis = (option: string, input: Duration.Input): Effect.Effect<number, SimulationError> =>
  Effect.mapError(
    Schema.decodeUnknownEffect(ExactDuration)(input),
    ({ message }) => new SimulationError({ reason: new InvalidOption({ option, problem: message }) })
  )

/** The limit of each wait for faults and deploys. */
const faultTimeout = "1 hour"

/**
 * Lets the nodes take turns, but skips one after every seven calls. Otherwise, with three nodes and a test that picks
 * its entity by `index % 3`, each entity would always be called from the same node.
 */
const callerOf = (index: number, nodes: ReadonlyArray<string>): string => {
  const skipped = Math.floor(index / 7)
  return nodes[(index + skipped) % nodes.length]!
}

export const run = Effect.fnUntraced(function*<A, E, R, R2>(
  sim: Simulation<R>,
  makeCall: (index: number) => Effect.Effect<A, E, R2>,
  { calls: count = 100, endsWithin = "2 minutes", every = "250 millis", ...others }: WorkloadOptions = {}
) {
  const [unknown] = Object.keys(others)
  if (unknown !== undefined) {
    const problem = "`workload` does not know this option. Known: calls, every, endsWithin"
    return yield* new SimulationError({ reason: new InvalidOption({ option: unknown, problem }) })
  }

  // Without calls, each assertion about the outcomes would hold.
  if (!Number.isSafeInteger(count) || count < 1) {
    const problem = `expected a whole number from 1 on, received ${count}`
    return yield* new SimulationError({ reason: new InvalidOption({ option: "calls", problem }) })
  }

  const interval = yield* toMillis("every", every)
  const limit = yield* toMillis("endsWithin", endsWithin)

  const waitUntil = (condition: () => boolean, atMost: Duration.Input) =>
    sim.until(Effect.sync(condition), { atMost, every: "100 millis" })

  const calls: Array<Call<A, E>> = []
  for (let index = 0; index < count; index++) {
    yield* waitUntil(() => sim.running().length > 0, faultTimeout)
    const node = callerOf(index, sim.running())
    const start = sim.now()
    const outcome = Effect.map(
      Effect.exit(sim.on(node, makeCall(index))),
      (exit): Outcome<A, E> => ({ index, node, start, end: sim.now(), exit })
    )
    calls.push({ index, node, start, fiber: yield* Effect.forkChild(outcome) })
    yield* sim.advance(interval)
  }

  const haveAllFaultsStarted = () => sim.pending().length === 0
  const haveFaultsAndDeploysEnded = () => sim.quietFor() > 0
  const haveAllCallsEnded = () => calls.every(({ fiber }) => fiber.pollUnsafe() !== undefined)
  yield* waitUntil(haveAllFaultsStarted, faultTimeout)
  yield* sim.heal
  yield* waitUntil(haveFaultsAndDeploysEnded, faultTimeout)
  // Ignore this timeout, because the loop below fails with an error that names the open call.
  yield* Effect.ignore(waitUntil(haveAllCallsEnded, limit))

  const outcomes: Array<Outcome<A, E>> = []
  for (const { fiber, index, node, start } of calls) {
    const exit = fiber.pollUnsafe()
    if (exit === undefined) {
      const call = `call ${index} has started on ${node} at ${Math.round(start) / 1000} s`
      return yield* new Cause.TimeoutError(`${call}, and has not ended ${limit / 1000} s after the faults`)
    }
    outcomes.push(yield* exit)
  }
  return outcomes
})
