/** The steps of the demo: form, crash, pause, restart and leave. */
import { CliError } from "effect/cli"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as SubscriptionRef from "effect/SubscriptionRef"
import * as NodeOS from "node:os"
import { Cluster, failureOf, type Process, type Processes, running } from "./cluster.ts"
import { now, Progress, type Step } from "./progress.ts"
import * as Protocols from "./protocols.ts"
import type { View } from "./report.ts"
import { seconds, whatEachSees } from "./text.ts"

// -----------------------------------------------------------------------------
// result
// -----------------------------------------------------------------------------

const Millis = Schema.NullOr(Schema.Int)

/** Output of `--json`. Values of steps that did not run are null or false. */
export const Result = Schema.Struct({
  nodes: Schema.Int,
  protocol: Schema.Literals(Protocols.names),
  /** Time from the start of the first process until all processes know each other. */
  formedMs: Millis,
  /** Time from SIGKILL until the first process suspects the crash. */
  crashSuspectedMs: Millis,
  /** Time from SIGKILL until all processes have declared the node dead. */
  crashKnownByAllMs: Millis,
  /**
   * Whether all others saw the paused process as alive again after it had resumed. With `swim` and `heartbeat`, the
   * process must also have a higher incarnation.
   */
  pauseRefuted: Schema.Boolean,
  /** Time from the restart of the killed process until it and all others see each other. */
  rejoinedMs: Millis,
  /** Time from SIGTERM until all processes know that the node has left. */
  leaveKnownByAllMs: Millis
})

export type Result = typeof Result.Type

export const emptyResult = (nodes: number, protocol: Protocols.Name): Result => ({
  nodes,
  protocol,
  formedMs: null,
  crashSuspectedMs: null,
  crashKnownByAllMs: null,
  pauseRefuted: false,
  rejoinedMs: null,
  leaveKnownByAllMs: null
})

// -----------------------------------------------------------------------------
// roles
// -----------------------------------------------------------------------------

/**
 * Assigns a role to each process. The first process is the seed of all others, and leaves at the end. This shows that a
 * cluster no longer needs its seed once it has formed.
 */
