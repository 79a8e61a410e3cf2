/**
 * Effect's `Reactivity` for a cluster: an invalidation at one node reruns queries, atoms and `SqlClient.reactive` at
 * all nodes. Other nodes get the invalidation a few milliseconds later. A node that may have missed invalidations
 * reruns all its queries. That happens after a partition, a long pause, or the crash of another node. A key is sent to
 * other nodes only if it is a string, a number, a boolean or plain JSON data.
 *
 * **Gotchas**
 *
 * Do not provide `Reactivity.layer` closer to your code than this layer: the invalidations would then stay local. Give
 * this layer to an atom runtime with `runtime(...)`, because `addGlobalLayer` has no effect.
 *
 * Start this layer, or {@link layerTracking}, before SQL clients and atoms. A client or an atom that starts earlier
 * still gets each invalidation that arrives. But if the node has missed invalidations, it cannot rerun all queries of
 * that client or atom. It reruns only those for the last 1024 keys that it has received.
 *
 * An invalidation can reach a node before the write to replicated data that caused it, so a query could read the old
 * value. To follow a `ReplicatedMap`, use its `changes`.
 *
 * @stability unstable
 * @since 0.1.0
 */

import { ownServices } from "@effect-gossip/core/AddOn"
import type { Broadcast, BroadcastError, TopicTaken } from "@effect-gossip/core/Broadcast"
import type { LocalNode } from "@effect-gossip/core/LocalNode"
import type { Membership } from "@effect-gossip/core/Membership"
import type * as Presence from "@effect-gossip/core/Presence"
import type { PresenceLists } from "@effect-gossip/core/Presence"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Hash from "effect/Hash"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Reactivity from "effect/reactivity/Reactivity"
import * as Schema from "effect/Schema"
import * as Invalidations from "./internal/invalidations.ts"

type Keys = Parameters<Reactivity.Reactivity["invalidate"]>[0]

/**
 * An invalidation of this key reruns all tracked queries. Effect has no operation that reruns all queries, so `track`
 * adds this key to each query.
 */
const everyQuery = "@effect-gossip/services/everyQuery"

const withEveryQueryKey = (keys: Keys): Keys =>
  Array.isArray(keys) ? [...keys, everyQuery] : { ...keys, [everyQuery]: [] }

/**
 * Patches an instance of `Reactivity` until the scope closes, so that each new query also has the key `everyQuery`.
 */
const track = (reactivity: Reactivity.Reactivity) => {
  const { query, registerUnsafe, stream } = reactivity
  const tracking: Partial<Reactivity.Reactivity> = {
    query: (keys, effect) => query(withEveryQueryKey(keys), effect),
    registerUnsafe: (keys, handler) => registerUnsafe(withEveryQueryKey(keys), handler),
    stream: (keys, effect) => stream(withEveryQueryKey(keys), effect)
  }
  return Effect.acquireRelease(
    Effect.sync(() => Object.assign(reactivity, tracking)),
    () => Effect.sync(() => Object.assign(reactivity, { query, registerUnsafe, stream }))
  )
}

/**
 * Provides `Reactivity.layer`, and patches its instance in place. A wrapper would not work, because SQL clients and
 * atoms always use the instance of `Reactivity.layer` in their graph of layers.
 */
const layerTrackedReactivity = Layer.provideMerge(
  Layer.effectDiscard(Reactivity.Reactivity.use(track)),
  Reactivity.layer
)

/**
 * Maximum number of received keys that a node remembers. After missed invalidations, it invalidates these keys again.
 * This reruns queries that began before this layer. They lack the key `everyQuery`, because `track` was not yet active.
 */
const maxRecentKeys = 1024

/** Adds an encoded key as the newest one, and forgets the oldest one if the set is full. */
const rememberKey = (recent: Set<string>, text: string): void => {
  recent.delete(text)
  recent.add(text)
  if (recent.size <= maxRecentKeys) return
  const [oldest] = recent
  recent.delete(oldest!)
}

const Ids = Schema.Array(Schema.Unknown)
const KeysText = Schema.fromJsonString(Schema.Union([Ids, Schema.Record(Schema.String, Ids)]))
const decode = Schema.decodeOption(KeysText)

