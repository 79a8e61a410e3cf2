/**
 * Functions that the conformance suites share. These functions register tests with vitest, apply network conditions,
 * and wait until a condition holds.
 */
import type { BroadcastError } from "@effect-gossip/core/Broadcast"
import type { GossipError } from "@effect-gossip/core/Gossip"
import type { MembershipError } from "@effect-gossip/core/Membership"
import type { ReplicationError } from "@effect-gossip/core/Replication"
import type { Link, SimulatedNetworkError } from "@effect-gossip/testkit/SimulatedNetwork"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import type { VirtualTime } from "@effect-gossip/testkit/VirtualTime"
import { assert, describe, it } from "@effect/vitest"
import * as Arr from "effect/Array"
import * as Cause from "effect/Cause"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Scope from "effect/Scope"

/** The error type of a simulation's operations. */
export type SimulationError = Effect.Error<ReturnType<Simulation.Simulation["start"]>>

// -----------------------------------------------------------------------------
// registration
// -----------------------------------------------------------------------------

/** One test of a suite, for one cluster size on one network. */
export interface Case {
  /** Cluster size and network, for example `5 nodes on a calm network`. */
  readonly condition: string
  readonly group: string
  readonly name: string
  /** Throws if the implementation fails the test. */
  readonly run: () => void
}

/**
 * Returns a failing test if the cluster is too small, and `undefined` otherwise. Throwing an error here would prevent
 * vitest from loading the test file.
 */
export const checkSize = (nodes: number, minimum: number): Case | undefined =>
  Number.isSafeInteger(nodes) && nodes >= minimum ? undefined : {
    condition: `${nodes} nodes`,
    group: "options",
    name: `a cluster has ${minimum} nodes or more`,
    run: () => {
      throw new RangeError(`a cluster needs ${minimum} nodes or more, received ${nodes}`)
    }
  }

/** Registers the tests with vitest, in nested blocks for the suite, the condition and the group. */
export const register = (name: string, timeout: Duration.Input, cases: ReadonlyArray<Case>): void => {
  describe(name, { timeout: Duration.toMillis(Duration.fromInputUnsafe(timeout)) }, () => {
    for (const [condition, ofCondition] of Object.entries(Arr.groupBy(cases, (test) => test.condition))) {
      describe(condition, () => {
        for (const [group, ofGroup] of Object.entries(Arr.groupBy(ofCondition, (test) => test.group))) {
          describe(group, () => {
            for (const test of ofGroup) it(test.name, test.run)
          })
        }
      })
    }
  })
}

/**
 * Runs one test in a simulation. Throws an error that names the seed and the condition.
 *
 * The test also fails if a state machine has thrown an exception. Otherwise the defect could remain hidden, because the
 * node restarts a state machine that has thrown.
 */
export const runCase = <R, E, E2>(
  condition: string,
  options: Simulation.RunOptions<R, E2>,
  program: Simulation.Program<void, E, R>
): void => {
  const exit = Simulation.runSyncExit(options, program)
  if (Exit.isSuccess(exit)) return
  const error = Cause.squash(exit.cause)
  const message = error instanceof Error ? error.message : String(error)
  throw new Error(`${message} (seed ${JSON.stringify(options.seed)}, ${condition})`, { cause: error })
}

// -----------------------------------------------------------------------------
// conditions
// -----------------------------------------------------------------------------

/** Options of all suites that test a cluster. */
export interface ClusterOptions {
  /** Networks without loss, by name. Every test runs on each of them. Default: {@link defaults}. */
  readonly links?: { readonly [name: string]: Partial<Link> } | undefined

  /** The groups of tests that run on the networks without loss. Default: all groups. */
  readonly groups?: ReadonlyArray<string> | undefined

  /** Datagram loss rates for the tests on lossy networks. Default: 0.1 and 0.2. */
  readonly loss?: ReadonlyArray<number> | undefined

  /** Seed for all random decisions. Default: 0. */
  readonly seed?: string | number | undefined

  /** Time limit for one test, in real time. Default: 1 minute. */
  readonly timeout?: Duration.Input | undefined
}

const harshLinks: ClusterOptions["links"] = {
  "a network that duplicates and reorders": {
    latency: { _tag: "Uniform", min: "1 millis", max: "20 millis" },
    duplication: 0.3,
    reordering: { probability: 0.3, delay: { _tag: "Uniform", min: "10 millis", max: "100 millis" } }
  }
}

/** Returns the options of a brief run: these groups on the harshest network, and the tests with the highest loss. */
export const briefly = (...groups: ReadonlyArray<string>): ClusterOptions => ({
  groups,
  links: harshLinks,
  loss: [0.2]
})

