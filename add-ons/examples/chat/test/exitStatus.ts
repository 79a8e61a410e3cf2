/** How a simulated process has ended, as an operator sees it. */
import { Clock, Context, Effect, Latch, Layer, Logger } from "effect"

const make = (uptime = () => 0) => ({
  errors: new Array<string>(),
  warnings: new Array<string>(),
  ended: Latch.makeUnsafe(),
  /** Returns the milliseconds since the start of the process. */
  uptime
})

export const ExitStatus = Context.Reference("chat/ExitStatus", { defaultValue: make })

/** Provide this layer to the node. It collects the node's errors and warnings, and closes after the node. */
export const layerExitStatus = Layer.unwrap(Effect.gen(function*() {
  const clock = yield* Clock.Clock
  const startedAt = clock.monotonicTimeNanosUnsafe()
  const status = make(() => Number(clock.monotonicTimeNanosUnsafe() - startedAt) / 1e6)
  yield* Effect.addFinalizer(() => status.ended.open)
  const logger = Logger.make(({ logLevel, message }) => {
    if (logLevel === "Warn") status.warnings.push(String(message))
    if (logLevel === "Error") status.errors.push(String(message))
  })
  return Layer.merge(Layer.succeed(ExitStatus, status), Logger.layer([logger]))
}))
