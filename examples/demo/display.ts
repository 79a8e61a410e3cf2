/** Prints the diagram line by line. In a terminal, the last line also shows the event for which the demo waits. */
import { TerminalCapabilities } from "effect/cli"
import * as Clock from "effect/Clock"
import * as Console from "effect/Console"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Schedule from "effect/Schedule"
import * as SubscriptionRef from "effect/SubscriptionRef"
import * as Terminal from "effect/Terminal"
import { stripVTControlCharacters } from "node:util"
import { Cluster, type Process, type Processes } from "./cluster.ts"
import { header, heading, type Lane, line, type Row, type Stroke, widthOf } from "./diagram.ts"

const clearLine = "\r\x1b[K"
/** Prints a text with line wrapping turned off, because a line that has wrapped cannot be overwritten later. */
const withoutWrap = (text: string) => `\x1b[?7l${text}\x1b[?7h`

const now = Effect.map(Clock.monotonicTimeNanos, (nanos) => Number(nanos) / 1e6)

const make = Effect.fnUntraced(function*(names: ReadonlyArray<string>, toStderr: boolean) {
  const { canAnimate, canColor } = yield* TerminalCapabilities.TerminalCapabilities
  const terminal = yield* Terminal.Terminal
  const { processes } = yield* Cluster
  const startedAt = yield* now
  const isLive = canAnimate && !toStderr
  const width = widthOf(names.length, yield* terminal.columns)
  const elapsed = Effect.map(now, (time) => Math.round(time - startedAt))
  const colored = (text: string) => canColor && !toStderr ? text : stripVTControlCharacters(text)
  const control = (text: string) => isLive ? Effect.ignore(terminal.display(text)) : Effect.void
  const log = toStderr ? Console.error : Console.log
  const print = (text: string) => isLive ? control(`${clearLine}${colored(text)}\n`) : log(colored(text))

  let strokeOf = (_: Process): Stroke => "thin"
  let awaited: ((processes: Processes) => Row) | undefined

  const draw = Effect.fnUntraced(function*(row: (processes: Processes) => Row) {
    const all = yield* SubscriptionRef.get(processes)
    const lanes = names.map((name): Lane => {
      const process = all.get(name)
      return { name, condition: process?.condition, stroke: process === undefined ? "thin" : strokeOf(process) }
    })
    return line(lanes, width, yield* elapsed, row(all))
  })

  if (isLive) {
    yield* Effect.addFinalizer(() => control(clearLine))
    yield* Effect.suspend(() => draw(awaited ?? (() => ({ text: "", color: "dim", at: [] })))).pipe(
      Effect.flatMap((text) => control(`\r${withoutWrap(`${colored(text)}\x1b[K`)}`)),
      Effect.repeat(Schedule.spaced("100 millis")),
      Effect.forkScoped
    )
  }

  return {
    /** Milliseconds since the start. */
    elapsed,
    print,
    /** Begins a step. From now on, `stroke` chooses the line of each process. */
    step: (title: string, about: string, stroke: (process: Process) => Stroke = () => "thin") =>
      Effect.suspend(() => {
        strokeOf = stroke
        return print(["", heading(title, about), ...header(names, width)].join("\n"))
      }),
    row: (row: Row) => Effect.flatMap(draw(() => row), print),
    /** Keeps a row up to date in the last line while an effect runs. */
    showing: (row: (processes: Processes) => Row) => <A, E, R>(use: Effect.Effect<A, E, R>) =>
      Effect.acquireUseRelease(
        Effect.sync(() => {
          awaited = row
        }),
        () => use,
        () =>
          Effect.sync(() => {
            awaited = undefined
          })
      ),
    /** Pauses so that a viewer can read. Skips the pause without a terminal, or once the demo has run for 18 s. */
    rest: (millis: number) =>
      Effect.flatMap(elapsed, (time) => isLive && time < 18_000 ? Effect.sleep(millis) : Effect.void)
  }
})

export class Display extends Context.Service<Display>()("examples/demo/Display", { make }) {
  static readonly layer = (names: ReadonlyArray<string>, toStderr: boolean) =>
    Layer.effect(Display, make(names, toStderr))
}
