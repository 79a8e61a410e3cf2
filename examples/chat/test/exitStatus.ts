/** How a simulated process has ended, as an operator sees it. */
import { Context, Effect, Latch, Layer, Logger } from "effect"

const make = () => ({ errors: new Array<string>(), warnings: new Array<string>(), ended: Latch.makeUnsafe() })

export const ExitStatus = Context.Reference("chat/ExitStatus", { defaultValue: make })

/** Provide this layer to the node. It collects the node's errors and warnings, and closes after the node. */
export const layerExitStatus = Layer.unwrap(Effect.gen(function*() {
  const status = make()
  yield* Effect.addFinalizer(() => status.ended.open)
  const logger = Logger.make(({ logLevel, message }) => {
    if (logLevel === "Warn") status.warnings.push(String(message))
    if (logLevel === "Error") status.errors.push(String(message))
  })
  return Layer.merge(Layer.succeed(ExitStatus, status), Logger.layer([logger]))
}))
