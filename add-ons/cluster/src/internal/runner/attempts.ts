/**
 * Sends calls from a client to the runner of their entity. One call can need several **attempts**. For example, its
 * runner dies, and the call is sent again to the next owner of the shard. All attempts carry the same call id, so that
 * a durable entity can recognize a repeat.
 *
 * The call itself may have killed the runner. So the client counts the runners that die while they have the
 * call. After two deaths, further attempts carry `fatalHeader`, and a durable entity refuses them.
 *
 * This file wraps Effect's service `Runners`, which sends each attempt. Only that service sees all attempts, because both
 * the clients (`entityClients.ts`) and Effect Cluster repeat calls.
 *
 * A **discarded** call has the option `discard`, so its caller waits for no reply. `../../README.md` defines the term
 * _mark_.
 */
import { monotonicMillis } from "@effect-gossip/core/AddOn"
import { Membership } from "@effect-gossip/core/Membership"
import * as Arr from "effect/Array"
import { Clock } from "effect/Clock"
import { AlreadyProcessingMessage } from "effect/cluster/ClusterError"
import { Dynamic, Persisted, Uninterruptible } from "effect/cluster/ClusterSchema"
import * as Envelope from "effect/cluster/Envelope"
import * as Message from "effect/cluster/Message"
import type { RunnerAddress } from "effect/cluster/RunnerAddress"
import { Runners } from "effect/cluster/Runners"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Headers from "effect/http/Headers"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import type * as Rpc from "effect/rpc/Rpc"
import { ageHeader, fatalHeader, idHeader } from "../messages/callIds.ts"
import { explainReply } from "../messages/explanations.ts"
import * as RemoteErrors from "../messages/remoteErrors.ts"
import * as Repeats from "../messages/repeats.ts"
import * as Deaths from "../shards/deaths.ts"
import { OnSent } from "./runnerClients.ts"

interface OpenCall {
  /** Returns the milliseconds since the start of the call. */
  readonly age: () => number
  attemptCount: number
  /** The number of attempts that still wait for another runner. */
  openRemoteAttempts: number
  /** Asks the runner of the last attempt whether it has died since then. It is absent until that attempt is sent. */
  askRunner?: Effect.Effect<Deaths.DeathCheck> | undefined
  /** One check for each runner that may have died while it had the call. */
  deathChecks: ReadonlyArray<Deaths.DeathCheck>
  /** Whether `maxDeaths` of these checks have confirmed a death. */
  isFatal: boolean
}

/** A durable entity refuses a call after this many runners have died with it. */
const maxDeaths = 2

/**
 * Asks the runner of the last attempt whether it has died, and adds this check to `call.deathChecks`. Run it when
 * an attempt has lost its connection, or its runner has lost the shard's lock.
 *
 * The first check does not delay the next attempt. The second one (`maxDeaths`) could make the entity refuse the call.
 * So the effect then waits for both answers, and keeps one check for each distinct death.
 */
export const countIfDead = Effect.fnUntraced(function*(call: OpenCall | undefined) {
  if (call?.askRunner === undefined || call.isFatal) return
  const earlier = call.deathChecks
  const check = yield* call.askRunner
  let checks = [...earlier, check]
  if (checks.length >= maxDeaths) {
    const deaths = yield* Effect.forEach(
      checks,
      (one) => Effect.map(one.death, Option.map((name) => [name, one] as const))
    )
    checks = [...new Map(Arr.getSomes(deaths)).values()]
  }
  call.deathChecks = checks
  call.isFatal = call.deathChecks.length >= maxDeaths
})

/** The calls of this process that have not ended, by the value of their `idHeader`. */
export class Attempts extends Context.Service<Attempts, Map<string, OpenCall>>()(
  "@effect-gossip/cluster/internal/runner/attempts"
) {
  static readonly layer = Layer.sync(Attempts, () => new Map())
}

/**
 * The longest pause after a runner has refused a call, in milliseconds. Effect Cluster adds its `sendRetryInterval`.
 */
const maxPause = 1000

/**
 * Returns a function that reads the milliseconds since the stopwatch was created. It takes the larger result of two
 * clocks, because the wall clock can jump back, and the monotonic clock stops while the machine sleeps.
 */
