/**
 * Passes the log lines of a node to the logger of the application.
 *
 * A line can contain text from a client, such as the name of a room, which must neither forge a further line nor control
 * a terminal. All lines pass through `make`, including those of `core`, so only this file escapes text.
 */
import * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Formatter from "effect/Formatter"
import * as EffectLogger from "effect/Logger"
import type { LogLevel } from "effect/LogLevel"
import * as References from "effect/References"
import { inspect } from "node:util"
import type { Logger } from "../Join.ts"
import { invalidOption, messageOf, toError } from "./errors.ts"

/** Writes one log line. It never throws. */
export type Log = (level: keyof Logger, message: string, fields?: object) => void

const controlCharacters = /[\p{Control}\p{Bidi_Control}\p{Line_Separator}\p{Paragraph_Separator}]/gu
const shortEscapes: Record<string, string> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" }

/** Leaves backslashes as they are, so that text which `core` has already escaped is not escaped twice. */
const escape = (text: string): string =>
  text.replace(
    controlCharacters,
    (char) => shortEscapes[char] ?? `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`
  )

const escapeFields = (fields: object): object =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, typeof value === "string" ? escape(value) : value])
  )

/** The line breaks before the frames and the fields of an exception, which are indented, and before its last brace. */
const layoutBreaks = /\n(?= {2}|\}$)/

/** Returns an exception with its stack and its causes. No line of the result can pass for the start of a log line. */
const describeException = (error: unknown): string => {
  try {
    return inspect(error).split(layoutBreaks).map(escape).join("\n")
  } catch {
    return "an exception that cannot be printed"
  }
}

const printWith = (level: keyof Logger) => (fields: object, message: string): void => {
  const exception = "err" in fields ? [describeException(fields.err)] : []
  // Pass the message as an argument, because the console would treat a `%` in its first argument as a placeholder.
  globalThis.console[level]("%s", `gossip: ${message}`, ...exception)
}

/** The default logger. It prints the message, and the exception if there is one. */
export const consoleLogger: Logger = { info: printWith("info"), warn: printWith("warn"), error: printWith("error") }

/**
 * Calls a logger of winston with one object, because it would take our fields for the message. Passes an exception as
 * text, because the JSON format of winston would write it as `{}`.
 */
const callWinston = (logger: Logger): Log => (level, message, fields = {}) => {
  const readable = "err" in fields ? { ...fields, err: describeException(fields.err) } : fields
  Reflect.apply(logger[level], logger, [{ ...readable, message }])
}

export const make = (logger: Logger): Log => {
  const missing = (["info", "warn", "error"] as const).find((level) => typeof logger?.[level] !== "function")
  if (missing !== undefined) {
    throw invalidOption(
      `the logger has no method ${missing}. Pass an object with info, warn and error, each taking (fields, message)`
    )
  }
  // A function does not reveal the order of its arguments, so recognize winston by a field that pino lacks.
  const isWinston = "transports" in logger
  const write: Log = isWinston ? callWinston(logger) : (level, message, fields = {}) => logger[level](fields, message)
  return (level, message, fields = {}) => {
    try {
      write(level, escape(message), escapeFields(fields))
    } catch (error) {
      // A broken logger must neither stop the node nor hide the line.
      consoleLogger[level](fields, escape(`${message} (the logger has failed: ${messageOf(error)})`))
    }
  }
}

const levelOf = (level: LogLevel): keyof Logger => {
  if (level === "Error" || level === "Fatal") return "error"
  return level === "Warn" ? "warn" : "info"
}

const toText = (value: unknown): string => typeof value === "string" ? value : Formatter.format(value)

/** Returns the services that send all log lines of an effect to `log`. */
export const toContext = (log: Log): Context.Context<never> => {
  const logger = EffectLogger.make(({ cause, fiber, logLevel, message }) => {
    const fields: Record<string, unknown> = {}
    for (const [name, value] of Object.entries(fiber.getRef(References.CurrentLogAnnotations))) {
      fields[name] = typeof value === "object" ? toText(value) : value
    }
    if (cause.reasons.length > 0 && !Cause.hasInterruptsOnly(cause)) fields["err"] = toError(cause)
    const parts = Array.isArray(message) ? message : [message]
    log(levelOf(logLevel), parts.map(toText).join(" "), fields)
  })
  return Context.make(EffectLogger.CurrentLoggers, new Set([logger]))
}
