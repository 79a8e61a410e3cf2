/**
 * Repeats the calls that a runner cannot finish, for example because their shard moves. The runner **marks** such a
 * call: it replies with an interruption that has a special fiber id. The client recognizes this id.
 *
 * ```text
 * client                 runner
 *   call            ->
 *                   <-   interrupted by fiber -1, or by fiber -2 after the loss of the lock
 *   the same call   ->   the current owner of the shard
 * ```
 *
 * The client also gets a marked reply from its own process, if the runner has refused the request id as a duplicate
 * (see `runner/attempts.ts`).
 */
import * as Cause from "effect/Cause"
import { Abandon } from "effect/cluster/ClusterSchema"
import * as Reply from "effect/cluster/Reply"
import type { Snowflake } from "effect/cluster/Snowflake"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Predicate from "effect/Predicate"
import type * as Queue from "effect/Queue"
import type * as Rpc from "effect/rpc/Rpc"
import * as Stream from "effect/Stream"

/** The result of a handler, or of a client's method. The type omits errors, because they are passed on unchanged. */
export type Call = Effect.Effect<unknown> | Stream.Stream<unknown>

/** Runs an effect before a call, in the same fiber. */
export const startWith = (first: Effect.Effect<unknown>, call: Call): Call =>
  Effect.isEffect(call) ? Effect.andThen(first, call) : Stream.unwrap(Effect.as(first, call))

/** The fiber id in the interrupt of a marked call. No real fiber has this id. */
export const repeatMark = -1

/**
 * Ends a handler of an entity that must stop. The caller repeats the call, and a persisted call stays in the storage.
 */
export const leaveToNextOwner = Effect.failCause(Cause.annotate(Cause.interrupt(repeatMark), Abandon.annotation))

/**
 * Used instead of `repeatMark` if the runner has lost its lock while it had the call. The caller needs to know this,
 * because the call itself may have blocked the runner's process.
 */
const lostLockMark = -2

/** Replaces a reply with a marked one. `holdsLock` says whether the runner still holds the lock of the shard. */
export const mark = <R extends Rpc.Any>(
  { id, requestId }: Reply.WithExit<R>,
  { holdsLock }: { readonly holdsLock: boolean }
): Reply.Reply<R> => new Reply.WithExit({ id, requestId, exit: Exit.interrupt(holdsLock ? repeatMark : lostLockMark) })

/** Returns a marked reply for a request that the runner will not answer, so that the client repeats the call. */
export const markRequest = <R extends Rpc.Any>({ requestId }: { readonly requestId: Snowflake }): Reply.Reply<R> =>
  new Reply.WithExit({ id: requestId, requestId, exit: Exit.interrupt(repeatMark) })

/** Ends a handler or an attempt with the mark, so that the caller's client sends the call again. */
export const askCallerToRepeat = Effect.failCause(Cause.interrupt(repeatMark))

export const hasLostLock = (cause: Cause.Cause<unknown>): boolean => Cause.interruptors(cause).has(lostLockMark)

const isMarked = (cause: Cause.Cause<never>): boolean => Cause.interruptors(cause).has(repeatMark) || hasLostLock(cause)

export const repeatIf = (shouldRepeat: (cause: Cause.Cause<never>) => boolean, makeCall: () => Call): Call => {
  const call = makeCall()
  return Effect.isEffect(call)
    ? Effect.catchCauseIf(call, shouldRepeat, () => repeatIf(shouldRepeat, makeCall) as typeof call)
    : Stream.catchCauseIf(call, shouldRepeat, () => repeatIf(shouldRepeat, makeCall) as typeof call)
}

/** Wraps a call together with all its repeats. It returns an effect for an effect, and a stream for a stream. */
type WrapAll = (call: Call) => Call

/** Effect's default for `streamBufferSize`. */
const defaultBufferSize = 16

/**
 * Repeats a stream that was requested with `asQueue`, and returns one queue for all attempts. As with Effect's own
 * client, the first request is sent before the queue is returned.
 */
const repeatQueue = (open: () => Effect.Effect<Queue.Dequeue<unknown>>, capacity: number, wrapAll: WrapAll) => {
  const openAsStream = () => Stream.unwrap(Effect.map(open(), Stream.fromQueue))
  const laterAttempts = () => repeatIf(isMarked, openAsStream) as Stream.Stream<unknown>
  const openFirst = wrapAll(open()) as ReturnType<typeof open>
  return Effect.flatMap(openFirst, (first) => {
    const attempts = Stream.catchCauseIf(Stream.fromQueue(first), isMarked, laterAttempts)
    return Stream.toQueue(wrapAll(attempts) as typeof attempts, { capacity })
  })
}

/** Repeats a call of a client while its reply is marked. `options` is the second argument of the client's method. */
export const repeat = (makeCall: () => Call, options: unknown, wrapAll: WrapAll = (call) => call): Call => {
  const wantsQueue = Predicate.hasProperty(options, "asQueue") && options.asQueue === true
  if (!wantsQueue) return wrapAll(repeatIf(isMarked, makeCall))
  const size = Predicate.hasProperty(options, "streamBufferSize") ? options.streamBufferSize : undefined
  const open = makeCall as () => Effect.Effect<Queue.Dequeue<unknown>>
  // The cast hides the need for a `Scope`. The type of the client's method already makes the caller provide one.
  return repeatQueue(open, Predicate.isNumber(size) ? size : defaultBufferSize, wrapAll) as Call
}
