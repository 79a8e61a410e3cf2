/**
 * Generates programs for a subject, and runs them on one to three whole nodes whose clocks differ. A program is a list
 * of commands, each of which runs at one node.
 */
import * as Fault from "@effect-gossip/testkit/Fault"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import { assert } from "@effect/vitest"
import * as Arbitrary from "effect/Arbitrary"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { between, of, oneOf } from "../support/arbitraries.ts"
import { type Command, type Lend, scribble, show, type Subject } from "./subject.ts"

export type AnySubject = Subject<any, any, any>

interface Program {
  readonly subject: AnySubject
  readonly seed: number
  /** For each node, the number of milliseconds by which its clock is ahead. */
  readonly skews: ReadonlyArray<number>
  readonly steps: ReadonlyArray<{ readonly node: number; readonly command: Command<unknown, unknown> }>
}

const hour = 3_600_000

const programsOf = (subject: AnySubject, nodeCounts: ReadonlyArray<number>): Arbitrary.Arbitrary<Program> => {
  // a value that appears twice in a list is chosen more often
  const small = of([0, 100, 2000, -2000, 20_000, 0])
  // At most one clock is wrong by an hour. If all clocks differed that much, the nodes could not tell the correct time,
  // and could refuse each other's writes.
  const large = of([0, hour, -hour, 0])
  const skews = Arbitrary.map(
    Arbitrary.all([of(nodeCounts), Arbitrary.all([small, small, small]), large, of([0, 1, 2])]),
    ([count, skews, large, wrongNode]) =>
      skews.slice(0, count).map((skew, node) => node === wrongNode ? skew + large : skew)
  )
  const step = Arbitrary.map(Arbitrary.all([of([0, 1, 2]), subject.command]), ([node, command]) => ({
    node,
    command,
    // The report of a failed test shows this text, in place of the functions of the command.
    toString: () => `${node}: ${command.label}`
  }))
  return Arbitrary.all({
    subject: Arbitrary.Constant({ ...subject, toString: () => subject.name }),
    steps: Arbitrary.array(step, { minLength: 6, maxLength: 16 }),
    skews,
    seed: Arbitrary.schema(between(0, 1000))
  })
}

/** Generates programs, each for one of the subjects and for one of the numbers of nodes. */
export const programs = (subjects: ReadonlyArray<AnySubject>, nodeCounts: ReadonlyArray<number>) =>
  oneOf(subjects.map((subject) => programsOf(subject, nodeCounts)))

/** The nodes of a running program. */
interface Cluster {
  readonly sim: Simulation.Simulation<any>
  /** Makes a call at a node, and then changes all arguments that the call has got from `lend`. */
  readonly call: (
    name: string,
    use: (client: unknown, lend: Lend) => Effect.Effect<unknown, Error, Scope.Scope>
  ) => Effect.Effect<unknown, Error>
}

/** Starts the nodes of a program, gives them their clocks, and runs the test. */
const simulate = <A>(
  { seed, skews, subject }: Program,
  test: (cluster: Cluster) => Effect.Effect<A, Error, Scope.Scope>
): A =>
  Simulation.runSync({ nodes: skews.length, seed, layer: subject.layer }, (sim) =>
    Effect.gen(function*() {
      const clients = new Map<string, unknown>()
      for (const [index, name] of sim.running().entries()) {
        if (skews[index] !== 0) yield* sim.inject(Fault.clockJump(name, skews[index]!))
        // Each subject needs another service, which its own layer provides.
        // @effect-diagnostics-next-line anyUnknownInErrorContext:off
        clients.set(name, yield* sim.on(name, subject.open))
      }
      yield* sim.until(sim.isAgreed, { atMost: "10 seconds", every: "250 millis" })
      // Wait until all nodes have the cluster time. Before that, a write can lose against an earlier one.
      if (skews.some((skew) => Math.abs(skew) > hour / 2)) yield* sim.advance("5 seconds")

      const call: Cluster["call"] = Effect.fnUntraced(function*(name, use) {
        const lent: Array<unknown> = []
        const lend: Lend = (value) => {
          const copy = structuredClone(value)
          lent.push(copy)
          return copy
        }
        const result = yield* sim.on(name, Effect.suspend(() => use(clients.get(name), lend)))
        lent.forEach(scribble)
        return result
      })
      // Complete the first sync now, because a call that waits for it would delay its step.
      for (const name of sim.running()) yield* call(name, subject.read)
      return yield* test({ sim, call })
    }))

