/**
 * Effect's `RunnerServer.layer`, changed so that a runner that stops does not interrupt its callers.
 *
 * When Effect's server stops, it answers open calls with an interruption, which ends the fiber of the caller. With this
 * layer, the caller gets an error or a closed connection instead. The caller then reads its reply from the storage, or
 * calls the next owner.
 *
 * If the entity itself interrupts a handler, for example after `entityTerminationTimeout`, the caller still gets that
 * interruption as its reply.
 */
import { EntityNotAssignedToRunner } from "effect/cluster/ClusterError"
import { MessageStorage } from "effect/cluster/MessageStorage"
import * as RunnerServer from "effect/cluster/RunnerServer"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import { Protocol } from "effect/rpc/RpcServer"

/**
 * Turns an interrupted wait for a persisted reply into `EntityNotAssignedToRunner`. A runner interrupts these waits
 * when it releases their shard during its shutdown.
 */
const layerStorage = Layer.effect(
  MessageStorage,
  MessageStorage.useSync((storage) =>
    MessageStorage.of({
      ...storage,
      registerReplyHandler: Effect.fnUntraced(function*(message) {
        // Wait in a child fiber, so that its interruption does not end this fiber.
        const waiter = yield* Effect.forkChild(storage.registerReplyHandler(message), { startImmediately: true })
        const exit = yield* Fiber.await(waiter)
        if (!Exit.hasInterrupts(exit)) return yield* exit
        return yield* new EntityNotAssignedToRunner({ address: message.envelope.address })
      })
    })
  )
)

export const layer = Layer.unwrap(Effect.gen(function*() {
  const protocol = yield* Protocol
  let isClosing = false
  const send: typeof protocol.send = (...args) => Effect.suspend(() => isClosing ? Effect.void : protocol.send(...args))
  const stopSending = Effect.sync(() => {
    isClosing = true
  })
  // A layer closes before the layers that it depends on. So the sending stops before the server sends its interruptions.
  return Layer.effectDiscard(Effect.addFinalizer(() => stopSending)).pipe(
    Layer.provide(RunnerServer.layer),
    Layer.provide([
      Layer.succeed(Protocol, { ...protocol, send }),
      Layer.fresh(layerStorage)
    ])
  )
}))
