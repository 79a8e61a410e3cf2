/**
 * `RunnerServer.layer`, but it sends nothing while it closes.
 *
 * Effect's server would answer each open call with an interruption, which ends the fiber of the caller. Without an
 * answer, the caller sees the connection close. It then reads its reply from the storage, or calls the next owner.
 */
import * as RunnerServer from "effect/cluster/RunnerServer"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { Protocol } from "effect/rpc/RpcServer"

export const layer = Layer.unwrap(Effect.gen(function*() {
  const protocol = yield* Protocol
  let isClosing = false
  const send: typeof protocol.send = (...args) => Effect.suspend(() => isClosing ? Effect.void : protocol.send(...args))
  return Layer.effectDiscard(Effect.addFinalizer(() => Effect.sync(() => isClosing = true))).pipe(
    Layer.provide(RunnerServer.layer),
    Layer.provide(Layer.succeed(Protocol, { ...protocol, send }))
  )
}))