export const rolesOf = (nodes: number) => {
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`)
  const [leaver, victim, sleeper] = names as [string, string, string]
  return { names, seed: leaver, leaver, victim, sleeper }
}

export const titles = ["form", "crash", "pause", "restart", "leave"]

// -----------------------------------------------------------------------------
// waiting
// -----------------------------------------------------------------------------

/** A condition that processes must see. */
interface Expectation {
  /** The cause, for example `n2 got SIGKILL`. */
  readonly did: string
  /** A description of the condition that completes the phrase "waiting until …". */
  readonly until: string
  /** Processes that must see the condition. */
  readonly observers: (processes: Processes) => ReadonlyArray<Process>
  readonly holds: (observer: Process) => boolean
  /** Whether it is enough if a single process sees the condition. */
  readonly any?: boolean
}

const others = (name: string) => (processes: Processes) => running(processes).filter((process) => process.name !== name)

const sees = (id: string, holds: (view: View) => boolean) => (observer: Process): boolean => {
  const view = observer.view.get(id)
  return view !== undefined && holds(view)
}

const highestIncarnation = (processes: Processes, id: string): number =>
  Math.max(0, ...running(processes).map((process) => process.view.get(id)?.incarnation ?? 0))

/** Updates the current step on the display. */
const report = Effect.fnUntraced(function*(change: (step: Step) => Partial<Step>) {
  const progress = yield* Progress
  yield* SubscriptionRef.update(progress, (snapshot) => {
    const step = snapshot.steps.at(-1)
    if (step === undefined) return snapshot
    return { ...snapshot, steps: [...snapshot.steps.slice(0, -1), { ...step, ...change(step) }] }
  })
})

/** Waits until the processes see the condition. */
const awaitSeen = Effect.fnUntraced(function*({ any, did, holds, observers, until }: Expectation) {
  const { processes } = yield* Cluster
  yield* SubscriptionRef.changes(processes).pipe(
    Stream.takeUntilEffect((all) =>
      Effect.gen(function*() {
        for (const process of all.values()) {
          if (process.condition === "failed") return yield* failureOf(process)
        }
        const asked = observers(all)
        const done = asked.filter(holds).length
        const of = any === true ? 1 : asked.length
        yield* report(() => ({ waiting: { did, until, done: Math.min(done, of), of } }))
        return done >= of && of > 0
      })
    ),
    Stream.runDrain
  )
})

// -----------------------------------------------------------------------------
// steps
// -----------------------------------------------------------------------------

/** Time limit for the whole demo, in milliseconds. */
const limit = 57_000

/** Runs a step with a time limit. `body` returns a description of the outcome, and a value. */
const step = <A, E, R>(
  title: string,
  deadline: Duration.Input,
  body: (elapsed: Effect.Effect<number>) => Effect.Effect<readonly [outcome: string, value: A], E, R>
) =>
  Effect.gen(function*() {
    const progress = yield* Progress
    const { processes } = yield* Cluster
    const startedAt = yield* now
    const elapsed = Effect.map(now, (time) => Math.round(time - startedAt))
    yield* SubscriptionRef.update(progress, (snapshot) => ({
      ...snapshot,
      steps: [...snapshot.steps, { title, startedAt, waiting: { did: title, done: 0, of: 0 } }]
    }))
    const timeout = Math.min(
      Duration.toMillis(deadline),
      limit - (startedAt - (yield* SubscriptionRef.get(progress)).startedAt)
    )
    const end = (text: string, failed: boolean) =>
      Effect.flatMap(now, (endedAt) => report(() => ({ outcome: { text, endedAt, failed } })))

    const [outcome, value] = yield* body(elapsed).pipe(
      Effect.timeoutOrElse({
        duration: timeout,
        orElse: Effect.fnUntraced(function*() {
          const { waiting } = (yield* SubscriptionRef.get(progress)).steps.at(-1)!
          return yield* new StepFailed({
            title,
            problem: waiting.until === undefined
              ? `${waiting.did} took longer than ${seconds(timeout)} s (${waiting.done} of ${waiting.of})`
              : `${waiting.did}, but after ${
                seconds(timeout)
              } s it is not true that ${waiting.until} (${waiting.done} of ${waiting.of})`,
            seen: whatEachSees(yield* SubscriptionRef.get(processes))
          })
        })
      }),
      Effect.tapError((error) =>
        end(error instanceof StepFailed ? error.problem : "a process ended unexpectedly", true)
      )
    )
    yield* end(outcome, false)
    return value
  })

const form = (nodes: number) =>
  step("form", "40 seconds", (elapsed) =>
    Effect.gen(function*() {
      const cluster = yield* Cluster
      const { names, seed } = rolesOf(nodes)
      yield* report(() => ({ waiting: { did: `starting ${nodes} processes`, done: 0, of: nodes } }))
      yield* cluster.start(seed, [])
      const address = Option.getOrThrow((yield* SubscriptionRef.get(cluster.processes)).get(seed)!.address)
      // starting more processes at the same time would only slow all of them down
      yield* Effect.forEach(
        names.slice(1),
        (name) =>
          Effect.gen(function*() {
            yield* cluster.start(name, [address])
            const done = running(yield* SubscriptionRef.get(cluster.processes)).length
            yield* report(() => ({ waiting: { did: `starting ${nodes} processes`, done, of: nodes } }))
          }),
        { concurrency: Math.max(2, NodeOS.availableParallelism()), discard: true }
      )
      yield* awaitSeen({
        did: `all ${nodes} started`,
        until: "all processes know each other",
        observers: running,
        holds: (observer) => names.every((name) => sees(name, ({ status }) => status === "Alive")(observer))
      })
      const formedMs = yield* elapsed
      return [`${nodes} processes know each other`, { formedMs }] as const
    }))

const crash = (victim: string) =>
  step("crash", "25 seconds", (elapsed) =>
    Effect.gen(function*() {
      const cluster = yield* Cluster
      yield* cluster.signal(victim, "SIGKILL")
      yield* awaitSeen({
        did: `${victim} got SIGKILL`,
        until: "one other process suspects it",
        observers: others(victim),
        holds: sees(victim, ({ status }) => status === "Suspect" || status === "Dead"),
        any: true
      })
      const crashSuspectedMs = yield* elapsed
      yield* awaitSeen({
        did: `${victim} got SIGKILL`,
        until: "all others declare it dead",
        observers: others(victim),
        holds: sees(victim, ({ status }) => status === "Dead")
      })
      const crashKnownByAllMs = yield* elapsed
      const times = { crashSuspectedMs, crashKnownByAllMs }
      return [`one process suspects it after ${seconds(crashSuspectedMs)} s, then all declare it dead`, times] as const
    }))

const pause = (
  sleeper: string,
  { pauseTimeout, refutes, withheld }: Protocols.Protocol,
  nodes: number,
  rest: Duration.Input
) =>
  step("pause", "25 seconds", (elapsed) =>
    Effect.gen(function*() {
      const cluster = yield* Cluster
      const before = highestIncarnation(yield* SubscriptionRef.get(cluster.processes), sleeper)
      const suspected = (any: boolean) =>
        awaitSeen({
          did: `${sleeper} got SIGSTOP`,
          until: any ? "one other process suspects it" : "each other process suspects it",
          observers: others(sleeper),
          holds: sees(sleeper, ({ status }) => status !== "Alive"),
          any
        })
      const pausedMs = yield* cluster.whilePaused(
        sleeper,
        Effect.gen(function*() {
          yield* suspected(true)
          yield* Effect.timeoutOption(Effect.andThen(suspected(false), Effect.sleep(rest)), pauseTimeout)
          return yield* elapsed
        })
      )
      yield* awaitSeen({
        did: `${sleeper} got SIGCONT`,
        until: "all others see it as alive again",
        observers: others(sleeper),
        holds: sees(sleeper, ({ incarnation, status }) => status === "Alive" && (incarnation > before || !refutes))
      })
      const refutedMs = (yield* elapsed) - pausedMs
      return [
        `${sleeper} was paused for ${seconds(pausedMs)} s, and alive for all again after ${refutedMs} ms` +
        (withheld(nodes) === undefined ? "" : `; ${withheld(nodes)}`),
        { pauseRefuted: true }
      ] as const
    }))

const restart = (victim: string) =>
  step("restart", "20 seconds", (elapsed) =>
    Effect.gen(function*() {
      const cluster = yield* Cluster
      const processes = yield* SubscriptionRef.get(cluster.processes)
      const before = highestIncarnation(processes, victim)
      const peers = running(processes)
      yield* report(() => ({
        waiting: { did: `starting ${victim} again with its old name and port`, done: 0, of: 1 }
      }))
      yield* cluster.start(victim, peers.slice(0, 3).flatMap(({ address }) => Option.toArray(address)))
      yield* awaitSeen({
        did: `${victim} runs again`,
        until: "it and all others see each other",
        observers: running,
        holds: (observer) =>
          observer.name === victim
            ? peers.every(({ name }) => sees(name, ({ status }) => status === "Alive")(observer))
            : sees(victim, ({ incarnation, status }) => status === "Alive" && incarnation > before)(observer)
      })
      const rejoinedMs = yield* elapsed
      return [`${victim} is alive for all again`, { rejoinedMs }] as const
    }))

const leave = (leaver: string) =>
  step("leave", "15 seconds", (elapsed) =>
    Effect.gen(function*() {
      const cluster = yield* Cluster
      yield* cluster.signal(leaver, "SIGTERM")
      yield* awaitSeen({
        did: `${leaver} got SIGTERM`,
        until: "all others know that it has left",
        observers: others(leaver),
        holds: sees(leaver, ({ status }) => status === "Left")
      })
      const leaveKnownByAllMs = yield* elapsed
      yield* awaitSeen({
        did: `${leaver} got SIGTERM`,
        until: "its process has ended",
        observers: (processes) => [processes.get(leaver)!],
        holds: ({ condition }) => condition === "left"
      })
      return [`${leaver} has left`, { leaveKnownByAllMs }] as const
    }))

/** Options of the demo. */
export interface Options {
  readonly nodes: number
  readonly protocol: Protocols.Name
  /** Time between two steps, so that viewers can follow the demo. */
  readonly pauseBetweenSteps: Duration.Input
  /** Called with the measurements of each step. */
  readonly onResult: (result: Partial<Result>) => void
}

/** Runs all steps. */
export const run = Effect.fnUntraced(function*({ nodes, onResult, pauseBetweenSteps, protocol: name }: Options) {
  const protocol = Protocols.get(name)
  const { leaver, sleeper, victim } = rolesOf(nodes)
  const { startedAt } = yield* SubscriptionRef.get(yield* Progress)
  // if the processes are slow, omit the pauses, to stay within the time limit
  const rest = Effect.flatMap(
    now,
    (time) => time - startedAt < limit / 2 ? Effect.sleep(pauseBetweenSteps) : Effect.void
  )
  onResult(yield* form(nodes))
  yield* rest
  onResult(yield* crash(victim))
  yield* rest
  onResult(yield* pause(sleeper, protocol, nodes, pauseBetweenSteps))
  yield* rest
  onResult(yield* restart(victim))
  yield* rest
  onResult(yield* leave(leaver))
})

// -----------------------------------------------------------------------------
// errors
// -----------------------------------------------------------------------------

/** A step exceeded its time limit. */
export class StepFailed extends Schema.TaggedError<StepFailed>()("StepFailed", {
  title: Schema.String,
  problem: Schema.String,
  /** The views of all processes at that time. */
  seen: Schema.String
}) {
  override get [CliError.userMessage]() {
    return this.message
  }
  override get message() {
    return `step "${this.title}" took too long: ${this.problem}\n\n${this.seen}`
  }
}
