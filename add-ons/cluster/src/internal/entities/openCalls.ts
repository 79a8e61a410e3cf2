/**
 * The calls to this runner that have no final reply yet. Persisted calls are not among them: the storage keeps those.
 *
 * Effect Cluster can drop a call without a reply. With this list, the runner can still answer it.
 */
import type * as Cause from "effect/Cause"
import type { EntityAddress } from "effect/cluster/EntityAddress"
import * as Reply from "effect/cluster/Reply"
import type { Snowflake } from "effect/cluster/Snowflake"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import type * as Rpc from "effect/rpc/Rpc"
import { HoldsLock } from "../locks.ts"
import { mark } from "../messages/repeats.ts"
import type { Activation } from "./activation.ts"

export interface Request {
  readonly address: EntityAddress
  readonly requestId: Snowflake
}

type Respond = (reply: Reply.Reply<never>) => Effect.Effect<void>

export class Call {
  /** The entity that has got the call. */
  activation: Activation | undefined
  isStream = false
  /** Whether the entity has got the call, but its handler has not started. */
  isWaiting = false
  /** The last defect of the call, and the times of its first and last defect in milliseconds. */
  defect: { readonly cause: Cause.Cause<never>; readonly firstAt: number; readonly lastAt: number } | undefined

  readonly requestId: Snowflake
  /** Removes the call from the list. */
  readonly forget: Effect.Effect<void>
  readonly #respond: Respond
  readonly #holdsLock: () => boolean
  #delivery: Fiber.Fiber<unknown, unknown> | undefined
  #isEnded = false

  constructor(requestId: Snowflake, respond: Respond, holdsLock: () => boolean, forget: () => void) {
    this.requestId = requestId
    this.forget = Effect.sync(forget)
    this.#respond = respond
    this.#holdsLock = holdsLock
  }

  /** Passes the call to its entity, which can involve waiting until its handlers are built. `end` stops this wait. */
  deliver<E>(send: Effect.Effect<void, E>): Effect.Effect<void, E> {
    // `end` interrupts this fiber. The alternative, a race between `send` and a signal from `end`, would cost each call
    // a second fiber.
    const start = Effect.forkChild(Effect.onError(send, () => this.forget), { startImmediately: true })
    return Effect.flatMap(start, (delivery) => {
      this.#delivery = delivery
      return Effect.flatMap(Fiber.await(delivery), (exit) => this.#isEnded ? Effect.void : exit)
    })
  }

  /**
   * Passes on a reply of the entity. In three cases, a reply that reports an interruption gets a special fiber id,
   * which makes the caller repeat the call:
   *
   * - The runner has lost the shard's lock.
   * - The entity is retiring (its shard moves or its runner stops), and the call is a stream or the entity is durable.
   * - The entity is retiring during a restart after a defect. The restart would have repeated the call too.
   */
  reply<R extends Rpc.Any, E>(reply: Reply.Reply<R>, respond: (reply: Reply.Reply<R>) => Effect.Effect<void, E>) {
    if (reply._tag === "Chunk") return respond(reply)
    const { isDurable, isRestarting, isRetired } = this.activation ?? {}
    const isSafeToRepeat = this.isStream || isDurable || isRestarting
    const isRepeated = Exit.hasInterrupts(reply.exit) && (!this.#holdsLock() || (isRetired?.() && isSafeToRepeat))
    return Effect.andThen(this.forget, respond(isRepeated ? mark(reply, this.#holdsLock()) : reply))
  }

  /** Answers the call in place of its entity. */
  end(cause: Cause.Cause<never>): Effect.Effect<void> {
    const { requestId } = this
    const reply = new Reply.WithExit<never>({ id: requestId, requestId, exit: Exit.failCause(cause) })
    const stopDelivery = Effect.sync(() => {
      this.#isEnded = true
      this.#delivery?.interruptUnsafe()
    })
    return this.forget.pipe(Effect.andThen(this.#respond(reply)), Effect.andThen(stopDelivery))
  }
}

export const keyOf = ({ entityId, entityType }: EntityAddress) => `${entityType.length}:${entityType}${entityId}`

export class OpenCalls extends Context.Service<OpenCalls>()("@effect-gossip/cluster/internal/entities/openCalls", {
  make: Effect.gen(function*() {
    const holds = yield* HoldsLock
    /**
     * The calls to each entity, by request id. After a connection error, a request arrives again with the same id, so
     * one id can have several attempts. The oldest one comes first. Effect Cluster runs that one, and refuses the others.
     */
    const entities = new Map<string, Map<Snowflake, ReadonlyArray<Call>>>()
    return {
      add: ({ address, requestId }: Request, respond: Respond): Call => {
        const key = keyOf(address)
        const calls = entities.get(key) ?? new Map<Snowflake, ReadonlyArray<Call>>()
        const attempts = () => calls.get(requestId) ?? []
        const call: Call = new Call(requestId, respond, () => holds(address.shardId), () => {
          if (!attempts().includes(call)) return
          const others = attempts().filter((attempt) => attempt !== call)
          if (others.length > 0) calls.set(requestId, others)
          else calls.delete(requestId)
          if (calls.size === 0) entities.delete(key)
        })
        entities.set(key, calls.set(requestId, [...attempts(), call]))
        return call
      },
      get: ({ address, requestId }: Request) => entities.get(keyOf(address))?.get(requestId)?.[0],
      to: (address: EntityAddress) => [...entities.get(keyOf(address))?.values() ?? []].flat()
    }
  })
}) {
  static readonly layer = Layer.effect(OpenCalls, OpenCalls.make)
}