/** Defaults of {@link ClusterOptions}. */
export const defaults: {
  readonly [K in Exclude<keyof ClusterOptions, "groups">]-?: Exclude<ClusterOptions[K], undefined>
} = {
  links: {
    "a calm network": {},
    ...harshLinks
  },
  loss: [0.1, 0.2],
  seed: 0,
  timeout: "1 minute"
}

/** The cluster of a test. */
export interface Cluster<Bounds> {
  /** Cluster size and network, for example `5 nodes on a calm network`. */
  readonly condition: string
  readonly nodes: number
  readonly link: Partial<Link>
  readonly seed: string | number
  /** Time limits for this cluster size. */
  readonly bounds: Bounds
}

/** Adds a test to a suite. */
export type Register<Fixture, Setup> = (
  name: string,
  test: (
    fixture: Fixture
  ) => Effect.Effect<
    void,
    SimulationError | SimulatedNetworkError | MembershipError | BroadcastError | ReplicationError | GossipError,
    VirtualTime | Scope.Scope
  >,
  setup?: Setup
) => void

/** Returns the tests of a suite for each cluster size on each network. */
export const casesOf = <Fixture extends { readonly bounds: unknown }, Setup>(options: ClusterOptions, suite: {
  readonly sizes: ReadonlyArray<number>
  readonly minimumSize: number
  readonly boundsOf: (nodes: number) => Fixture["bounds"]
  readonly run: (
    cluster: Cluster<Fixture["bounds"]>,
    test: Parameters<Register<Fixture, Setup>>[1],
    setup: Setup | undefined
  ) => void
  /** Adds the tests for networks without loss. */
  readonly reliable: (group: (name: string) => Register<Fixture, Setup>) => void
  /** Adds the tests for networks with loss. */
  readonly lossy: (register: Register<Fixture, Setup>) => void
}): ReadonlyArray<Case> => {
  const all: Array<Case> = []
  for (const nodes of suite.sizes) {
    const tooSmall = checkSize(nodes, suite.minimumSize)
    if (tooSmall !== undefined) {
      all.push(tooSmall)
      continue
    }
    const bounds = suite.boundsOf(nodes)
    const groupOn = (network: string, link: Partial<Link>) => (group: string): Register<Fixture, Setup> => {
      const condition = `${nodes} nodes on ${network}`
      const cluster = { condition, nodes, link, seed: options.seed ?? defaults.seed, bounds }
      return (name, test, setup) => {
        all.push({ condition, group, name, run: () => suite.run(cluster, test, setup) })
      }
    }
    for (const [network, link] of Object.entries(options.links ?? defaults.links)) {
      suite.reliable((group) => options.groups?.includes(group) === false ? () => {} : groupOn(network, link)(group))
    }
    for (const probability of options.loss ?? defaults.loss) {
      suite.lossy(groupOn(`a network that loses ${probability * 100}%`, { loss: probability })("loss"))
    }
  }
  return all
}

type Bounds<K extends string> = { readonly [Key in K]: Duration.Input }

/** Returns the time limits for a cluster size. Limits that the options leave out get their defaults. */
export const boundsOf = <K extends string>(
  defaults: Bounds<K>,
  given: Partial<Bounds<K>> | ((nodes: number) => Partial<Bounds<K>>) | undefined,
  nodes: number
): { readonly [Key in K]: Duration.Duration } => {
  const bounds = { ...defaults, ...(typeof given === "function" ? given(nodes) : given) }
  return Object.fromEntries(
    Object.entries<Duration.Input>(bounds).map(([name, bound]) => [name, Duration.fromInputUnsafe(bound)])
  ) as { readonly [Key in K]: Duration.Duration }
}

// -----------------------------------------------------------------------------
// waiting
// -----------------------------------------------------------------------------

/**
 * Advances time until `check` finds no problem. If a problem remains after `atMost`, the test fails with a message that
 * contains `expected` and that problem.
 *
 * `check` returns a description of the problem, or `undefined` when all is as expected.
 */
export const eventually = <R, E>(
  sim: Simulation.Simulation<R>,
  expected: string,
  options: { readonly atMost: Duration.Duration; readonly every?: Duration.Input },
  check: Effect.Effect<string | undefined, E>
): Effect.Effect<void, E | SimulationError> => {
  let problem: string | undefined
  return sim.until(Effect.map(check, (found) => (problem = found) === undefined), options).pipe(
    Effect.catchIf(
      (error) => problem !== undefined && isNotReached(error),
      () => Effect.sync(() => assert.fail(`${expected} within ${Duration.format(options.atMost)}, but ${problem}`))
    ),
    Effect.asVoid
  )
}

const isNotReached = (error: unknown): boolean =>
  (error as { readonly reason?: { readonly _tag?: string } }).reason?._tag === "NotReached"
