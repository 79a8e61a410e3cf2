/**
 * Carries the `PersistenceError` of a durable entity to a caller in another process.
 *
 * The type of each client includes this error, but the schema of the RPC does not, so the error cannot be encoded. The
 * runner therefore sends it as a defect: a string with a prefix. The caller converts the string back to the error.
 */
import * as Cause from "effect/Cause"
import { PersistenceError } from "effect/cluster/ClusterError"
import * as Reply from "effect/cluster/Reply"
import * as Exit from "effect/Exit"
import * as Option from "effect/Option"
import type * as Rpc from "effect/rpc/Rpc"
import * as Schema from "effect/Schema"
import { reasonIn } from "./answers.ts"
import { Reason } from "./errors.ts"

const prefix = "effect-gossip/PersistenceError "
const Text = Schema.fromJsonString(Schema.toCodecJson(Reason))
const encode = Schema.encodeSync(Text)
const decode = Schema.decodeOption(Text)

const toDefect = (cause: Cause.Cause<unknown>) => {
  const reason = reasonIn(cause)
  return reason === undefined ? undefined : Cause.die(prefix + encode(reason))
}

const fromDefect = (received: Cause.Cause<unknown>) => {
  const defect = Cause.squash(received)
  if (typeof defect !== "string" || !defect.startsWith(prefix)) return undefined
  // Keep the raw text if it does not decode, because a newer runner can send a reason that this process does not know.
  const cause = Option.getOrElse(decode(defect.slice(prefix.length)), () => defect)
  return Cause.fail(new PersistenceError({ cause }))
}

/** Replaces the cause of a failed reply. The reply stays as it is if there is no replacement. */
const replaceCause = <R extends Rpc.Any>(
  reply: Reply.Reply<R>,
  findReplacement: (cause: Cause.Cause<unknown>) => Cause.Cause<unknown> | undefined
) => {
  if (reply._tag !== "WithExit" || Exit.isSuccess(reply.exit)) return reply
  const cause = findReplacement(reply.exit.cause)
  if (cause === undefined) return reply
  // The cast is safe, because the cause has only errors of the RPC or of the cluster.
  // @effect-diagnostics-next-line unsafeEffectTypeAssertion:off
  return new Reply.WithExit<R>({ id: reply.id, requestId: reply.requestId, exit: Exit.failCause(cause) as Rpc.Exit<R> })
}

/** Converts a reply that leaves this process. */
export const pack = <R extends Rpc.Any>(reply: Reply.Reply<R>) => replaceCause(reply, toDefect)

/** Converts a reply that arrives. */
export const unpack = <R extends Rpc.Any>(reply: Reply.Reply<R>) => replaceCause(reply, fromDefect)
