/** Converts the failures of effects into ordinary errors, so that no value of Effect reaches the application. */
import * as Cause from "effect/Cause"
import * as Predicate from "effect/Predicate"
import { GossipError } from "../GossipError.ts"

export const stopped = (): GossipError => new GossipError("Stopped", "the node has been closed")

export const invalidOption = (message: string): GossipError => new GossipError("InvalidOption", message)

export const messageOf = (error: unknown): string =>
  Predicate.hasProperty(error, "message") ? String(error.message) : String(error)

export const aborted = ({ reason }: AbortSignal): GossipError =>
  new GossipError("Aborted", `the call was aborted: ${messageOf(reason)}`, { cause: reason })

/**
 * Returns the `code` for a typed error. The code is usually the `_tag` of the error's `reason`, such as `LeaseLost`
 * for a `LeaseError`.
 */
const codeOf = (error: unknown): string => {
  const reason = Predicate.hasProperty(error, "reason") ? error.reason : error
  if (Predicate.isTagged(error, "ConfigError")) return "InvalidOption"
  if (!Predicate.hasProperty(reason, "_tag")) return "Defect"
  // A map closes only together with its node.
  return reason._tag === "CollectionClosed" ? "Stopped" : String(reason._tag)
}

/**
 * Returns the exception that a promise should reject with.
 *
 * @param signal the signal of the call. Without an aborted signal, an interruption means that the node has closed
 */
export const toError = (cause: Cause.Cause<unknown>, signal?: AbortSignal): unknown => {
  if (Cause.hasInterruptsOnly(cause)) return signal?.aborted ? aborted(signal) : stopped()
  const error = Cause.squash(cause)
  if (error instanceof GossipError) return error
  // A lease wraps the exception of the application's job in an `UnknownError`. Return that exception unchanged.
  if (Cause.isUnknownError(error)) return error.cause
  // A finalizer cannot fail, so the node reports this loss as a defect.
  if (Predicate.isTagged(error, "NotJoined")) return new GossipError("NotJoined", messageOf(error))
  if (!Cause.hasFails(cause)) return new GossipError("Defect", Cause.pretty(cause))
  return new GossipError(codeOf(error), messageOf(error))
}