const stopwatch = (clock: Clock) => {
  const wall = clock.currentTimeMillisUnsafe()
  const monotonic = monotonicMillis(clock)
  return () => Math.max(clock.currentTimeMillisUnsafe() - wall, monotonicMillis(clock) - monotonic)
}

export const makeOpenCall = (clock: Clock): OpenCall => ({
  age: stopwatch(clock),
  attemptCount: 0,
  openRemoteAttempts: 0,
  deathChecks: [],
  isFatal: false
})

/** Restores the errors in the replies from another node, and gives them readable messages. */
const withDecodedErrors = <R extends Rpc.Any>(message: Message.Outgoing<R>, node: string): Message.Outgoing<R> =>
  message._tag === "OutgoingEnvelope" ? message : new Message.OutgoingRequest({
    ...message,
    respond: (reply) => message.respond(explainReply(RemoteErrors.unpack(reply), message.envelope, node))
  })

/**
 * Makes the client repeat a call as a new request, if the runner refuses the request with `AlreadyProcessingMessage`.
 * The runner does so if a request with the same id is still running. With a message storage, it also does so if that
 * request has ended since the last poll of the storage. The known request can have two origins:
 *
 * - It is an earlier attempt of this call, because Effect Cluster keeps the request id after a connection error. The
 *   reply to that attempt cannot arrive, because its connection is gone.
 * - It is a call of another process. A request id consists of a time, a machine id and a counter, and a process with
 *   `clientOnly` draws its machine id at random, out of 1,024. So two processes can give their calls the same id.
 *
 * The repeat needs no pause or limit of its own. Its request id is new, so another refusal needs another connection
 * error, or another call that the runner has accepted.
 */
const repeatIfKnown = <R extends Rpc.Any, E>(message: Message.Outgoing<R>, sent: Effect.Effect<void, E>) => {
  // A persisted call must keep its request id, because the storage would otherwise hold the call twice.
  if (message._tag === "OutgoingEnvelope" || Context.get(message.annotations, Persisted)) return sent
  // Answer in place of the runner. A discarded call ignores all replies, so also end the attempt itself with the mark.
  const mark = () => Effect.andThen(message.respond(Repeats.markRequest(message.envelope)), Repeats.askCallerToRepeat)
  return Effect.catchIf(sent, AlreadyProcessingMessage.is, mark)
}

/**
 * Whether a message is an interrupt that the runner does not need. The caller has already cancelled its request on the
 * connection, which ends the handler unless the RPC has the annotation `Uninterruptible`. `Dynamic` can add that
 * annotation to a single request.
 *
 * Such an interrupt must not be sent, because it names only the request id. It could so end the call of another process
 * that has the same id (see `repeatIfKnown`).
 */
const isNeedlessInterrupt = <R extends Rpc.Any>(message: Message.Outgoing<R>): boolean => {
  if (message.envelope._tag !== "Interrupt") return false
  const { annotations } = message.rpc
  const hasFixedAnnotations = Context.get(annotations, Dynamic) === Context.get(Context.empty(), Dynamic)
  return hasFixedAnnotations && Context.get(annotations, Uninterruptible) === false
}

/**
 * Returns a function that pauses after a runner has refused a message. Refusals can last for a whole deploy, so the
 * pause is a tenth of the time since the first refusal, up to `maxPause`. For example, it is 300 ms after 3 s.
 */
const makePauseIfRefused = (clock: Clock) => {
  const refusedAt = new WeakMap<object, number>()
  return <E extends { readonly _tag: string }>(message: object, sent: Effect.Effect<void, E>) =>
    Effect.tapError(sent, ({ _tag }) => {
      if (_tag !== "EntityNotAssignedToRunner") return Effect.void
      const since = refusedAt.getOrInsertComputed(message, () => monotonicMillis(clock))
      const pause = Math.min(maxPause, Math.floor((monotonicMillis(clock) - since) / 10))
      return pause > 0 ? Effect.sleep(pause) : Effect.void
    })
}

/**
 * Returns a function that lets a discarded call succeed if the runner knows its request id, and may have got an earlier
 * attempt. The caller needs no reply, and a repeat would run the handler of an ordinary entity twice.
 *
 * If no earlier attempt can have reached this runner, the known request belongs to another process. The refusal then
 * stays, so that `repeatIfKnown` repeats the call.
 */
