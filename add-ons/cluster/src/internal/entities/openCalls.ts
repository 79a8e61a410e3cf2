/**
 * The calls to this runner that have no final reply yet. Persisted calls are not among them: the storage keeps those.
 *
 * Effect Cluster can drop a call without a reply. With this list, the runner can still answer it.
 *
 * If an activation retires and thereby interrupts a call, the runner can mark the reply, so that the caller sends the
 * call again. `../../README.md` defines the terms _activation_, _retire_ and _mark_.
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

interface Delivery {
  /** The entity that has got the call. */
  readonly activation: Activation
  readonly isStream: boolean
}

/**
 * A call becomes `Queued` when its entity gets it, and `Started` when its handler starts. If the entity restarts, it
 * gets the call again, and the call returns to `Queued`.
 */
type Phase = { readonly _tag: "Undelivered" } | { readonly _tag: "Queued" | "Started"; readonly delivery: Delivery }

/** The last defect of a call, and the times of its first and last defect in milliseconds. */
interface Defect {
  readonly cause: Cause.Cause<never>
  readonly firstAt: number
  readonly lastAt: number
}

interface CallOptions {
  readonly requestId: Snowflake
  readonly respond: Respond
  /** Whether this runner still holds the lock of the entity's shard. */
  readonly holdsLock: () => boolean
  readonly forget: () => void
}

export class IncomingCall {
  readonly requestId: Snowflake
  /** Removes the call from the list. */
  readonly forget: Effect.Effect<void>
  readonly #respond: Respond
  readonly #holdsLock: () => boolean
  #sending: Fiber.Fiber<unknown, unknown> | undefined
  #phase: Phase = { _tag: "Undelivered" }
  #defect: Defect | undefined
  #isEnded = false

  constructor({ forget, holdsLock, requestId, respond }: CallOptions) {
    this.requestId = requestId
    this.forget = Effect.sync(forget)
    this.#respond = respond
    this.#holdsLock = holdsLock
  }

  get isQueued(): boolean {
    return this.#phase._tag === "Queued"
  }

  get defect(): Defect | undefined {
    return this.#defect
  }

  isDeliveredTo(activation: Activation): boolean {
    return this.#phase._tag !== "Undelivered" && this.#phase.delivery.activation === activation
  }

  onDelivered(delivery: Delivery): void {
    this.#phase = { _tag: "Queued", delivery }
  }

  onStarted(): void {
    if (this.#phase._tag === "Queued") this.#phase = { _tag: "Started", delivery: this.#phase.delivery }
  }

  recordDefect(cause: Cause.Cause<never>, now: number): void {
    this.#defect = { cause, firstAt: this.#defect?.firstAt ?? now, lastAt: now }
  }

  /** Passes the call to its entity, which can involve waiting until its handlers are built. `end` stops this wait. */
  deliver<E>(send: Effect.Effect<void, E>): Effect.Effect<void, E> {
    // `end` interrupts this fiber. The alternative, a race between `send` and a signal from `end`, would cost each call
    // a second fiber.
    const start = Effect.forkChild(Effect.onError(send, () => this.forget), { startImmediately: true })
    return Effect.flatMap(start, (sending) => {
      this.#sending = sending
      return Effect.flatMap(Fiber.await(sending), (exit) => this.#isEnded ? Effect.void : exit)
    })
  }

  /** Passes on a reply of the entity. An interruption may get a mark, which makes the caller repeat the call. */
  reply<R extends Rpc.Any, E>(reply: Reply.Reply<R>, respond: (reply: Reply.Reply<R>) => Effect.Effect<void, E>) {
    if (reply._tag === "Chunk") return respond(reply)
    const isRepeated = Exit.hasInterrupts(reply.exit) && this.#mustRepeat()
    return Effect.andThen(this.forget, respond(isRepeated ? mark(reply, { holdsLock: this.#holdsLock() }) : reply))
  }

  /** Whether the caller must send this call again after its handler was interrupted. */
  #mustRepeat(): boolean {
    // Without the lock, this runner cannot finish any call, so the next owner must run it.
    if (!this.#holdsLock()) return true
    // If no entity has got the call, or its entity keeps running, the interruption does not come from a move or a stop.
    // The caller then gets the interruption as the result.
    if (this.#phase._tag === "Undelivered") return false
    const { activation, isStream } = this.#phase.delivery
    if (!activation.isRetired()) return false
    // The runner itself ends the streams of a retired entity, so they must continue on the next owner. A durable entity
    // recognizes a repeated call, so a repeat is always safe.
    if (isStream || activation.isDurable) return true
    // Any other call could take effect twice. So repeat it only during a restart after a defect, which would have
    // repeated the call too.
    return activation.isRestarting
  }

  /** Answers the call in place of its entity. */
  end(cause: Cause.Cause<never>): Effect.Effect<void> {
    const { requestId } = this
    const reply = new Reply.WithExit<never>({ id: requestId, requestId, exit: Exit.failCause(cause) })
    const stopDelivery = Effect.sync(() => {
      this.#isEnded = true
      this.#sending?.interruptUnsafe()
    })
    return this.forget.pipe(Effect.andThen(this.#respond(reply)), Effect.andThen(stopDelivery))
  }
}

/** Returns a key such as `4:Roomlobby`. It starts with the length of the type, so that no two entities share a key. */
export const addressKey = ({ entityId, entityType }: EntityAddress) => `${entityType.length}:${entityType}${entityId}`

export class OpenCalls extends Context.Service<OpenCalls>()("@effect-gossip/cluster/internal/entities/openCalls", {
  make: Effect.gen(function*() {
    const holds = yield* HoldsLock
    /**
     * The calls to each entity, by request id. After a connection error, a request arrives again with the same id, so
     * one id can have several attempts. The oldest one comes first. Effect Cluster runs that one, and refuses the others.
     */
    const entities = new Map<string, Map<Snowflake, ReadonlyArray<IncomingCall>>>()

    const remove = (key: string, call: IncomingCall): void => {
      const calls = entities.get(key)
      const attempts = calls?.get(call.requestId) ?? []
      if (calls === undefined || !attempts.includes(call)) return
      const others = attempts.filter((attempt) => attempt !== call)
      if (others.length > 0) calls.set(call.requestId, others)
      else calls.delete(call.requestId)
      if (calls.size === 0) entities.delete(key)
    }

    const add = ({ address, requestId }: Request, respond: Respond): IncomingCall => {
      const key = addressKey(address)
      const call: IncomingCall = new IncomingCall({
        requestId,
        respond,
        holdsLock: () => holds(address.shardId),
        forget: () => remove(key, call)
      })
      const calls = entities.get(key) ?? new Map<Snowflake, ReadonlyArray<IncomingCall>>()
      const earlierAttempts = calls.get(requestId) ?? []
      calls.set(requestId, [...earlierAttempts, call])
      entities.set(key, calls)
      return call
    }

    return {
      add,
      /** Returns the oldest attempt of a request, which is the one that Effect Cluster runs. */
      get: ({ address, requestId }: Request) => entities.get(addressKey(address))?.get(requestId)?.[0],
      callsTo: (address: EntityAddress) => {
        const calls = entities.get(addressKey(address))
        return calls === undefined ? [] : [...calls.values()].flat()
      }
    }
  })
}) {
  static readonly layer = Layer.effect(OpenCalls, OpenCalls.make)
}
