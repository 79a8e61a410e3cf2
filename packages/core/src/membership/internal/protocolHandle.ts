/** Gives services such as `Quorum` and `PhiDetector` access to the state machine that the node runs. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import { type Ended, fail, type GossipError, type PermanentFailure } from "../../internal/errors/gossipError.ts"
import type { DirectoryProtocol } from "../../node/directory.ts"
import type { BaseMachine } from "./baseMachine.ts"
import type { Message } from "./protocol.ts"

export class ProtocolHandle<M extends BaseMachine> {
  /** The current state machine. Undefined until the node starts. A restart replaces the state machine. */
  current: M | undefined
  readonly #failure = Deferred.makeUnsafe<Effect.Effect<never, GossipError<Ended>>>()

  /** Completes when the node is closed. Fails when the node gives up, which means that it no longer restarts. */
  readonly ended: Effect.Effect<void, GossipError<PermanentFailure>> = Deferred.await(this.#failure).pipe(
    Effect.flatten,
    Effect.catch(({ reason }) => reason._tag === "Stopped" ? Effect.void : fail(reason))
  )

  /**
   * Returns a protocol that also stores each new state machine in {@link current}.
   *
   * @param failure fails when the node gives up, and when it is closed
   */
  observe(
    protocol: DirectoryProtocol<Message, M>,
    failure: Effect.Effect<never, GossipError<Ended>>
  ): DirectoryProtocol<Message, M> {
    Deferred.doneUnsafe(this.#failure, Effect.succeed(failure))
    return {
      ...protocol,
      make: (context, saved) => {
        const machine = protocol.make(context, saved)
        this.current = machine
        return machine
      }
    }
  }
}
