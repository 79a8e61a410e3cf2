/**
 * Prints the results and errors of the commands, as text or as JSON. This module escapes all strings of a value before
 * a view (see `../README.md`) gets it, so text from a node cannot control the terminal.
 */
import type { CliError } from "effect/cli/CliError"
import * as CliOutput from "effect/cli/CliOutput"
import * as Flag from "effect/cli/Flag"
import * as GlobalFlag from "effect/cli/GlobalFlag"
import { TerminalCapabilities } from "effect/cli/TerminalCapabilities"
import * as Console from "effect/Console"
import * as Effect from "effect/Effect"
import * as Escape from "./escape.ts"
import type { Failure } from "./failure.ts"
import * as Layout from "./layout.ts"

export const Json = GlobalFlag.Setting("json")({
  flag: Flag.Boolean("json").pipe(Flag.withDescription("Print JSON, one value per line"), Flag.withDefault(false))
})

/** Returns the lines that show a value to people. */
export type View<A> = (value: A, screen: Layout.Screen) => ReadonlyArray<string>

const render = Effect.fnUntraced(function*<A>(value: A, view: View<A>, escape: (value: A) => A = Escape.deep) {
  const isJson = yield* Json
  if (isJson) return Escape.json(value)
  const width = process.stdout.columns || Infinity
  const { canColor } = yield* TerminalCapabilities
  return view(escape(value), Layout.screen(width, canColor)).join("\n")
})

/** @param escape replaces `Escape.deep` for a value that does not come from another node */
export const print = <A>(value: A, view: View<A>, escape?: (value: A) => A) =>
  Effect.flatMap(render(value, view, escape), Console.log)

/** Prints a remark to standard error, so that standard output contains only the result, which a program can parse. */
export const note = <A>(value: A, view: View<A>) => Effect.flatMap(render(value, view), Console.error)

export const showFailure: View<Pick<Failure, "error" | "remedy">> = ({ error = "", remedy }, screen) => [
  ...Layout.wrap(screen, screen.paint("red", "✗ "), error),
  ...remedy === undefined ? [] : Layout.wrap(screen, screen.paint("cyan", "  → "), remedy)
]

/** Prints the error of a command. */
export const reportFailure = <A, R>(command: Effect.Effect<A, Failure, R>) =>
  Effect.tapError(
    command,
    ({ error, remedy }) => error === undefined ? Effect.void : note({ error, ...remedy && { remedy } }, showFailure)
  )

/** The other commands of `map` begin with the name of the map, so `map import NAME FILE` is a likely mistake. */
const remedyFor = (command: string, errors: ReadonlyArray<CliError>): string =>
  command.endsWith(" map import") && errors.some(({ _tag }) => _tag === "UnexpectedArgument")
    ? `The import takes one file, whose lines name their maps. For one map, run "${command} FILE --map NAME".`
    : `Run "${command} --help".`

/** If the arguments are wrong, prints only the errors and a hint, instead of the whole help text. */
export const layerPresenter = CliOutput.layerPresenter({
  present: (event) => {
    if (event._tag !== "InvalidInvocation") return CliOutput.defaultPresenter.present(event)
    return TerminalCapabilities.use(({ canColor }) => {
      const { paint } = Layout.screen(Infinity, canColor)
      const errors = event.errors.map(({ message }) => `${paint("red", "✗")} ${message.replace(/\s+/g, " ")}`)
      const hint = `  ${paint("cyan", "→")} ${remedyFor(event.commandPath.join(" "), event.errors)}`
      return Console.error([...errors, hint].join("\n"))
    })
  }
})
