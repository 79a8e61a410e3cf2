/** The logger of Fastify and of the node. It writes JSON in production, and otherwise short lines for a terminal. */
import { levels, pino } from "pino"

interface Entry {
  readonly time: number
  readonly level: number
  readonly msg?: string
  readonly err?: { readonly stack?: string }
}

/**
 * Prints an entry as `14:05:00 WARN the message`. If the level is `INFO`, the line leaves the level out. For more
 * thorough formatting, use `pino-pretty`.
 */
const terminal = {
  write(json: string): void {
    const { err, level, msg = "", time }: Entry = JSON.parse(json)
    const clock = new Date(time).toLocaleTimeString("en-GB")
    const label = levels.labels[level]!.toUpperCase()
    console.log(label === "INFO" ? `${clock} ${msg}` : `${clock} ${label} ${msg}`)
    const isProblem = level >= levels.values["warn"]!
    if (isProblem && err?.stack !== undefined) console.log(err.stack)
  }
}

export const logger = process.env["NODE_ENV"] === "production" ? pino() : pino({}, terminal)
