/** Registers a durable entity with Effect Cluster, and connects its handlers to the other files of this folder. */
import { ActionObserver } from "@effect-gossip/core/AddOn"
import { monotonicMillis } from "@effect-gossip/lease/internal"
import { Clock } from "effect/Clock"
import type { PersistenceError } from "effect/cluster/ClusterError"
import * as Entity from "effect/cluster/Entity"
import * as EntityAddress from "effect/cluster/EntityAddress"
import * as EntityId from "effect/cluster/EntityId"
import * as ShardId from "effect/cluster/ShardId"
import { Sharding } from "effect/cluster/Sharding"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Queue from "effect/Queue"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcSchema from "effect/rpc/RpcSchema"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { EntityStore } from "../../EntityStore.ts"
import { CurrentActivation } from "../entities/activation.ts"
import { defaultEntityLimit, makeEntityLimit } from "../entities/capacity.ts"
import { awaitLock, HoldsLock } from "../locks.ts"
import { fatalHeader } from "../messages/callIds.ts"
import * as Protocol from "../messages/protocol.ts"
import { askCallerToRepeat } from "../messages/repeats.ts"
import { idOf, keyOf } from "../names.ts"
import { CurrentRunner, isTestClient, storedShard } from "../shards/currentRunner.ts"
import * as DefaultStore from "../store/defaultStore.ts"
import * as Activation from "./activation.ts"
import * as Calls from "./calls/calls.ts"
import * as Definition from "./definition.ts"
import * as EntityMonitor from "./entityMonitor.ts"
import * as History from "./events/history.ts"
import * as Listing from "./listing.ts"
import type { LayerOptions, Options, State } from "./models.ts"
import * as OverdueTimers from "./overdueTimers.ts"
import * as Residents from "./residents.ts"
import * as States from "./state/state.ts"
import * as Steps from "./steps.ts"
import * as StoreClient from "./storeClient.ts"
import * as Timers from "./timers/timers.ts"
import { makeWake } from "./timers/wakeReceiver.ts"
import * as Wakeups from "./timers/wakeups.ts"
import * as WatchedStore from "./watchedStore.ts"

type Request = Pick<Entity.Request<Rpc.AnyWithProps>, "headers"> & { readonly payload: unknown }
type StreamResult = Stream.Stream<unknown, PersistenceError> | Effect.Effect<Queue.Dequeue<unknown>, never, Scope.Scope>

/** The handlers of the application. The type of `toLayer` has checked them, and demands their services. */
export interface Handlers<T> {
  readonly onTimer?: Steps.OnTimer<T>
}
export type Build<S, T, E> = (state: State<S, T, E>) => Handlers<T> | Effect.Effect<Handlers<T>, never, Scope.Scope>

/**
 * The default of `maxIdleTime`. It is short, because Effect keeps about 30 kB for each called entity during this time.
 * Effect looks for idle entities at most every 5 s.
 */
const defaultIdleTime = "1 second"

/** Turns an exception of the handler into an effect that dies, so that it is reported like any other defect. */
const callHandler = <A extends object>(
  handlers: object,
  tag: string,
  request: Request
): Rpc.WrapperOr<A | Effect.Effect<never>> => {
  try {
    return (handlers as Record<string, (request: Request) => Rpc.WrapperOr<A>>)[tag]!(request)
  } catch (defect) {
    return Effect.die(defect)
  }
}

/** The parts that all types with the same store share in one process. */
class Shared extends Context.Service<Shared, {
  readonly store: StoreClient.StoreClient
  readonly wakeups: Wakeups.Wakeups
  readonly watched: WatchedStore.WatchedStore
  readonly overdue: OverdueTimers.OverdueTimers
}>()("@effect-gossip/cluster/internal/durable/host/Shared") {}

/**
 * One layer of `Shared` for each store. Effect builds a layer only once, and reuses the result even where the layer
 * gets other dependencies. With a single layer, all entity types would therefore share the store of the first type.
 */
const sharedLayers = new WeakMap<EntityStore["Service"], Layer.Layer<Shared, never, Sharding>>()

const sharedFor = (store: EntityStore["Service"]) => {
  const layer = sharedLayers.get(store) ?? Layer.effect(
    Shared,
    Effect.gen(function*() {
      const watched = yield* WatchedStore.make(store)
      const wakeups = yield* Wakeups.make(watched, yield* Sharding)
      const overdue = yield* OverdueTimers.make(watched, wakeups.failing)
      return { store: yield* StoreClient.make(watched), wakeups, watched, overdue }
    })
  )
  sharedLayers.set(store, layer)
  return layer
}