const makeSucceedIfDelivered = () => {
  /** For each discarded request, the runners that may have got it before a connection error. */
  const possibleReceivers = new WeakMap<object, ReadonlySet<string>>()
  return <E extends { readonly _tag: string }>(
    message: object,
    runner: Option.Option<RunnerAddress>,
    sent: Effect.Effect<void, E>
  ) =>
    Effect.catch(sent, (error) => {
      if (Option.isNone(runner)) return Effect.fail(error)
      const { host } = runner.value
      const receivers = possibleReceivers.get(message)
      if (error._tag === "AlreadyProcessingMessage" && receivers?.has(host) === true) return Effect.void
      if (error._tag === "RunnerUnavailable") possibleReceivers.set(message, new Set(receivers).add(host))
      return Effect.fail(error)
    })
}

/**
 * Wraps the three ways in which Effect Cluster sends an attempt. `send` goes to another runner, `sendLocal` goes to
 * this process, and `notify` carries the discarded and persisted calls to another runner.
 */
export const layerRunners = Layer.effect(
  Runners,
  Effect.gen(function*() {
    const runners = yield* Runners
    const attempts = yield* Attempts
    const clock = yield* Clock
    const pauseIfRefused = makePauseIfRefused(clock)
    const succeedIfDelivered = makeSucceedIfDelivered()
    const membership = yield* Membership
    const { id: self } = yield* membership.self
    const ask = yield* Deaths.make

    const onSent = (call: OpenCall | undefined, host: string) => {
      const sent = { host, incarnation: membership.getUnsafe(host)?.incarnation, sentAt: monotonicMillis(clock) }
      if (call !== undefined) call.askRunner = Effect.suspend(() => ask(sent))
    }

    const callOf = <R extends Rpc.Any>(message: Message.Outgoing<R>) => {
      const id = message._tag === "OutgoingRequest" ? message.envelope.headers[idHeader] : undefined
      return id === undefined ? undefined : attempts.get(id)
    }

    /** Counts an attempt, and returns its message. From the second attempt on, that has the headers of a repeat. */
    const beginAttempt = <R extends Rpc.Any>(message: Message.Outgoing<R>): Message.Outgoing<R> => {
      if (message._tag === "OutgoingEnvelope") return message
      const { annotations, context, envelope: first, lastReceivedReply, respond, rpc } = message
      const call = callOf(message)
      if (call === undefined) return message
      call.attemptCount++
      if (call.attemptCount === 1) return message
      const aged = Headers.set(first.headers, ageHeader, String(Math.ceil(call.age())))
      const headers = call.isFatal ? Headers.set(aged, fatalHeader, "true") : aged
      const envelope = Envelope.makeRequest<R>({ ...first, headers })
      // List the fields, because a spread would also copy the cached encoding, which has the old headers.
      return new Message.OutgoingRequest({ annotations, context, envelope, lastReceivedReply, respond, rpc })
    }

    return Runners.of({
      ...runners,
      send: (options) =>
        pauseIfRefused(
          options.message,
          Effect.suspend(() => {
            if (isNeedlessInterrupt(options.message)) return Effect.void
            const { host } = options.address
            const message = withDecodedErrors(beginAttempt(options.message), host)
            const sent = repeatIfKnown(message, runners.send({ ...options, message }))
            const call = callOf(options.message)
            if (call === undefined) return sent
            call.openRemoteAttempts++
            call.askRunner = undefined
            return Effect.provideService(sent, OnSent, () => onSent(call, host)).pipe(
              Effect.ensuring(Effect.sync(() => call.openRemoteAttempts--)),
              Effect.tapErrorTag("RunnerUnavailable", () => countIfDead(call))
            )
          })
        ),
      sendLocal: (options) =>
        Effect.suspend(() => {
          onSent(callOf(options.message), self)
          const message = beginAttempt(options.message)
          return repeatIfKnown(message, runners.sendLocal({ ...options, message }))
        }),
      notify: (options) =>
        pauseIfRefused(
          options.message,
          Effect.suspend(() => {
            const message = beginAttempt(options.message)
            const sent = runners.notify({ ...options, message })
            return repeatIfKnown(message, succeedIfDelivered(options.message, options.address, sent))
          })
        )
    })
  })
).pipe(Layer.provide(Attempts.layer))
