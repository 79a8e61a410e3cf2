/** Applies the modules of this folder to all entities of a runner, and to their local and remote calls. */
import * as Cause from "effect/Cause"
import { EntityNotAssignedToRunner } from "effect/cluster/ClusterError"
import { CurrentAddress, KeepAliveLatch, KeepAliveRpc } from "effect/cluster/Entity"
import type { EntityAddress } from "effect/cluster/EntityAddress"
import * as Message from "effect/cluster/Message"
import * as Reply from "effect/cluster/Reply"
import { Runners } from "effect/cluster/Runners"
import { Sharding } from "effect/cluster/Sharding"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import type * as Rpc from "effect/rpc/Rpc"
import * as Scope from "effect/Scope"
import * as Handlers from "./handlers.ts"
import * as KeepAlive from "./keepAlive.ts"
import { OpenCalls } from "./openCalls.ts"
import * as Restarts from "./restarts.ts"

/** An entity that stops interrupts the messages that wait for its handlers. With this error, senders try the next owner. */
const orRefuse = <E>(send: Effect.Effect<void, E>, address: EntityAddress) =>
  Effect.catchCauseIf(send, Cause.hasInterruptsOnly, () => Effect.fail(new EntityNotAssignedToRunner({ address })))

/** A local caller passes its services on to the handler. Those of a calling entity would replace the handler's own. */
const withoutCaller = <A, E>(send: Effect.Effect<A, E>) =>
  Effect.updateContext(
    send,
    (context: Context.Context<never>) =>
      Option.isSome(Context.getOption(context, CurrentAddress))
        ? Context.omit(CurrentAddress, KeepAliveLatch)(context)
        : context
  )

/** Tracks the calls from this process to its own entities. */
export const layerRunners = Layer.effect(
  Runners,
  Effect.gen(function*() {
    const runners = yield* Runners
    const calls = yield* OpenCalls
    return Runners.of({
      ...runners,
      sendLocal: (options) =>
        runners.sendLocal({
          ...options,
          send: (message) => {
            const { address } = message.envelope
            // no handler gets the message of `keepAlive`, and no caller waits for its reply
            const isCall = message._tag !== "IncomingEnvelope" && message.envelope.tag !== KeepAliveRpc._tag
            if (!isCall) return orRefuse(options.send(message), address)
            const call = calls.add(message.envelope, (reply) => Effect.ignore(message.respond(reply)))
            const respond: typeof message.respond = (reply) => call.reply(reply, message.respond)
            const send = withoutCaller(options.send(new Message.IncomingRequestLocal({ ...message, respond })))
            return orRefuse(call.deliver(send), address)
          }
        })
    })
  })
)

/** Tracks the calls from other processes, and wraps the handlers. */
export const layerSharding = Layer.effect(
  Sharding,
  Effect.gen(function*() {
    const sharding = yield* Sharding
    const calls = yield* OpenCalls
    const protocols = new Map<string, Handlers.Rpcs>()

    const receive = Effect.fnUntraced(function*(message: Message.IncomingRequest<Rpc.Any>) {
      const { callerScope, envelope } = message
      const call = calls.add(envelope, (reply) => {
        const rpc = protocols.get(envelope.address.entityType)?.get(envelope.tag)
        const sent = rpc && new Reply.ReplyWithContext<Rpc.Any>({ reply, rpc, context: Context.empty() })
        return sent ? Effect.ignore(message.respond(sent)) : Effect.void
      })
      if (callerScope !== undefined) yield* Scope.addFinalizer(callerScope, call.forget)
      const respond: typeof message.respond = (sent) =>
        call.reply(
          sent.reply,
          (reply) => message.respond(reply === sent.reply ? sent : new Reply.ReplyWithContext({ ...sent, reply }))
        )
      yield* call.deliver(sharding.send(new Message.IncomingRequest({ ...message, respond })))
    })

    return Sharding.of({
      ...sharding,
      sendOutgoing: yield* KeepAlive.make,
      send: (message) =>
        orRefuse(
          message._tag === "IncomingEnvelope" ? sharding.send(message) : receive(message),
          message.envelope.address
        ),
      // Effect's server forks the reader of a persisted stream. A storage in memory could reply before this fiber starts.
      notify: (message, options) => Effect.andThen(Effect.yieldNow, sharding.notify(message, options)),
      registerEntity: Effect.fnUntraced(function*(entity, build, options) {
        const rpcs = entity.protocol.requests as unknown as Handlers.Rpcs
        if (!protocols.has(entity.type)) protocols.set(entity.type, rpcs)
        const restarts = yield* Restarts.make(sharding, calls, options?.defectRetryPolicy)
        const areDefectsFatal = options?.disableFatalDefects !== true
        const wrapped = Handlers.wrap(build, { areDefectsFatal, calls, restarts, rpcs })
        // with a scope of its own, the entity manager closes after the finalizer below
        const scope = yield* Scope.fork(yield* Effect.scope)
        const settings = { ...options, defectRetryPolicy: restarts.policy }
        yield* Scope.provide(sharding.registerEntity(entity, wrapped, settings), scope)
        yield* Effect.addFinalizer(() => restarts.finish)
      })
    })
  })
)