/** Encodes keys. Returns `None` if another process would hash them differently, as happens with class instances. */
const encode = (keys: Keys) =>
  Option.filter(
    Schema.encodeOption(KeysText)(keys),
    (text) =>
      text.length <= Invalidations.maxKeyLength &&
      Option.exists(decode(text), (copy) => Hash.hash(copy) === Hash.hash(keys))
  )

/** Converts a number to a string. Effect compares numbers as strings anyway, and JSON cannot represent all of them. */
const normalize = (key: unknown) => typeof key === "bigint" || typeof key === "number" ? String(key) : key

/**
 * Splits a group of keys into individual keys. For example, `{ users: [1, 2] }` gives the three keys `["users"]`,
 * `{ users: ["1"] }` and `{ users: ["2"] }`.
 */
const split = (keys: Keys): ReadonlyArray<Keys> =>
  Schema.is(Ids)(keys)
    ? keys.map((key) => [normalize(key)])
    : Object.entries(keys).flatMap(([table, ids]) => [[table], ...ids.map((id) => ({ [table]: [normalize(id)] }))])

/** The keys to send when `withBatch` ends. Outside of `withBatch`, the value is undefined. */
const Batch = Context.Reference<Array<Keys> | undefined>("@effect-gossip/services/GossipReactivity/Batch", {
  defaultValue: () => undefined
})

const make = Effect.gen(function*() {
  const local = yield* Reactivity.Reactivity
  const recent = new Set<string>()
  const rerun = (texts: ReadonlyArray<string>) =>
    local.withBatch(Effect.forEach(texts.flatMap((text) => Option.toArray(decode(text))), local.invalidate))
  const send = yield* Invalidations.make("Reactivity", {
    // If a rerun fails, only log the failure. `Invalidations` retries a failed `onMissed`, and the handler of the same
    // query would throw on each retry.
    onMissed: () => Effect.ignoreCause(rerun([JSON.stringify([everyQuery]), ...recent]), { log: "Warn" }),
    onKeys: (texts) => {
      for (const text of texts) rememberKey(recent, text)
      return rerun(texts)
    }
  })
  const asOwner = yield* ownServices()
  const fork = Effect.runForkWith(yield* asOwner(Effect.context<never>()))
  const warnOfKey = yield* Effect.cachedWithTTL(
    Effect.logWarning(
      "could not send an invalidation to the other nodes: " +
        "use strings, numbers or JSON of at most 4096 characters as keys"
    ),
    "1 minute"
  )

  const publish = (keys: Keys): void => {
    for (const text of split(keys).map(encode)) {
      if (Option.isSome(text)) send(text.value)
      else fork(warnOfKey)
    }
  }

  const invalidate = Effect.fnUntraced(function*(keys: Keys) {
    const batch = yield* Batch
    if (batch === undefined) publish(keys)
    else batch.push(keys)
    yield* local.invalidate(keys)
  })

  return Reactivity.Reactivity.of({
    ...local,
    invalidate,
    invalidateUnsafe: (keys) => {
      publish(keys)
      local.invalidateUnsafe(keys)
    },
    mutation: (keys, effect) => Effect.tap(effect, invalidate(keys)),
    withBatch: (effect) =>
      Effect.acquireUseRelease(
        Effect.sync((): Array<Keys> => []),
        (batch) => local.withBatch(Effect.provideService(effect, Batch, batch)),
        (batch) => Effect.sync(() => batch.forEach(publish))
      )
  })
})

/**
 * Use this layer in place of `Reactivity.layer`. SQL clients in the same graph of layers get the invalidations too.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer: Layer.Layer<
  Reactivity.Reactivity,
  Presence.OpenError | Presence.SetError | BroadcastError<TopicTaken>,
  LocalNode | PresenceLists | Membership | Broadcast
> = Layer.provide(
  Layer.effect(Reactivity.Reactivity, make),
  layerTrackedReactivity
)

/**
 * Provide this layer to a SQL client that can start before {@link layer}, so that the node can rerun all queries of that
 * client after missed invalidations. It needs no running node.
 *
 * @category layers
 * @since 0.1.0
 */
export const layerTracking: Layer.Layer<never> = Layer.provide(Layer.empty, layerTrackedReactivity)
