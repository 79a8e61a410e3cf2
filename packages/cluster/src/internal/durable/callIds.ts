/**
 * Gives each call an id that stays the same when the cluster repeats the call, and passes its idempotency key.
 *
 * A client cannot know whether an entity is durable, so all calls get an id. Effect's request id is not enough, because
 * `repeats.ts` makes a new request.
 */
import { Clock } from "effect/Clock"
import type * as ClusterError from "effect/cluster/ClusterError"
import { Persisted } from "effect/cluster/ClusterSchema"
import * as EntityId from "effect/cluster/EntityId"
import * as Envelope from "effect/cluster/Envelope"
import * as Message from "effect/cluster/Message"
import { Runners } from "effect/cluster/Runners"
import { Sharding } from "effect/cluster/Sharding"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Headers from "effect/http/Headers"
import * as Layer from "effect/Layer"
import { PreventSchedulerYield } from "effect/References"
import type * as Rpc from "effect/rpc/Rpc"
import * as RpcSchema from "effect/rpc/RpcSchema"
import { timeouts, withDeadline } from "./deadlines.ts"
import { elapsed } from "./elapsed.ts"
import { escape, keyOf, makeIds } from "./names.ts"
import { CurrentOrigin, noOrigin, type Origin, selfCall } from "./origin.ts"
import { isTestClient } from "./placement.ts"
import { Wake } from "./protocol.ts"

// -----------------------------------------------------------------------------
// headers
// -----------------------------------------------------------------------------

const idHeader = "gossip-call"
const ageHeader = "gossip-call-age"
const keyHeader = "gossip-key"

export interface CallId {
  /** The process that calls. */
  readonly caller: string
  readonly number: number
  /** The number of the caller's oldest open call to the same entity. */
  readonly oldest: number
  /**
   * Differs among the caller's open calls to the same entity. A later call reuses it, as in the sessions of NFS 4.1
   * (RFC 8881, section 2.10.6). So the entity can forget replies although an older call stays open.
   */
  readonly slot: number
  /** Milliseconds since the start of the call, by the caller's clock. Only a repeat has an age. */
  readonly age: number | undefined
}

const numberOf = (header: string | undefined) => header === undefined ? undefined : Number(header)

export const readId = (headers: Headers.Headers): CallId | undefined => {
  const [caller, number, oldest, slot] = headers[idHeader]?.split(" ") ?? []
  if (caller === undefined) return undefined
  const age = numberOf(headers[ageHeader])
  return { caller, number: Number(number), oldest: Number(oldest), slot: Number(slot), age }
}

const userKey = (key: string) => `key:${escape(key)}`

/** Returns the id of the receipt. Effect's test clients send no header, but their handlers inherit the caller's `origin`. */
export const readKey = (headers: Headers.Headers, origin: Origin): string | undefined =>
  headers[keyHeader] ?? (origin.key === undefined ? undefined : userKey(origin.key))

// -----------------------------------------------------------------------------
// clients
// -----------------------------------------------------------------------------

interface OpenCall {
  readonly age: () => number
  /** The attempts so far, and those of them that wait for another runner. */
  count: number
  remote: number
}

/** The calls of this process that have not ended, by their header. */
class Attempts extends Context.Service<Attempts, Map<string, OpenCall>>()(
  "@effect-gossip/cluster/internal/durable/callIds/Attempts"
) {
  static readonly layer = Layer.sync(Attempts, () => new Map())
}

/** The wall clock can jump back, and the monotonic clock stops while the machine sleeps. So the longer time counts. */
const stopwatch = (clock: Clock) => {
  const [wall, monotonic] = [clock.currentTimeMillisUnsafe(), elapsed(clock)]
  return () => Math.max(clock.currentTimeMillisUnsafe() - wall, elapsed(clock) - monotonic)
}

/** Errors pass unchanged, so their types do not matter. */
type Call = Effect.Effect<unknown, ClusterError.PersistenceError>
type Limit = (id: string, call: Call) => Call
type Send = (headers: Record<string, string>) => Call
type Options = { readonly headers?: Headers.Input | undefined; readonly discard?: boolean | undefined }

const fromOrigin = ({ key, run, timer }: Origin, entity: string, tag: string, options: Options, send: Send): Call => {
  if (run?.occupies === entity && options.discard !== true) return selfCall(entity)
  const sendWith = (id: string) => send({ [keyHeader]: id })
  const call = key === undefined
    ? timer?.runWithKey(entity, tag, sendWith) ?? send({})
    : timer?.run(sendWith(userKey(key))) ?? sendWith(userKey(key))
  // a handler in this process inherits the context of its caller
  return call.pipe(Effect.provideService(CurrentOrigin, noOrigin), Effect.provideService(PreventSchedulerYield, false))
}

/** A second wake-up is harmless, so it needs no id. */
const hasId = (rpc: Rpc.Any): boolean =>
  rpc._tag !== Wake._tag && !Context.get(rpc.annotations, Persisted) &&
  !RpcSchema.isStreamSchema((rpc as Rpc.AnyWithProps).successSchema)