/** Loads an entity: claims its row in the store, which fences out the former owner, and builds its handlers. */
const load = Effect.fnUntraced(function*<S, T, E>(
  host: Activation.Host<S, T, E>,
  wakeups: Wakeups.Wakeups,
  build: Build<S, T, E>,
  key: string
) {
  const { shardId } = yield* Entity.CurrentAddress
  const holds = yield* HoldsLock
  const shard = { id: shardId.toString(), isHeld: () => holds(shardId) }
  const stored = storedShard(yield* CurrentRunner, shardId)
  const activation = yield* Activation.make(host, key, stored, () => timers?.schedule())
  // Give up if this runner has lost the shard's lock, so that the call is repeated. Another runner may have the shard
  // by now, and the claim above may have taken the row from it. That runner notices the loss only at its next write. If
  // this runner went on to write, that runner would meanwhile answer reads with an outdated state.
  if (!shard.isHeld()) return yield* askCallerToRepeat

  const editors: States.Editors<S> = new Map()
  const buildHandlers = Effect.suspend(() => {
    const built = build(States.make(activation, editors))
    return Effect.isEffect(built) ? built : Effect.succeed(built)
  })
  const handlers: Handlers<T> = yield* Effect.tapCause(
    buildHandlers,
    (cause) => Effect.sync(() => host.monitor.reportDefect(`the build of the handlers of ${key}`, cause))
  )
  const context = yield* Effect.context<Entity.CurrentAddress>()
  const timers: ReturnType<typeof Timers.make> | undefined = handlers.onTimer &&
    Timers.make(activation, editors, wakeups, Steps.timers(host.observer, key, handlers.onTimer), shard)
  return {
    activation,
    handlers,
    awaitShardLock: awaitLock(shard.isHeld),
    call: Calls.make(activation, editors),
    wake: timers === undefined ? Effect.void : Effect.setContext(timers.runDueTimers, context)
  }
})

