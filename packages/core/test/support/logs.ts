/** Records the log, for tests that check its lines. */
import { Logger, type LogLevel } from "effect"

/**
 * Returns a layer that replaces the loggers, and adds each message to `lines`. With `level`, it adds only the messages
 * of exactly that level. A simulated node logs nothing unless the simulation has a `minimumLogLevel`.
 */
export const logTo = (lines: Array<string>, level?: LogLevel.LogLevel) =>
  Logger.layer([Logger.make(({ logLevel, message }) => {
    if (level === undefined || logLevel === level) lines.push(String(message))
  })])

/** Like `logTo`, but each line also has its level, its cause and its annotations. */
export const logFormattedTo = (lines: Array<string>) =>
  Logger.layer([Logger.map(Logger.formatSimple, (line) => lines.push(line))])
