/** The command line of the example. */
import { Simulation, Timeline } from "@effect-gossip/testkit"
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Cause from "effect/Cause"
import { CliError, Command, Flag, TerminalCapabilities } from "effect/cli"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as Terminal from "effect/Terminal"
import { byLease, byView, replay, search, type Version } from "./search.ts"

const script = "pnpm example:testing"

// -----------------------------------------------------------------------------
// output
// -----------------------------------------------------------------------------

const sgr = (code: number) => (text: string) => `\x1b[${code}m${text}\x1b[0m`
const style = { bold: sgr(1), dim: sgr(2), red: sgr(31), green: sgr(32) }
const plain = { bold: String, dim: String, red: String, green: String }

/** Prints results, with colours if the terminal supports them. */
const makeOutput = Effect.gen(function*() {
  const { canAnimate, canColor } = yield* TerminalCapabilities.TerminalCapabilities
  const terminal = yield* Terminal.Terminal
  const { bold, dim, green, red } = canColor ? style : plain
  const erase = "\r\x1b[K"
  return {
    version: ({ name, summary }: Version) => Console.log(`\n${bold(name)}: ${summary}`),
    broken: (text: string) => Console.log(`${red("✗")} ${text}`),
    held: (text: string) => Console.log(`${green("✓")} ${text}`),
    hint: (what: string, how: string) => Console.log(`${dim(what)} ${how}`),
    /** Prints a progress message, which the next line overwrites. */
    progress: (text: string) => canAnimate ? Effect.ignore(terminal.display(`${erase}${dim(text)}`)) : Effect.void,
    erase: canAnimate ? Effect.ignore(terminal.display(erase)) : Effect.void
  }
})

const replayLine = (token: string) => `${script} --replay '${token}'`

// -----------------------------------------------------------------------------
// steps
// -----------------------------------------------------------------------------

interface Input {
  readonly seeds: number
  readonly replay: Option.Option<Simulation.Attempt>
  readonly timeline: Option.Option<string>
  readonly fixed: boolean
}

const program = Effect.fnUntraced(function*(input: Input) {
  const output = yield* makeOutput

  const draw = (timeline: Timeline.Timeline) =>
    Option.match(input.timeline, {
      onNone: () => output.hint("draw the run:", "add --timeline run.svg"),
      onSome: (file) =>
        Timeline.writeFile(timeline, file).pipe(
          Effect.mapError(({ message }) => new Unexpected({ problem: `cannot write the timeline: ${message}` })),
          Effect.andThen(output.hint("timeline:", file))
        )
    })

  const searchOne = (version: Version) =>
    Effect.ensuring(
      search(version, input.seeds, (runs) => output.progress(`seed ${runs - 1} (run ${runs} of ${input.seeds})`)),
      output.erase
    )

  /** Runs one attempt and prints its result. */
  const replayOne = Effect.fnUntraced(function*(version: Version, attempt: Simulation.Attempt) {
    const { exit, timeline } = replay(version, attempt)
    if (Exit.isSuccess(exit)) {
      yield* output.held("all invariants held in this run")
      return { held: true, timeline }
    }
    const error = Cause.squash(exit.cause)
    const problem = error instanceof Error ? error.message : String(error)
    const isViolation = error instanceof Simulation.SimulationError && error.reason._tag === "Violated"
    // A run can also fail for other reasons, for example if a fault names an unknown node.
    if (!isViolation) return yield* new Unexpected({ problem: `cannot replay the run: ${problem}` })
    yield* output.broken(problem)
    return { held: false, timeline }
  })

  let attempt = input.replay

  if (!input.fixed) {
    yield* output.version(byView)
    if (Option.isSome(attempt)) {
      const { held, timeline } = yield* replayOne(byView, attempt.value)
      if (held) return yield* new Unexpected({ problem: `this run does not break the version ${byView.name}` })
      yield* draw(timeline)
    } else {
      const outcome = yield* searchOne(byView)
      if (outcome._tag === "Passed") {
        return yield* new Unexpected({
          problem: `none of ${outcome.runs} runs breaks the version ${byView.name}; try more --seeds`
        })
      }
      yield* output.broken(Simulation.format(outcome).replace(/\n\nreplay: .*$/, "\n"))
      yield* output.hint("replay:", replayLine(outcome.replay))
      yield* draw(outcome.timeline)
      attempt = Option.some(outcome)
    }
  }

  yield* output.version(byLease)
  if (Option.isSome(attempt)) {
    const { held, timeline } = yield* replayOne(byLease, attempt.value)
    if (input.fixed) yield* draw(timeline)
    if (!held) return yield* new Unexpected({ problem: `this run breaks the version ${byLease.name}` })
  }
  if (Option.isNone(input.replay)) {
    const outcome = yield* searchOne(byLease)
    if (outcome._tag === "Failed") {
      yield* output.broken(Simulation.format(outcome).replace(/\n\nreplay: .*$/, "\n"))
      yield* output.hint("replay:", `${replayLine(outcome.replay)} --fixed`)
      return yield* new Unexpected({ problem: `a run breaks the version ${byLease.name}` })
    }
    yield* output.held(Simulation.format(outcome))
  }
})

