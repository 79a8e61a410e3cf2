/** Errors of a simulated network. `SimulatedNetwork` exports them. */
import { printableError } from "@effect-gossip/core/AddOn"
import * as Schema from "effect/Schema"

/**
 * A property of a link or lookup is invalid. The previous settings stay in effect.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidLink extends printableError(
  Schema.TaggedError<InvalidLink>()("InvalidLink", {
    option: Schema.String,
    problem: Schema.String
  })
) {
  override get message() {
    return `link option ${this.option}: ${this.problem}`
  }
}

/**
 * The given string is not a valid host name.
 *
 * @category errors
 * @since 0.1.0
 */
export class InvalidHost
  extends printableError(Schema.TaggedError<InvalidHost>()("InvalidHost", { host: Schema.String }))
{
  override get message() {
    return `expected a host name without a port, for example gossip.local, received ${this.host}`
  }
}

/**
 * The reason for a {@link SimulatedNetworkError}.
 *
 * @category errors
 * @since 0.1.0
 */
export const SimulatedNetworkErrorReason = Schema.Union([InvalidLink, InvalidHost])

/**
 * @category errors
 * @since 0.1.0
 */
export type SimulatedNetworkErrorReason = typeof SimulatedNetworkErrorReason.Type

/**
 * An error raised by a simulated network. Its message comes from its `reason`.
 *
 * @category errors
 * @since 0.1.0
 */
export class SimulatedNetworkError extends printableError(
  Schema.TaggedError<SimulatedNetworkError>()("SimulatedNetworkError", {
    reason: SimulatedNetworkErrorReason
  })
) {
  override get message() {
    return this.reason.message
  }
}
