/** A logger for the tests of `MemberRpc`. */
import { Cause, Layer, Logger, References } from "effect"

/** Returns a layer that replaces the loggers, and the list to which it adds each line of an RPC server, with its cause. */
export const recordServerLogs = () => {
  const lines: Array<string> = []
  const logger = Logger.make(({ cause, fiber, message }) => {
    if (!("endpoint" in fiber.getRef(References.CurrentLogAnnotations))) return
    lines.push(`${String(message)} ${Cause.pretty(cause)}`)
  })
  // set the level too, because a simulation turns the log off
  return { lines, layer: Layer.merge(Logger.layer([logger]), Layer.succeed(References.MinimumLogLevel, "Warn")) }
}
