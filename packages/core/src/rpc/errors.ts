/**
 * The errors of `MemberRpc`. `Gossip.GossipError` explains how to handle them.
 *
 * @since 0.1.0
 */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { printableError } from "../internal/errors/printableError.ts"

/**
 * The member has not executed the call, because the node could not open a connection to it, or because its server is
 * stopping or not ready yet. An `RpcClientError` with a `SocketOpenError` has this error as its `cause`.
 *
 * @category errors
 * @since 0.1.0
 */
export class NotCalled extends printableError(
  Schema.TaggedError<NotCalled>()("NotCalled", {
    id: Schema.String,
    problem: Schema.String
  })
) {
  override get message() {
    return `the member ${JSON.stringify(this.id)} was not called: ${this.problem}`
  }
}

/**
 * This node already serves the RPC endpoint. Give each RPC server of a node its own endpoint.
 *
 * @category errors
 * @since 0.1.0
 */
export class EndpointTaken extends printableError(
  Schema.TaggedError<EndpointTaken>()("EndpointTaken", {
    endpoint: Schema.String
  })
) {
  override get message() {
    return `this node already serves the endpoint ${
      JSON.stringify(this.endpoint)
    }: give each server its own \`endpoint\``
  }
}

/**
 * All reasons for a {@link MemberRpcError}.
 *
 * @category errors
 * @since 0.1.0
 */
export type MemberRpcErrorReason = NotCalled | EndpointTaken

/**
 * The failure of `MemberRpc`. `R` lists the possible reasons. The error has the message of its `reason`.
 *
 * @category errors
 * @since 0.1.0
 */
export class MemberRpcError<R extends MemberRpcErrorReason = MemberRpcErrorReason>
  extends printableError(Data.TaggedError("MemberRpcError"))<{ readonly reason: R }>
{
  override get message() {
    return this.reason.message
  }
}

/**
 * Fails with a `MemberRpcError` that has the given reason.
 *
 * @category errors
 * @since 0.1.0
 */
export const fail = <R extends MemberRpcErrorReason>(reason: R) => Effect.fail(new MemberRpcError({ reason }))