const nameOf = (node: number, { skews }: Program) => `n${node % skews.length}`

/** Runs a program whose nodes sync after each step, and compares each result with that of the model. */
export const compareWithModel = (program: Program) =>
  simulate(
    program,
    Effect.fnUntraced(function*({ call, sim }) {
      const { subject } = program
      const model = subject.emptyModel()
      // The nodes expire an entry at slightly different times, so no result is certain within a second of an expiry.
      const isNearExpiry = () => subject.expiries?.(model).some((time) => Math.abs(time - sim.now()) <= 1000)
      const history: Array<string> = []
      for (const { command, node } of program.steps) {
        const name = nameOf(node, program)
        history.push(`${name}: ${command.label}`)
        const expected = command.apply(model, name, sim.now())
        assert.deepStrictEqual(yield* call(name, command.run), expected, `the result of\n${history.join("\n")}\n`)

        if (subject.awaitStable !== undefined) yield* call(name, subject.awaitStable)
        yield* sim.advance("200 millis")
        while (isNearExpiry()) yield* sim.advance("500 millis")
        for (const reader of sim.running()) {
          const actual = yield* call(reader, subject.read)
          const expected = subject.readModel(model, sim.now())
          assert.deepStrictEqual(actual, expected, `${reader} reads ${show(actual)} after\n${history.join("\n")}\n`)
        }
      }
    })
  )

/**
 * Runs the steps of a program at fixed times. After the first two steps, n0 is cut off until the program ends. Returns
 * what the nodes read when they agree again, and the time of that read.
 *
 * @param addsIdleCalls whether a node also reads, and calls `update` without a change, between the steps
 * @param notBefore the earliest time of the last read, in milliseconds since the start of the simulation
 */
const runInPartition = (program: Program, addsIdleCalls: boolean, notBefore: number) =>
  simulate(
    program,
    Effect.fnUntraced(function*({ call, sim }) {
      const { subject } = program
      const start = sim.now()
      const advanceToStep = (index: number) => sim.advance(start + 200 * index - sim.now())
      for (const [index, { command, node }] of program.steps.entries()) {
        if (index === 2) yield* sim.partition(["n0"])
        yield* call(nameOf(node, program), command.run)
        yield* advanceToStep(index + 0.5)
        if (addsIdleCalls) {
          const other = nameOf(node + 1, program)
          yield* call(other, subject.read)
          if (subject.updateNothing !== undefined) yield* call(other, subject.updateNothing)
        }
        yield* advanceToStep(index + 1)
      }
      yield* sim.heal

      const readAll = Effect.forEach(sim.running(), (name) => call(name, subject.read))
      const isAgreed = Effect.map(readAll, (results) => new Set(results.map((result) => show(result))).size === 1)
      const isDone = Effect.map(isAgreed, (agrees) => agrees && sim.now() >= notBefore)
      yield* sim.until(isDone, { atMost: "2 minutes", every: "1 second" })
      return { results: yield* readAll, readAt: sim.now() }
    })
  )

/**
 * Runs a program in a partition, with and without idle calls, and compares the results.
 *
 * The nodes can agree earlier in one run than in the other, and an entry can expire in between. So this function repeats
 * the run that has ended earlier, until both runs end at the same time.
 */
export const compareWithIdleCalls = (program: Program) => {
  let withoutCalls = runInPartition(program, false, 0)
  let withCalls = runInPartition(program, true, withoutCalls.readAt)
  while (withoutCalls.readAt !== withCalls.readAt) {
    if (withoutCalls.readAt < withCalls.readAt) withoutCalls = runInPartition(program, false, withCalls.readAt)
    else withCalls = runInPartition(program, true, withoutCalls.readAt)
  }
  assert.deepStrictEqual(withCalls.results, withoutCalls.results)
}
