/**
 * A list of the live entities of one type, with a typed value for each.
 *
 * **Example** (Rooms that are open, with their number of players)
 *
 * ```ts import.meta.vitest check
 * import { EntityRegistry } from "@effect-gossip/cluster"
 * import { Effect, Schema } from "effect"
 * import { Entity } from "effect/cluster"
 * import { Rpc } from "effect/rpc"
 *
 * const Room = Entity.make("Room", [Rpc.make("Join", { success: Schema.Int })])
 *
 * class Rooms extends EntityRegistry.Service<Rooms>()("app/Rooms", {
 *   value: Schema.Struct({ players: Schema.Int })
 * }) {}
 *
 * const RoomLive = Room.toLayer(Effect.gen(function*() {
 *   let players = 0
 *   const entry = yield* (yield* Rooms).register({ players })
 *   return {
 *     Join: () => Effect.as(entry.set({ players: ++players }), players)
 *   }
 * }))
 *
 * // everywhere in the cluster
 * const open = Rooms.use((rooms) => rooms.entries)
 * ```
 *
 * **Details**
 *
 * An entity is listed everywhere within milliseconds of its registration, and stays listed until it stops. The entities
 * of a crashed runner disappear when the runner is declared dead.
 *
 * **Gotchas**
 *
 * While an entity moves, it can be listed for a moment on both runners, or on neither. Do not use the registry as a
 * lock.
 *
 * @stability unstable
 * @since 0.1.0
 */

import { OptionSchema } from "@effect-gossip/core/AddOn"
import type { GossipError, PermanentFailure } from "@effect-gossip/core/Gossip"
import type { LocalNode } from "@effect-gossip/core/LocalNode"
import type { PresenceLists } from "@effect-gossip/core/Presence"
import * as Presence from "@effect-gossip/core/Presence"
import type { SyncError } from "@effect-gossip/core/Replication"
import * as Entity from "effect/cluster/Entity"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"

// -----------------------------------------------------------------------------
// models
// -----------------------------------------------------------------------------

/**
 * An entity that is running.
 *
 * @category models
 * @since 0.1.0
 */
export interface Entry<V> {
  readonly id: string
  /** Name of the member that hosts the entity. */
  readonly runner: string
  readonly value: V
}

/**
 * A change to the list of entities.
 *
 * @category models
 * @since 0.1.0
 */
export type Change<V> =
  /** The entity has started, or has moved to this runner. */
  | { readonly _tag: "Started" } & Entry<V>
  | { readonly _tag: "Updated" } & Entry<V>
  /** The entity has stopped at this runner. */
  | { readonly _tag: "Stopped"; readonly id: string; readonly runner: string }

/**
 * The registry for one entity type.
 *
 * @category models
 * @since 0.1.0
 */
export interface EntityRegistry<V> {
  /** Adds the current entity to the registry until the entity stops. Call this function in the entity's layer. */
  readonly register: (value: V) => Effect.Effect<
    { readonly set: (value: V) => Effect.Effect<void> },
    never,
    Entity.CurrentAddress | Scope.Scope
  >

  /** All entities, in no particular order. Waits and fails as `entries` of `Presence` does. */
  readonly entries: Effect.Effect<ReadonlyArray<Entry<V>>, SyncError>

  /** Starts with `Started` for each entity, and continues with each change. */
  readonly changes: Stream.Stream<Change<V>, GossipError<PermanentFailure>>

  /** Waits until this node has fetched the entries of the members. Fails as `awaitSynced` of `Presence` does. */
  readonly awaitSynced: Presence.Presence<string, V>["awaitSynced"]
}

/**
 * The definition of a registry. It has the limits of `Presence`, and the key is the id of the entity.
 *
 * @category options
 * @since 0.1.0
 */
export type Options<V extends Schema.Codec<unknown, unknown>> = Omit<
  Presence.Options<Schema.String, V>,
  "key" | "group"
>

/**
 * The service class of a registry.
 *
 * @category models
 * @since 0.1.0
 */
export interface Definition<Self, Id extends string, V extends Schema.Codec<unknown, unknown>>
  extends Context.ServiceClass<Self, Id, EntityRegistry<V["Type"]>>
{
  readonly valueSchema: V

  /**
   * Connects this node to the registry. All processes that register or list entities need this layer. Fails with the
   * errors of `Presence`.
   */
  readonly layer: Layer.Layer<
    Self,
    Presence.OpenError,
    LocalNode | PresenceLists
  >
}

// -----------------------------------------------------------------------------
// constructors
// -----------------------------------------------------------------------------

/**
 * Defines a registry. All processes must define it with the same name.
 *
 * @category constructors
 * @since 0.1.0
 */
export const Service =
  <Self = never>() =>
  <const Id extends string, V extends Schema.Codec<unknown, unknown>>(
    id: Id,
    options: Options<V>
  ): [Self] extends [never] ? "Missing `Self` generic - use `class Self extends EntityRegistry.Service<Self>()(...)`"
    : Definition<Self, Id, V> =>
  {
    const Tag = Context.Service<Self, EntityRegistry<V["Type"]>>()(id)
    class Entries extends Presence.Service<Entries>()(id, { ...options, key: Schema.String }) {}
    return Object.assign(Tag, {
      valueSchema: options.value,
      layer: Layer.effect(Tag, make<Entries, V["Type"]>(Entries)).pipe(
        Layer.provide(Entries.layer),
        Layer.provide(Layer.effectDiscard(OptionSchema.checkNames(options, Object.keys(optionNames))))
      )
    }) satisfies Definition<Self, Id, V> as never
  }

/** `Presence` would also accept `key` and `group`, which have no effect in a registry. */
const optionNames: Record<keyof Options<Schema.String>, true> = {
  value: true,
  maxKeySize: true,
  maxValueSize: true,
  maxEntries: true,
  maxBytes: true,
  waitForSync: true
}

const make = <I, V>(Entries: Context.Key<I, Presence.Presence<string, V>>) =>
  Effect.gen(function*() {
    const presence = yield* Entries
    const toEntry = ({ key, owner, value }: Presence.Entry<string, V>): Entry<V> => ({
      id: key,
      runner: owner,
      value
    })

    return {
      register: (value) =>
        Effect.gen(function*() {
          const { entityId } = yield* Entity.CurrentAddress
          const scope = yield* Effect.scope
          let current: Scope.Closeable | undefined
          // Track each value in its own child scope, and close the previous scope only after the new value is tracked.
          // So an entity stays listed with its last valid value, and is never listed after it has stopped.
          const set = Effect.fnUntraced(function*(value: V) {
            const next = yield* Scope.fork(scope)
            yield* Effect.onError(
              Scope.provide(presence.track(entityId, value), next),
              () => Scope.close(next, Exit.void)
            )
            const previous = current
            current = next
            if (previous !== undefined) yield* Scope.close(previous, Exit.void)
          }, Effect.catch(({ message }) => Effect.logWarning(`could not list an entity: ${message}`)))
          yield* set(value)
          return { set }
        }),
      awaitSynced: presence.awaitSynced,
      entries: Effect.map(presence.entries, (entries) => entries.map(toEntry)),
      changes: Stream.map(presence.changes, (change): Change<V> => {
        if (change._tag === "Left") return { _tag: "Stopped", id: change.key, runner: change.owner }
        return { _tag: change._tag === "Joined" ? "Started" : "Updated", ...toEntry(change) }
      })
    } satisfies EntityRegistry<V>
  })
