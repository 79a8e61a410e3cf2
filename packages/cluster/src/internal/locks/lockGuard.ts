/**
 * Keeps the calls of entities away from a runner that has lost its locks.
 *
 * Effect Cluster notices the loss only at its next refresh. A process that was frozen would first run all waiting calls.
 * With this guard, the runner refuses new calls and starts no queued handler. Callers repeat the calls that it interrupts.
 */
import { EntityNotAssignedToRunner } from "effect/cluster/ClusterError"
import { CurrentAddress } from "effect/cluster/Entity"
import * as Message from "effect/cluster/Message"
import * as Reply from "effect/cluster/Reply"
import { Runners } from "effect/cluster/Runners"
import { Sharding } from "effect/cluster/Sharding"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Rpc from "effect/rpc/Rpc"
import * as ActiveEntities from "./activeEntities.ts"
import { HoldsLock } from "./holdsLock.ts"
import { type Call, markInterrupt, repeat, startWith } from "./repeats.ts"

type Method<A> = (...args: ReadonlyArray<unknown>) => A

/** Wraps each method of an entity's handlers or client. A client makes its methods on demand, so this needs a proxy. */
const wrapMethods = <T, A>(methods: T, wrap: (call: () => A, options: unknown) => A): T =>
  new Proxy(Object.create(methods as object), {
    get: (_, tag) => {
      const method = (methods as Record<PropertyKey, Method<A> | undefined>)[tag]
      return method && ((...args: ReadonlyArray<unknown>) => wrap(() => method(...args), args[1]))
    }
  })

// -----------------------------------------------------------------------------
// queued handlers
// -----------------------------------------------------------------------------

const checkInterval = "50 millis"

/** Makes each handler wait until the runner holds the lock. If the lock is gone for good, the entity stops instead. */
const guardHandlers = <Handlers>(handlers: Handlers, holds: () => boolean): Handlers => {
  const awaitLock: Effect.Effect<void> = Effect.suspend(() =>
    holds() ? Effect.void : Effect.andThen(Effect.interruptible(Effect.sleep(checkInterval)), awaitLock)
  )
  const guard = (call: Call) => startWith(awaitLock, call)
  return wrapMethods<Handlers, Rpc.WrapperOr<Call>>(handlers, (handle) => Rpc.wrapMap(handle(), guard))
}

// -----------------------------------------------------------------------------
// layers
// -----------------------------------------------------------------------------

/** Guards the calls from this process to its own entities. */
export const layerRunners = Layer.effect(
  Runners,
  Effect.gen(function*() {
    const runners = yield* Runners
    const holds = yield* HoldsLock
    return Runners.of({
      ...runners,
      sendLocal: (options) =>
        runners.sendLocal({
          ...options,
          send: (message) => {
            if (message._tag === "IncomingEnvelope") return options.send(message)
            const { address } = message.envelope
            if (!holds(address.shardId)) return Effect.fail(new EntityNotAssignedToRunner({ address }))
            const respond: typeof message.respond = (reply) =>
              message.respond(holds(address.shardId) ? reply : markInterrupt(reply))
            return options.send(new Message.IncomingRequestLocal({ ...message, respond }))
          }
        })
    })
  })
)

/** Guards the calls from other processes and the handlers, and makes clients repeat interrupted calls. */
export const layerSharding = Layer.effect(
  Sharding,
  Effect.gen(function*() {
    const sharding = yield* Sharding
    const holds = yield* HoldsLock
    return Sharding.of({
      ...sharding,
      send: (message) => {
        if (message._tag === "IncomingEnvelope") return sharding.send(message)
        const { address } = message.envelope
        const isLost = sharding.hasShardId(address.shardId) && !holds(address.shardId)
        if (isLost) return Effect.fail(new EntityNotAssignedToRunner({ address }))
        const respond: typeof message.respond = (sent) =>
          message.respond(
            holds(address.shardId) ? sent : new Reply.ReplyWithContext({ ...sent, reply: markInterrupt(sent.reply) })
          )
        return sharding.send(new Message.IncomingRequest({ ...message, respond }))
      },
      registerEntity: Effect.fnUntraced(function*(entity, build, options) {
        const { track } = yield* ActiveEntities.make
        const guarded = Effect.gen(function*() {
          const { shardId } = yield* CurrentAddress
          yield* track
          return guardHandlers(yield* build, () => holds(shardId))
        })
        // the entity manager provides the address and the scope
        // @effect-diagnostics-next-line unsafeEffectTypeAssertion:off
        yield* sharding.registerEntity(entity, guarded as typeof build, options)
      }),
      makeClient: (entity) =>
        Effect.map(sharding.makeClient(entity), (clientOf) => (id) => wrapMethods(clientOf(id), repeat))
    })
  })
)