// -----------------------------------------------------------------------------
// command
// -----------------------------------------------------------------------------

const expected = "the text that a search prints after \"replay\", such as {\"seed\":0,\"faults\":[]}"

const flags = {
  seeds: Flag.Int("seeds").pipe(
    Flag.filter((seeds) => seeds >= 1 && seeds <= 10_000, () => "a whole number from 1 to 10000"),
    Flag.withDescription("Maximum number of seeds, each with its own random faults"),
    Flag.withDefault(10)
  ),
  replay: Flag.String("replay").pipe(
    Flag.mapEffect((token) =>
      Effect.mapError(
        Simulation.parseReplay(token),
        () => new CliError.InvalidValue({ option: "replay", value: token, expected, kind: "flag" })
      )
    ),
    Flag.withDescription("Replays one run instead of searching"),
    Flag.optional
  ),
  timeline: Flag.String("timeline").pipe(
    Flag.withDescription("SVG file for the timeline of the failed run"),
    Flag.optional
  ),
  fixed: Flag.Boolean("fixed").pipe(
    Flag.withDescription("Tries only the correct version"),
    Flag.withDefault(false)
  )
}

export const command = Command.make("example:testing", flags, program).pipe(
  Command.withDescription(
    `Searches for faults that break a leader election, and shows that a second version withstands them.

  Three simulated nodes elect a leader (leader.ts). There must never be two leaders, and
  there must be one after all faults have ended (invariant.ts). Each seed is a run with
  random faults: nodes crash, pause and are partitioned, links lose and delay messages,
  and clocks are wrong.

    by view     Each node decides by its own view of the members. All tests of this version
                pass (testing.system.test.ts), but the search finds a run with two leaders.
    by lease    A node leads only while a majority has promised to vote for no other node.
                It withstands that run and all others.

  The exit status is 0 if both versions behave like this. All runs are reproducible.`
  ),
  Command.withExamples([
    { command: script, description: "Searches, and shows both versions" },
    { command: `${script} --timeline run.svg`, description: "Draws the failed run" },
    {
      command: replayLine(`{"seed":0,"faults":[{"_tag":"Pause","node":"n0","at":5000,"for":8000}]}`),
      description: "Replays one run, in which n0 is paused from second 5 to 13"
    },
    {
      command: `${script} --fixed --seeds 500`,
      description: "Searches longer for faults that break the correct version"
    }
  ])
)

/** The example did not behave as described. */
class Unexpected extends Schema.TaggedError<Unexpected>()("Unexpected", { problem: Schema.String }) {
  override get [CliError.userMessage]() {
    return this.message
  }
  override get message() {
    return this.problem
  }
}

export const Services = Layer.provideMerge(TerminalCapabilities.layer, NodeServices.layer)
