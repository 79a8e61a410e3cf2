/** Sets up the logging of a simulated node, so that the report of a failed run can show the node's warnings. */
import * as Context from "effect/Context"
import * as Formatter from "effect/Formatter"
import * as Logger from "effect/Logger"
import * as LogLevel from "effect/LogLevel"
import * as References from "effect/References"
import { describeFailure } from "./actions.ts"
import type { Trace } from "./trace.ts"

const toText = (part: unknown): string =>
  typeof part === "string" || part instanceof Error ? String(part) : Formatter.format(part)

/**
 * Returns the logging services of a process. The test's `loggers` get the lines from `minimumLogLevel` on. If the run is
 * recorded, its timeline also gets all warnings and errors, for as long as `isAlive` returns true.
 */
export const logServices = (options: {
  readonly node: string
  readonly trace: Trace
  readonly loggers: ReadonlySet<Logger.Logger<unknown, unknown>>
  readonly minimumLogLevel: LogLevel.LogLevel
  readonly isAlive: () => boolean
}): Context.Context<never> => {
  const { isAlive, loggers, minimumLogLevel, node, trace } = options
  if (trace.recorder === undefined) return Context.make(References.MinimumLogLevel, minimumLogLevel)

  const logger = Logger.make((line) => {
    const { cause, logLevel, message } = line
    if (LogLevel.isGreaterThanOrEqualTo(logLevel, minimumLogLevel)) {
      for (const logger of loggers) logger.log(line)
    }
    if (LogLevel.isLessThan(logLevel, "Warn") || !isAlive()) return
    const text = [message].flat().map(toText).join(" ")
    const failure = cause.reasons.length === 0 ? "" : `: ${describeFailure(cause)}`
    trace.show({ _tag: "Logged", node, isError: logLevel !== "Warn", text: text + failure })
  })
  const lowestLevel = LogLevel.isLessThan(minimumLogLevel, "Warn") ? minimumLogLevel : "Warn"
  return Context.add(Context.make(References.MinimumLogLevel, lowestLevel), Logger.CurrentLoggers, new Set([logger]))
}
