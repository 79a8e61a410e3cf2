/** The errors of a failed call. Each message names the call, the member and the cause. */
import * as Cause from "effect/Cause"
import * as Context from "effect/Context"
import * as Exit from "effect/Exit"
import * as Formatter from "effect/Formatter"
import * as Predicate from "effect/Predicate"
import { RpcClientDefect, RpcClientError } from "effect/rpc/RpcClientError"
import * as Schema from "effect/Schema"
import * as SchemaIssue from "effect/SchemaIssue"
import { SocketCloseError, SocketOpenError } from "effect/socket/Socket"
import { closeCodes } from "../../../internal/connections/connectionEnd.ts"
import { unwrapDefect } from "../../../internal/encoding/valueCodec.ts"
import { describe } from "../../../internal/errors/describeCause.ts"
import { printableError } from "../../../internal/errors/printableError.ts"
import type { EndReason } from "../../../node/Connection.ts"
import { MemberRpcError, NotCalled } from "../../errors.ts"

export interface Call {
  /** The name of the RPC. */
  readonly tag: string
  readonly member: string
}

/** Has the message of its cause. Effect's own message is always "An error occurred during Open". */
class ExplainedOpenError extends printableError(SocketOpenError) {
  override get message() {
    return describe(this.cause)
  }
}

const CallError = printableError(RpcClientError)

const noServer = "it has no server for this endpoint. Check that it runs `MemberRpc.layerServer` with the same endpoint"

const causeOfNotCalled = ({ member, tag }: Call, endpoint: string, problem: string): MemberRpcError =>
  new MemberRpcError({
    reason: new NotCalled({ id: member, problem: `${problem} (call ${tag}, endpoint ${endpoint})` })
  })

/** The member has not executed the call, so the caller can repeat it. */
export const notCalled = (call: Call, endpoint: string, end: EndReason): RpcClientError => {
  const cause = causeOfNotCalled(call, endpoint, end.isNotServed === true ? noServer : end.problem)
  return new CallError({
    reason: new ExplainedOpenError({ kind: end.kind === "TimedOut" ? "Timeout" : "Unknown", cause })
  })
}

class Returned extends ExplainedOpenError {}

/** A stopping member of a pool has given back a call that waited for a slot. */
export const returned = (call: Call, endpoint: string, problem: string): RpcClientError =>
  new CallError({ reason: new Returned({ kind: "Unknown", cause: causeOfNotCalled(call, endpoint, problem) }) })

/** Returns whether the error comes from `returned`. */
export const isReturned = (error: unknown): boolean =>
  error instanceof RpcClientError && error.reason instanceof Returned

/** A pool has found no member for the call. */
export const noMember = (pool: string, tag: string, problem: string): RpcClientError => {
  const cause = new Error(`no member of the pool ${JSON.stringify(pool)} was called: ${problem} (call ${tag})`)
  return new CallError({ reason: new ExplainedOpenError({ kind: "Unknown", cause }) })
}

const isOpenError = (error: unknown): error is RpcClientError =>
  error instanceof RpcClientError && error.reason._tag === "SocketOpenError"

/** Returns whether the error comes from `notCalled` or `returned`. An error that a handler has returned decodes as Effect's own class. */
export const isNotCalled = (error: unknown): boolean => isOpenError(error) && error.reason instanceof ExplainedOpenError

/** The member may have executed the call. */
export const lost = ({ member, tag }: Call, problem: string): RpcClientError => {
  const closeReason = `the call ${tag} to ${member} was lost, and may have run: ${problem}`
  return new CallError({ reason: new SocketCloseError({ code: closeCodes.abnormal, closeReason }) })
}

const defect = (message: string, cause: unknown): RpcClientError =>
  new CallError({ reason: new RpcClientDefect({ message, cause }) })

const explain = (cause: unknown): string => {
  if (!Predicate.isError(cause)) return Predicate.isString(cause) ? cause : Formatter.format(cause)
  // If the constructor of a schema throws, only the cause of its error says which field is wrong.
  return SchemaIssue.isIssue(cause.cause) ? SchemaIssue.makeFormatterDefault()(cause.cause) : describe(cause)
}