const register = Effect.fnUntraced(function*<S, T, E>(
  entity: Entity.Entity<string, Rpc.AnyWithProps>,
  declared: Options<S, T, E>,
  build: Build<S, T, E>,
  options: LayerOptions | undefined
) {
  const rpcs = [...entity.protocol.requests.values()]
  const definition = yield* Definition.make(entity.type, rpcs, declared)
  yield* Listing.register(entity.type)
  const sharding = yield* Sharding
  const clock = yield* Clock
  const { overdue, store, wakeups, watched } = yield* Shared
  const node = yield* CurrentRunner
  const entityLimit = node
    ? yield* makeEntityLimit(node, entity.type, "it unloads idle entities early")
    : defaultEntityLimit
  const residents = Residents.make(entityLimit, (key) => monitor.traceLoad(key, load(host, wakeups, build, key)))
  const monitor: EntityMonitor.EntityMonitor = yield* EntityMonitor.make(entity.type, watched, overdue, residents.size)
  const observer = yield* ActionObserver
  const host: Activation.Host<S, T, E> = { definition, store, clock, monitor, observer, uncommitted: 0 }
  const codecs = new Map(
    rpcs.map((rpc) => [rpc, RpcSchema.isStreamSchema(rpc.successSchema) ? undefined : Calls.codecsOf(rpc)])
  )

  /** Loads an entity if necessary, and runs its due timers. This keeps the entity in memory only while they run. */
  const wake = (key: string, shardId: ShardId.ShardId, context: Context.Context<never>) => {
    const address = EntityAddress.make({ entityType: entity.type, entityId: EntityId.make(idOf(key)), shardId })
    // Limit the time of the load. While the timer is due, each poll of the store starts another wake-up, which waits
    // for the same load. A load that hangs would therefore use up the limit of concurrent wake-ups for its type.
    const limit = Effect.timeoutOrElse({
      duration: definition.timeout + definition.timerTimeout,
      orElse: () => Effect.die(new Error("the build of the handlers has taken longer than timerTimeout"))
    })
    return Effect.acquireUseRelease(
      Effect.sync(() => residents.hold(key, Context.add(context, Entity.CurrentAddress, address))),
      ({ get }) => Effect.scoped(Effect.flatMap(limit(get), (resident) => resident.wake)),
      ({ release }) => release
    )
  }

  const handlers = Effect.gen(function*() {
    const context = yield* Effect.context<Entity.CurrentAddress>()
    const address = yield* Entity.CurrentAddress
    const current = yield* CurrentActivation
    if (current !== undefined) current.isDurable = true
    let hold: ReturnType<typeof residents.hold> | undefined
    yield* Effect.addFinalizer(() => hold?.release ?? Effect.void)
    const get = Effect.suspend(() => {
      hold ??= residents.hold(keyOf(entity.type, address.entityId), context)
      return hold.get
    })

    // The lock can expire while the entity loads.
    const getWithLock = Effect.tap(get, ({ awaitShardLock }) => awaitShardLock)

    const serveStream = (tag: string) => (request: Request) =>
      Stream.unwrap(Effect.map(getWithLock, ({ activation, handlers }) => {
        const result: StreamResult = Rpc.unwrap(callHandler<StreamResult>(handlers, tag, request))
        const stream = Effect.isEffect(result) ? Stream.unwrap(Effect.map(result, Stream.fromQueue)) : result
        return Calls.runStream(activation, stream)
      }))

    const serveCall = (tag: string, codecs: Calls.Call["codecs"]) => (request: Request) => {
      if (fatalHeader in request.headers) return Calls.refuseFatal(keyOf(entity.type, address.entityId), tag)
      const arrivedAt = monotonicMillis(clock)
      return Effect.flatMap(get, ({ activation, awaitShardLock, call, handlers }) => {
        const result: Rpc.WrapperOr<Calls.Result> = callHandler<Calls.Result>(handlers, tag, request)
        const { fork, uninterruptible } = Rpc.wrap({})(result)
        const protect = (effect: Calls.Result) => uninterruptible ? Effect.uninterruptible(effect) : effect
        // End the handler when the claim is lost. The loss closes the scope in which the handlers were built. A handler
        // that waits for a resource of that scope could otherwise wait forever.
        const untilLoss = Effect.raceFirst(protect(Rpc.unwrap(result)), activation.awaitLoss)
        // Check the lock right before the handler starts, because it can expire while the call waits for the mutex. Wait
        // outside of the race, where the stop of the entity can also interrupt the wait of an uninterruptible call.
        const handler = Effect.andThen(awaitShardLock, untilLoss)
        const { headers, payload } = request
        const run = fork ? Calls.runForked(activation, handler) : call({ codecs, headers, payload, arrivedAt, handler })
        return protect(run)
      })
    }

    return {
      ...Object.fromEntries(
        [...codecs].map(([{ _tag }, each]) => [_tag, each ? serveCall(_tag, each) : serveStream(_tag)])
      ),
      [Protocol.Snapshot._tag]: () => Effect.map(get, ({ activation }) => History.snapshot(activation)),
      [Protocol.CheckCursor._tag]: ({ payload }: Entity.Request<typeof Protocol.CheckCursor>) =>
        Effect.map(get, ({ activation }) => History.canStartAfter(activation, payload.cursor)),
      [Protocol.Read._tag]: ({ payload }: Entity.Request<typeof Protocol.Read>) =>
        Effect.flatMap(get, ({ activation }) => History.read(activation, payload.after)),
      [Protocol.Watch._tag]: () => Stream.unwrap(Effect.map(get, ({ activation }) => History.watch(activation)))
    }
  })

  // The handlers can also fail with `PersistenceError`, which is not in the schemas of the RPCs. `remoteErrors.ts`
  // carries this error to the caller.
  const extended = Entity.fromRpcGroup(entity.type, entity.protocol.add(...Protocol.rpcs))
  yield* sharding.registerEntity(extended as unknown as Entity.Entity<string, never>, handlers, {
    ...options,
    maxIdleTime: options?.maxIdleTime ?? defaultIdleTime,
    concurrency: "unbounded",
    disableFatalDefects: true
  })

  if (declared.timer === undefined) return
  const context = yield* Effect.context<never>()
  yield* wakeups.register(
    entity.type,
    isTestClient(sharding)
      ? (key) => wake(key, ShardId.make("default", 1), context)
      : yield* makeWake(sharding, entity, wake)
  )
})

export const layer = <S, T, E>(...args: Parameters<typeof register<S, T, E>>) =>
  Layer.effectDiscard(register(...args)).pipe(
    Layer.provide(Layer.unwrap(Effect.map(EntityStore, sharedFor))),
    Layer.provide(DefaultStore.orProvided())
  )
