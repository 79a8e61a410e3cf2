/**
 * The node of this process: it runs protocols, and connects to members. `Gossip.layer` provides this service.
 *
 * **When to use**
 *
 * Use it to run a gossip protocol of your own: see `Protocol`. The node finds the members, encodes and seals the
 * messages, and restarts the protocol after a defect.
 *
 * **Example** (A service that reads the state of a protocol)
 *
 * ```ts import.meta.vitest check
 * import { LocalNode, type Protocol } from "@effect-gossip/core"
 * import { Context, Effect, Layer } from "effect"
 *
 * declare const maximum: Protocol.Protocol<Protocol.AnyMessage, Protocol.Machine & { highest: () => number }>
 *
 * class Highest extends Context.Service<Highest, { readonly get: Effect.Effect<number> }>()("Highest") {}
 *
 * const layer = Layer.effect(
 *   Highest,
 *   Effect.gen(function*() {
 *     const node = yield* LocalNode.LocalNode
 *     const { machine } = yield* node.attach(maximum)
 *     return { get: Effect.sync(() => machine().highest()) }
 *   })
 * )
 * ```
 *
 * @stability unstable
 * @since 0.1.0
 */
import * as Context from "effect/Context"
import type * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Address } from "../Address.ts"
import type { Broken, Ended, GossipError } from "../internal/errors.ts"
import type { Connection, Handlers } from "./Connection.ts"
import type { NodeError, PurposeTaken } from "./errors.ts"
import type { AnyMessage, LiveMembers, Machine, Peer, Protocol } from "./Protocol.ts"
import type { Warn } from "./Status.ts"

/**
 * A protocol that a node runs.
 *
 * @category models
 * @since 0.1.0
 */
export interface Attached<M> {
  /**
   * Returns the current state machine, for reading. A restart replaces it. Throws if `make` of the protocol has never
   * succeeded.
   */
  readonly machine: () => M
  /**
   * Runs an action on the state machine in a separate step, and waits until the action calls `complete`. If the state
   * machine has a defect before that, the action runs again after the restart. Actions run in the order of the calls.
   *
   * The caller resumes at the end of the step, so a series of actions can share one turn of the event loop. The node
   * sends the messages of those steps only at the end of the turn. If they must go out before you continue, yield.
   *
   * Fails with `Broken` if the action itself or the restart has a defect. Fails with `GaveUp` or `Stopped` if the
   * protocol has ended.
   */
  readonly run: <A>(
    action: (machine: M, complete: (result: A) => void) => void
  ) => Effect.Effect<A, GossipError<Ended | Broken>>
}

/**
 * The node of this process.
 *
 * @category services
 * @since 0.1.0
 */
export class LocalNode extends Context.Service<LocalNode, {
  /** The name of the node. */
  readonly id: string
  /** The address that the node advertises. */
  readonly address: Address
  /** The live members other than this node. */
  readonly members: LiveMembers

  /**
   * Runs a protocol until the scope closes. Dies if the messages of the protocol cannot be encoded, or if another protocol
   * has one of their tags.
   */
  readonly attach: <In extends AnyMessage, M extends Machine<In>>(
    protocol: Protocol<In, M>
  ) => Effect.Effect<Attached<M>, never, Scope.Scope>

  /**
   * Accepts the connections that live members open for a purpose, and closes them when the scope closes. A purpose has at
   * most 256 characters. Begin it with a prefix of your own, such as `files/download`. A member can open 256
   * connections for it.
   */
  readonly serve: (
    purpose: string,
    accept: (connection: Connection) => Handlers
  ) => Effect.Effect<void, NodeError<PurposeTaken>, Scope.Scope>

  /**
   * Starts to open a connection to a member or to this node, and resets it when the scope closes. If the connection does
   * not open, `write` fails, and `onEnd` gets the reason.
   */
  readonly connect: (member: Peer, purpose: string, handlers: Handlers) => Effect.Effect<Connection, never, Scope.Scope>

  /** Logs a warning, at most one per minute for each subject. With a diagnosis, the node's status shows it too. */
  readonly warn: Warn

  /**
   * Never succeeds. Fails with `GaveUp` when `defectRetryPolicy` has ended for one of the library's protocols, and with
   * `Stopped` when the node is closed.
   */
  readonly failure: Effect.Effect<never, GossipError<Ended>>
}>()("@effect-gossip/core/node/LocalNode") {}

export { NodeError, type NodeErrorReason, PurposeTaken, Unprotected } from "./errors.ts"
