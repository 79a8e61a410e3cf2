/**
 * The errors that are specific to the node, as opposed to those of a feature such as topics, and those that all
 * features share. `Gossip.GossipError` explains how to handle them.
 *
 * @since 0.1.0
 */
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { printableError } from "../internal/errors/printableError.ts"

/**
 * Other machines can reach the node, but it has neither a cluster key nor TLS.
 *
 * @category errors
 * @since 0.1.0
 */
export class Unprotected extends printableError(
  Schema.TaggedError<Unprotected>()("Unprotected", {
    address: Schema.String,
    /** Whether the transport comes from `Transport.fromMessages`. */
    isChannel: Schema.optional(Schema.Boolean)
  })
) {
  override get message() {
    const problem = `anyone on the network could control the node at ${this.address}`
    const setKey = `set the option keys (GOSSIP_KEYS) to the output of "openssl rand -base64 32"`
    return this.isChannel
      ? `${problem}: ${setKey}. If no stranger can write to the channel, pass reach: "private" to Transport.fromMessages`
      : `${problem}: ${setKey}, use TLS, or bind to 127.0.0.1. To accept the risk, set insecure: true (GOSSIP_INSECURE=true)`
  }
}

/**
 * The node already serves connections for this purpose.
 *
 * @category errors
 * @since 0.1.0
 */
export class PurposeTaken
  extends printableError(Schema.TaggedError<PurposeTaken>()("PurposeTaken", { purpose: Schema.String }))
{
  override get message() {
    return `this node already serves connections for ${this.purpose}. Choose another purpose`
  }
}

/**
 * All reasons for a {@link NodeError}.
 *
 * @category errors
 * @since 0.1.0
 */
export type NodeErrorReason = Unprotected | PurposeTaken

/**
 * The failure of a node. `R` lists the possible reasons. The error has the message of its `reason`.
 *
 * @category errors
 * @since 0.1.0
 */
export class NodeError<R extends NodeErrorReason = NodeErrorReason>
  extends printableError(Data.TaggedError("NodeError"))<{ readonly reason: R }>
{
  override get message() {
    return this.reason.message
  }
}

/**
 * Fails with a `NodeError` that has the given reason.
 *
 * @category errors
 * @since 0.1.0
 */
export const fail = <R extends NodeErrorReason>(reason: R) => Effect.fail(new NodeError({ reason }))
