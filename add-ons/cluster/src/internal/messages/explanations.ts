/**
 * Gives the errors of Effect Cluster a message that names the call and the cause. Their own message is empty. The
 * errors and defects of handlers stay as they are, because they belong to the application.
 *
 * Effect Cluster ends a call with the defect `MalformedMessage` in three cases. Only the place at which the defect
 * appears tells them apart:
 *
 * - The caller cannot encode the request. The defect is then an instance of the class in the process of the caller.
 * - The runner cannot decode the request. The runner replaces this defect (see `runner/undecodableRequests.ts`).
 * - The runner cannot encode the reply. So this is the only case in which the defect arrives from another process.
 */
import { printableError } from "@effect-gossip/core/AddOn"
import * as Cause from "effect/Cause"
import * as ClusterError from "effect/cluster/ClusterError"
import type { EntityAddress } from "effect/cluster/EntityAddress"
import * as Reply from "effect/cluster/Reply"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Rpc from "effect/rpc/Rpc"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import { keyOf, startOf } from "../names.ts"
import type { Call } from "./repeats.ts"

interface Request {
  readonly tag: string
  readonly address: EntityAddress
}

/** Returns the name of a call for messages, such as `Charge of Account/ann`. */
export const nameOf = ({ address, tag }: Request): string =>
  `${tag} of ${keyOf(address.entityType, startOf(address.entityId))}`

const messageOf = (error: unknown): string => error instanceof Error ? error.message : String(error)

/** Returns the defect with which a reply ends its call, if there is one. */
export const defectOf = <R extends Rpc.Any>(reply: Reply.Reply<R>): unknown =>
  reply._tag === "WithExit" && Exit.isFailure(reply.exit)
    ? reply.exit.cause.reasons.find(Cause.isDieReason)?.defect
    : undefined

const malformedName = new ClusterError.MalformedMessage({ cause: undefined }).name

/** Whether a runner has sent a `MalformedMessage`. This defect arrives as a plain `Error` with that name. */
const isMalformedAtRunner = (defect: unknown): defect is Error =>
  defect instanceof Error && defect.name === malformedName && !ClusterError.MalformedMessage.is(defect)

/** Returns the defect for a request that the runner on `node` cannot decode. */
export const undecodableRequest = (request: Request, node: string, problem: unknown): Error =>
  new Error(
    `the node ${node} could not decode the request ${nameOf(request)}, so its handler has not run. ` +
      `Give both nodes this RPC, with compatible schemas: ${messageOf(problem)}`
  )

const unencodableReply = (call: string, runner: string, defect: Error): Error =>
  new Error(
    `${runner} could not encode the reply to ${call}. ` +
      `The call may have taken effect. Let the handler return what its RPC declares: ${messageOf(defect.cause)}`,
    { cause: defect }
  )

/** Replaces a reply with one that ends its call with a defect. */
export const dieWith = <R extends Rpc.Any>({ id, requestId }: Reply.Reply<R>, defect: Error): Reply.Reply<R> =>
  new Reply.WithExit<R>({ id, requestId, exit: Exit.die(defect) })

/**
 * Explains a reply that the runner on `node` could not encode, or that this process could not decode. A `SchemaError`
 * with which the remote handler has died is not replaced, because it arrives as a plain `Error`.
 */
export const explainReply = <R extends Rpc.Any>(reply: Reply.Reply<R>, request: Request, node: string) => {
  const defect = defectOf(reply)
  if (isMalformedAtRunner(defect)) return dieWith(reply, unencodableReply(nameOf(request), `the node ${node}`, defect))
  if (!Schema.isSchemaError(defect)) return reply
  const text = `could not decode the reply to ${nameOf(request)} from the node ${node}. ` +
    `The call may have taken effect. Give this RPC compatible schemas on both nodes: ${defect.message}`
  return dieWith(reply, new Error(text, { cause: defect }))
}

const PersistenceError = printableError(ClusterError.PersistenceError)
const MailboxFull = printableError(ClusterError.MailboxFull)
const AlreadyProcessingMessage = printableError(ClusterError.AlreadyProcessingMessage)
const EntityNotAssignedToRunner = printableError(ClusterError.EntityNotAssignedToRunner)

/**
 * Adds a message to an error of Effect Cluster. Returns a copy, because several calls can share one error. Returns
 * `undefined` for any other error.
 */
const explainError = (error: unknown, call: string): Error | undefined => {
  const withCause = (copy: Error, cause: string) =>
    Object.assign(copy, { message: `the call ${call} has failed: ${cause}` })
  if (error instanceof ClusterError.PersistenceError) {
    return withCause(new PersistenceError({ cause: error.cause }), messageOf(error.cause))
  }
  if (error instanceof ClusterError.MailboxFull) {
    const cause = "the entity has too many open calls, or its runner has too many entities. " +
      "Raise mailboxCapacity in the options of the entity's toLayer, or maxResidentEntities in the shardingConfig of " +
      "GossipCluster.layer"
    return withCause(new MailboxFull({ address: error.address }), cause)
  }
  if (error instanceof ClusterError.AlreadyProcessingMessage) {
    const copy = new AlreadyProcessingMessage({ address: error.address, envelopeId: error.envelopeId })
    return withCause(copy, "the entity is still handling an earlier attempt of this call")
  }
  if (error instanceof ClusterError.EntityNotAssignedToRunner) {
    const copy = new EntityNotAssignedToRunner({ address: error.address })
    return withCause(copy, "no runner has accepted it, for example because this process is stopping")
  }
  return undefined
}

const explainDefect = (defect: unknown, call: string): Error | undefined => {
  if (ClusterError.MalformedMessage.is(defect)) {
    const text = `could not encode the request ${call}, so it was not sent: ${messageOf(defect.cause)}`
    return new Error(text, { cause: defect })
  }
  // The reply to a persisted call comes from the storage, so `explainReply` has not seen it.
  return isMalformedAtRunner(defect) ? unencodableReply(call, "the runner", defect) : undefined
}

const explainReason = (reason: Cause.Reason<unknown>, call: string): Cause.Reason<unknown> => {
  if (Cause.isFailReason(reason)) {
    const error = explainError(reason.error, call)
    if (error !== undefined) return Cause.makeFailReason(error).annotate(Cause.reasonAnnotations(reason))
  }
  if (Cause.isDieReason(reason)) {
    const defect = explainDefect(reason.defect, call)
    if (defect !== undefined) return Cause.makeDieReason(defect).annotate(Cause.reasonAnnotations(reason))
  }
  return reason
}

/** Explains the failures of a call of a client. `entity` is the type and the id, such as `Account/ann`. */
export const explainFailures = (call: Call, tag: string, entity: string): Call => {
  const explain = (cause: Cause.Cause<unknown>) => {
    const reasons = cause.reasons.map((reason) => explainReason(reason, `${tag} of ${startOf(entity)}`))
    // The cast is safe, because each error keeps its class, and `Call` omits the errors.
    return Cause.fromReasons(reasons) as Cause.Cause<never>
  }
  return Effect.isEffect(call)
    ? Effect.catchCause(call, (cause) => Effect.failCause(explain(cause)))
    : Stream.catchCause(call, (cause) => Stream.failCause(explain(cause)))
}