/** Adds the headers. This layer must be outside of the layer that repeats calls. */
export const layerSharding = Layer.effect(
  Sharding,
  Effect.gen(function*() {
    const sharding = yield* Sharding
    const attempts = yield* Attempts
    const clock = yield* Clock
    const caller = (yield* makeIds)()
    /** The numbers of the open calls to each entity, in rising order, and the slots that ended calls have left. */
    const open = new Map<string, { readonly numbers: Set<number>; readonly free: Array<number> }>()
    let count = 0

    const begin = (entity: string) => {
      const number = ++count
      const { free, numbers } = open.get(entity) ?? { numbers: new Set<number>(), free: new Array<number>() }
      const slot = free.pop() ?? numbers.size
      open.set(entity, { numbers: numbers.add(number), free })
      const [oldest] = numbers
      const id = `${caller} ${number} ${oldest} ${slot}`
      attempts.set(id, { age: stopwatch(clock), count: 0, remote: 0 })
      const end = () => {
        attempts.delete(id)
        numbers.delete(number)
        free.push(slot)
        if (numbers.size === 0) open.delete(entity)
      }
      return { id, end }
    }

    const wrap =
      (entity: string, tag: string, method: (payload: unknown, options: Options) => Call, limit: Limit) =>
      (payload: unknown, options: Options = {}) => {
        const send: Send = (headers) =>
          Effect.acquireUseRelease(
            Effect.sync(() => begin(entity)),
            ({ id }) => {
              // a handler may pass on the headers of its own request
              const given = Headers.removeMany(Headers.fromInput(options.headers), [ageHeader, keyHeader])
              const all = { ...given, ...headers, [idHeader]: id }
              return limit(id, method(payload, { ...options, headers: all }))
            },
            ({ end }) => Effect.sync(end)
          )
        return Effect.withFiber((fiber) => {
          const origin = fiber.getRef(CurrentOrigin)
          return origin === noOrigin ? send({}) : fromOrigin(origin, entity, tag, options, send)
        })
      }

    return Sharding.of({
      ...sharding,
      makeClient: (entity) =>
        Effect.map(sharding.makeClient(entity), (clientOf) => (given) => {
          // the wire replaces lone surrogates, so a local and a remote call would otherwise reach different entities
          const id = given.replace(/\p{Surrogate}/gu, "\ufffd")
          const key = keyOf(entity.type, id)
          const timeout = timeouts.get(entity)
          const entityId = EntityId.make(id)
          const isLocal = () =>
            isTestClient(sharding) || sharding.hasShardId(sharding.getShardId(entityId, entity.getShardGroup(entityId)))
          const limit: Limit = (callId, call) =>
            timeout === undefined
              ? call
              : withDeadline(call, key, timeout, () => attempts.get(callId)?.remote !== 0 || isLocal())
          return new Proxy(clientOf(id), {
            get: (client, tag) => {
              const rpc = entity.protocol.requests.get(String(tag))
              const method = Reflect.get(client, tag) as Parameters<typeof wrap>[2]
              return rpc !== undefined && hasId(rpc) ? wrap(key, rpc._tag, method, limit) : method
            }
          })
        })
    })
  })
).pipe(Layer.provide(Attempts.layer))

/** Adds the age to each repeat. Effect Cluster also repeats calls by itself, and only `Runners` sees each attempt. */
export const layerRunners = Layer.effect(
  Runners,
  Effect.gen(function*() {
    const runners = yield* Runners
    const attempts = yield* Attempts

    const callOf = <R extends Rpc.Any>(message: Message.Outgoing<R>) =>
      message._tag === "OutgoingRequest" ? attempts.get(message.envelope.headers[idHeader] ?? "") : undefined

    const stamp = <R extends Rpc.Any>(message: Message.Outgoing<R>): Message.Outgoing<R> => {
      if (message._tag === "OutgoingEnvelope") return message
      const { annotations, context, envelope: first, lastReceivedReply, respond, rpc } = message
      const call = callOf(message)
      if (call === undefined || call.count++ === 0) return message
      const headers = Headers.set(first.headers, ageHeader, String(Math.ceil(call.age())))
      const envelope = Envelope.makeRequest<R>({ ...first, headers })
      // a copy of all fields would include the cached encoding
      return new Message.OutgoingRequest({ annotations, context, envelope, lastReceivedReply, respond, rpc })
    }

    return Runners.of({
      ...runners,
      send: (options) =>
        Effect.suspend(() => {
          const sent = runners.send({ ...options, message: stamp(options.message) })
          const call = callOf(options.message)
          if (call === undefined) return sent
          call.remote++
          return Effect.ensuring(sent, Effect.sync(() => call.remote--))
        }),
      sendLocal: (options) => Effect.suspend(() => runners.sendLocal({ ...options, message: stamp(options.message) })),
      notify: (options) => Effect.suspend(() => runners.notify({ ...options, message: stamp(options.message) }))
    })
  })
).pipe(Layer.provide(Attempts.layer))