/** The request has not left this node, because it is too large or violates its schema. */
export const notSent = ({ member, tag }: Call, cause: unknown): RpcClientError =>
  defect(`the call ${tag} to ${member} was not sent, because its request is invalid: ${explain(cause)}`, cause)

class Refusal extends RpcClientDefect {}

/** The member has refused the request before any handler has run. */
export const refused = ({ member, tag }: Call, problem: string): RpcClientError =>
  new CallError({
    reason: new Refusal({ message: `${member} has refused the call ${tag}: ${problem}`, cause: problem })
  })

/** Returns whether the error comes from `refused`. */
export const isRefused = (error: unknown): boolean => error instanceof RpcClientError && error.reason instanceof Refusal

export const unreadableAnswer = ({ member, tag }: Call, cause: unknown): RpcClientError =>
  defect(
    `could not decode the answer of ${member} to the call ${tag}, which may have run. ` +
      `Give this call compatible schemas on both nodes: ${explain(cause)}`,
    cause
  )

/** One execution of a call. The client protocol sets `isSent`, because a defect does not say where it has occurred. */
export interface Attempt extends Call {
  readonly endpoint: string
  /** Whether a stopping member may give the call back. */
  readonly isMovable: boolean
  isSent: boolean
}

export const CurrentAttempt = Context.Reference<Attempt | undefined>(
  "@effect-gossip/core/rpc/internal/client/callErrors/CurrentAttempt",
  { defaultValue: () => undefined }
)

export const clientClosed: EndReason = { kind: "Ended", problem: "the client was closed" }

/** A handler can fail with the `SocketOpenError` of its own call. That tag would tell its caller that it has not run. */
const replaceHandlersOpenError = <E>({ member, tag }: Call, error: E): E | RpcClientError => {
  if (!isOpenError(error) || isNotCalled(error)) return error
  const problem = explain(error.reason.cause)
  return defect(`the handler of ${tag} at ${member} has run, and has failed with a SocketOpenError: ${problem}`, error)
}

/** Converts a defect or an interruption into a typed error, and makes sure that a `SocketOpenError` is true. */
export const toTypedError = <E>(attempt: Attempt, cause: Cause.Cause<E>): Cause.Cause<E | RpcClientError> => {
  if (Cause.hasFails(cause)) {
    return attempt.isSent ? Cause.map(cause, (error) => replaceHandlersOpenError(attempt, error)) : cause
  }
  if (!Cause.hasDies(cause)) {
    // Only a closed client interrupts a call that it has not sent.
    if (!attempt.isSent) return Cause.fail(notCalled(attempt, attempt.endpoint, clientClosed))
    return Cause.fail(lost(attempt, "it has stopped the handler"))
  }
  const error = Cause.squash(cause)
  if (!attempt.isSent) return Cause.fail(notSent(attempt, unwrapDefect(error)))
  // This `SchemaError` comes from this node. One with which the handler has died arrives as a plain `Error`.
  if (Schema.isSchemaError(error)) return Cause.fail(unreadableAnswer(attempt, error))
  return Cause.fail(defect(`the handler of ${attempt.tag} at ${attempt.member} has a defect: ${explain(error)}`, error))
}

/** Returns the attribute `outcome` of the metric `gossip_rpc_calls_total`. `toTypedError` must have converted the cause. */
export const outcomeOf = (exit: Exit.Exit<unknown, unknown>): string => {
  if (Exit.isSuccess(exit)) return "Succeeded"
  if (!Cause.hasFails(exit.cause)) return "Interrupted"
  const error = Cause.squash(exit.cause)
  if (!(error instanceof RpcClientError)) return "Failed"
  if (error.reason._tag === "SocketOpenError") return "NotCalled"
  return error.reason._tag === "SocketCloseError" ? "Lost" : "Defect"
}
