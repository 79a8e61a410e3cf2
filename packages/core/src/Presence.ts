/**
 * Shares entries that exist only while the process that published them is running, such as the players of a game
 * server, or the documents that a process has open. Each node publishes entries of its own, and all nodes see the
 * entries of all live members.
 *
 * **Example** (Players that are online)
 *
 * ```ts import.meta.vitest check
 * import { Gossip, Presence, Swim } from "@effect-gossip/core"
 * import { UdpTransport } from "@effect-gossip/transport-udp"
 * import { Effect, Layer, Schema, Stream } from "effect"
 *
 * class Players extends Presence.Service<Players>()("app/Players", {
 *   key: Schema.String,
 *   value: Schema.Struct({ room: Schema.String })
 * }) {}
 *
 * const program = Effect.gen(function*() {
 *   const players = yield* Players
 *   yield* players.set("alice", { room: "lobby" })
 *   const [alice] = yield* players.get("alice") // { owner: "a", key: "alice", value: { room: "lobby" } }
 *   yield* players.changes.pipe(Stream.runForEach((change) => Effect.log(change)))
 * })
 *
 * const Node = Players.layer.pipe(
 *   Layer.provideMerge(Gossip.layer({ name: "a", seeds: ["10.0.0.1:7946"] })),
 *   Layer.provide(Swim.layer()),
 *   Layer.provide(UdpTransport.layer({ host: "0.0.0.0", port: 7946 }))
 * )
 * ```
 *
 * **Consistency**
 *
 * An entry is visible at a node while the node considers the owner live. A suspected owner keeps its entries. The
 * entries of a crashed owner disappear when it is declared dead. The entries of an owner that leaves disappear
 * immediately. During a partition, each side sees only the entries of its own members. Several nodes can publish the
 * same key, so presence is not a lock.
 *
 * @since 0.1.0
 */
import * as Arr from "effect/Array"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Formatter from "effect/Formatter"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import * as Stream from "effect/Stream"
import { EntryTooLarge, fail, type GossipError, InvalidKey, InvalidValue, UnreadableEntry } from "./GossipError.ts"
import { binary } from "./internal/base/binary.ts"
import { fromText, toText } from "./internal/base/bytes.ts"
import { KeyLocks } from "./internal/base/keyLocks.ts"
import { decode, integer } from "./internal/base/optionSchema.ts"
import { Subscriptions } from "./internal/base/subscription.ts"
import { defaultLimits, type Write } from "./internal/replication/model.ts"
import {
  ChangedEntries,
  isSame,
  keyOverhead,
  type OwnedEntry,
  packKey,
  packProcess,
  packValue,
  PresenceIndex,
  unpackProcess,
  valueOverhead
} from "./internal/services/presenceIndex.ts"
import { Replica } from "./internal/services/replica.ts"
import { isLive, type Member, Membership } from "./Membership.ts"
import * as Metadata from "./Metadata.ts"
import { memory } from "./ReplicaStore.ts"
import { Strategy } from "./Strategy.ts"

// -----------------------------------------------------------------------------
// model
// -----------------------------------------------------------------------------

/**
 * An entry that a live member has published.
 *
 * @category models
 * @since 0.1.0
 */
export interface Entry<K, V> {
  /** Name of the member that has published the entry. */
  readonly owner: string
  readonly key: K
  readonly value: V
}

/**
 * An event emitted by `changes`.
 *
 * @category models
 * @since 0.1.0
 */
export type Change<K, V> =
  /** The entry is new for this subscriber. */
  | { readonly _tag: "Joined" } & Entry<K, V>
  /** The entry has a new value. */
  | { readonly _tag: "Updated" } & Entry<K, V>
  /** The owner has deleted the entry, has left, or is dead. */
  | { readonly _tag: "Left"; readonly owner: string; readonly key: K }

/**
 * A presence service. Reads use this node's local copy, and send no messages.
 *
 * The schemas of this node may reject entries written by another version of the application. `entries`, `of` and
 * `changes` leave out such entries, and `get` fails. The node logs and counts rejected entries.
 *
 * @category models
 * @since 0.1.0
 */
export interface Presence<K, V> {
  /**
   * Publishes an entry until the scope closes. Calls with the same key are counted: the entry stays until the last of
   * their scopes has closed. Fails with the same errors as `set`.
   */
  readonly track: (key: K, value: V) => Effect.Effect<void, GossipError, Scope.Scope>

  /**
   * Publishes an entry owned by this node, or replaces its value. Completes when this node can read the entry. Fails
   * with `InvalidKey`, `InvalidValue`, `EntryTooLarge` or `ReplicaFull`, or if the node has ended.
   */
  readonly set: (key: K, value: V) => Effect.Effect<void, GossipError>

  /**
   * Publishes several entries in one write. Only new and changed entries are sent. Other entries of this node stay as
   * they are. Fails with the same errors as `set`.
   */
  readonly setAll: (entries: Iterable<readonly [key: K, value: V]>) => Effect.Effect<void, GossipError>

  /** Deletes an entry that this node has published. Does nothing if this node has no entry with this key. */
  readonly delete: (key: K) => Effect.Effect<void, GossipError>

  /** Deletes several of this node's entries in one write. */
  readonly deleteAll: (keys: Iterable<K>) => Effect.Effect<void, GossipError>

  /** The entries of all live members, in no particular order. */
  readonly entries: Effect.Effect<ReadonlyArray<Entry<K, V>>>

  /** Returns the entries of one member. */
  readonly of: (memberId: string) => Effect.Effect<ReadonlyArray<Entry<K, V>>>

  /**
   * Returns the entries with this key, one for each member that has published it. Fails with `InvalidKey`, and with
   * `UnreadableEntry` if one of the entries cannot be read.
   */
  readonly get: (key: K) => Effect.Effect<ReadonlyArray<Entry<K, V>>, GossipError>

  /**
   * Starts with `Joined` for each current entry, and continues with each change. A slow subscriber gets only the last
   * state of each entry. The stream ends when the node stops, and fails when the node gives up.
   */
  readonly changes: Stream.Stream<Change<K, V>, GossipError>
}

/**
 * A schema whose encoding and decoding require no services.
 *
 * @category models
 * @since 0.1.0
 */
// oxlint-disable-next-line typescript/no-explicit-any -- `unknown` would exclude schemas of narrower types
export type Codec = Schema.Codec<any, any, never, never>

const kibibyte = 1024

/**
 * Limits of a presence service. All nodes should have the same limits.
 *
 * @category models
 * @since 0.1.0
 */
export const Settings = Schema.Struct({
  /** Maximum size of an encoded key, 1 B to 64 KiB. Default: 1 KiB. */
  maxKeySize: integer(defaultLimits.maxKeySize, { minimum: 1, maximum: 64 * kibibyte }),
  /** Maximum size of an encoded value, 1 B to 256 KiB. Default: 16 KiB. */
  maxValueSize: integer(16 * kibibyte, { minimum: 1, maximum: 256 * kibibyte }),
  /**
   * Maximum number of entries across all nodes, 1 to 16,777,216. Entries of dead members still count towards the limit
   * for a few minutes. Default: 1,000,000.
   */
  maxEntries: integer(defaultLimits.maxKeys, { minimum: 1, maximum: 2 ** 24 }),
  /** Maximum total size of all entries, 1 KiB to 64 GiB. Default: 256 MiB. */
  maxBytes: integer(defaultLimits.maxBytes, { minimum: kibibyte, maximum: 64 * kibibyte * kibibyte * kibibyte })
})

/**
 * The definition of a presence service.
 *
 * @category options
 * @since 0.1.0
 */
export type Options<K extends Codec, V extends Codec> = typeof Settings.Encoded & {
  /**
   * Schema of the keys. Equal keys must have equal encodings. Strings, numbers and literals can be used as keys, and so
   * can tuples and structs of them.
   */
  readonly key: K
  /** Schema of the values. You can add optional fields while nodes with the old schema still run. */
  readonly value: V
}

/**
 * The service class of a presence service.
 *
 * @category models
 * @since 0.1.0
 */
export interface Definition<Self, K extends Codec, V extends Codec>
  extends Context.ServiceClass<Self, string, Presence<K["Type"], V["Type"]>>
{
  readonly keySchema: K
  readonly valueSchema: V

  /**
   * Connects this node to the presence service. When the layer closes, the entries of this node disappear.
   *
   * Fails with `CollectionTaken` if the node already has a map, CRDT or presence service with this name. Also fails
   * with `InvalidOption`, `CollectionRefused` and `MetadataTooLarge`.
   */
  readonly layer: Layer.Layer<Self, GossipError, Replica | Membership>
}

// -----------------------------------------------------------------------------
// definition
// -----------------------------------------------------------------------------

/**
 * Defines a presence service. All nodes must use the same service name: 1 to 120 bytes without white space. Each node
 * also publishes this name in a section of its metadata, so keep it short.
 *
 * Keys and values are encoded with `SchemaBinary` in its evolvable mode.
 *
 * @category constructors
 * @since 0.1.0
 */
export const Service =
  <Self>() =>
  <const Id extends string, K extends Codec, V extends Codec>(
    id: Id,
    options: Options<K, V>
  ): Definition<Self, K, V> => {
    const Tag = Context.Service<Self, Presence<K["Type"], V["Type"]>>()(id)
    return Object.assign(Tag, {
      keySchema: options.key,
      valueSchema: options.value,
      layer: Layer.effect(Tag, make(id, options))
    }) as unknown as Definition<Self, K, V>
  }

// -----------------------------------------------------------------------------
// internals
// -----------------------------------------------------------------------------

/** Number of entries to decode before yielding to other fibers. Such a batch takes a few milliseconds. */
const yieldAfter = 256

/**
 * Minimum time between two repairs of this node's entries. If two nodes have the same name by mistake, each overwrites
 * the entries of the other, but at most once per interval.
 */
const repairInterval = "1 second"

/** Interval between scans for entries whose owner is no longer a live member. */
const cleanInterval = "1 minute"

/** An owner's entries are deleted once the owner has been absent in this many consecutive scans. */
const searchesBeforeCleaning = 5

/** Maximum number of entries that one write deletes when it cleans up after absent owners. */
const maxDeletes = 1024

const make = Effect.fnUntraced(function*<K, V>(
  id: string,
  options: Options<Schema.Codec<K, unknown, never, never>, Schema.Codec<V, unknown, never, never>>
) {
  const replica = yield* Replica
  const membership = yield* Membership
  const settings = yield* decode(Settings, options)
  const keys = binary(options.key)
  const values = binary(options.value)
  const locks = new KeyLocks()
  const self = (yield* membership.self).id

  const subscriptions = new Subscriptions<string, GossipError>()
  yield* subscriptions.endWith(replica.failure)
  const index = new PresenceIndex((entry) => subscriptions.publish(entry), replica.keyOf)

  /** The entries that this node publishes. Repairs keep the replicated collection in line with this map. */
  const own = new Map<string, Uint8Array>()
  /** Entries of this node that another node has changed, or that this node may have lost. */
  const doubtful = new Set<string>()
  const needsRepair = yield* Latch.make(false)
  const ownPrefix = toText(packKey(self, new Uint8Array(0)))

  const collection = yield* replica.open(id, {
    kind: { _tag: "lww", accepts: (key, writer, isDelete) => index.accepts(key, writer, isDelete, self) },
    limits: {
      maxKeySize: settings.maxKeySize + keyOverhead,
      maxValueSize: settings.maxValueSize + valueOverhead,
      maxKeys: settings.maxEntries,
      maxBytes: settings.maxBytes
    },
    store: memory,
    strategy: yield* Strategy,
    onChanges: (changes) => {
      for (const change of changes) {
        index.apply(change)
        if (!change.isLocal && toText(change.key).startsWith(ownPrefix)) doubtful.add(toText(change.key))
      }
      if (doubtful.size > 0) needsRepair.openUnsafe()
    },
    onRestart: () => {
      index.replace(collection.entries())
      for (const entry of own.keys()) doubtful.add(entry)
      needsRepair.openUnsafe()
    }
  })

  // ---------------------------------------------------------------------------
  // owners
  // ---------------------------------------------------------------------------

  const process = collection.incarnation()
  yield* Effect.acquireRelease(
    membership.setMetadata(id, packProcess(process)),
    () => Effect.ignore(Effect.timeoutOption(membership.setMetadata(id, undefined), "1 second"))
  )

  const follow = (member: Member) => {
    const section = isLive(member) ? Metadata.sections(member) : undefined
    const published = section?._tag === "Some" ? section.value.get(id) : undefined
    index.setProcess(member.id, published === undefined ? undefined : unpackProcess(published))
  }
  for (const member of yield* membership.members) follow(member)
  yield* membership.changes.pipe(
    Stream.runForEach((event) =>
      Effect.sync(() => {
        if (event._tag !== "Conflict") follow(event.member)
      })
    ),
    Effect.ignore,
    Effect.forkScoped
  )

  // ---------------------------------------------------------------------------
  // reading
  // ---------------------------------------------------------------------------

  /** Each entry is decoded only once. */
  const decoded = new WeakMap<OwnedEntry, Result.Result<Entry<K, V>, string>>()
  const read = (owned: OwnedEntry): Result.Result<Entry<K, V>, string> => {
    const known = decoded.get(owned)
    if (known !== undefined) return known
    const { owner } = owned
    const entry = Result.andThen(
      keys.decode(owned.key),
      (key) => Result.map(values.decode(owned.value), (value): Entry<K, V> => ({ owner, key, value }))
    )
    decoded.set(owned, entry)
    if (Result.isFailure(entry)) {
      replica.drop("InvalidEntry")
      replica.warn(`UnreadableEntry ${id}`, `an entry of ${owner} in ${id} cannot be read: ${entry.failure}`)
    }
    return entry
  }

  const readAll = Effect.fnUntraced(function*(entries: Iterable<OwnedEntry>) {
    const all: Array<Entry<K, V>> = []
    let count = 0
    for (const owned of entries) {
      if (++count % yieldAfter === 0) yield* Effect.yieldNow
      const entry = read(owned)
      if (Result.isSuccess(entry)) all.push(entry.success)
    }
    return all
  })

  const changes = Stream.suspend(() => {
    /** The entries that have already been reported to the subscriber. */
    const reported = new Map<string, OwnedEntry>()
    const toChange = (id: string): ReadonlyArray<Change<K, V>> => {
      const before = reported.get(id)
      const owned = index.find(id)
      if (owned === before) return []
      const entry = owned === undefined ? undefined : Result.getOrUndefined(read(owned))
      if (entry !== undefined) {
        reported.set(id, owned!)
        return [{ _tag: before === undefined ? "Joined" : "Updated", ...entry }]
      }
      reported.delete(id)
      const key = before === undefined ? undefined : Result.getOrUndefined(keys.decode(before.key))
      return key === undefined ? [] : [{ _tag: "Left", owner: before!.owner, key }]
    }
    return subscriptions.stream(
      () => new ChangedEntries(index, reported),
      (ids) => Effect.sync(() => ids.flatMap(toChange))
    )
  })

  // ---------------------------------------------------------------------------
  // writing
  // ---------------------------------------------------------------------------

  const check = (what: "key" | "value", bytes: Uint8Array) => {
    const limit = what === "key" ? settings.maxKeySize : settings.maxValueSize
    return bytes.length <= limit
      ? Effect.succeed(bytes)
      : fail(new EntryTooLarge({ collection: id, what, size: bytes.length, limit }))
  }
  const encodeKey = (key: K) =>
    Effect.suspend(() =>
      Result.match(keys.encode(key), {
        onFailure: (problem) => fail(new InvalidKey({ map: id, problem })),
        onSuccess: (bytes) => check("key", bytes)
      })
    )
  const encodeValue = (value: V) =>
    Effect.suspend(() =>
      Result.match(values.encode(value), {
        onFailure: (problem) => fail(new InvalidValue({ map: id, problem })),
        onSuccess: (bytes) => check("value", bytes)
      })
    )

  const record = (entry: string, value: Uint8Array | undefined) =>
    value === undefined ? own.delete(entry) : own.set(entry, value)

  /** Writes the entries of this node that differ from `wanted`. */
  const write = (wanted: ReadonlyMap<string, Uint8Array | undefined>): Effect.Effect<void, GossipError> =>
    locks.holdAll(wanted.keys())(Effect.suspend(() => {
      const changed = [...wanted].filter(([entry, value]) => !isSame(own.get(entry), value))
      if (changed.length === 0) return Effect.void
      const before = changed.map(([entry]) => [entry, own.get(entry)] as const)
      // record the entries first, because a repair may run before the write has completed
      for (const [entry, value] of changed) record(entry, value)
      return collection.write(changed.map(([entry, value]): Write => ({ key: fromText(entry), value }))).pipe(
        Effect.tapError(() => Effect.sync(() => before.forEach(([entry, value]) => record(entry, value)))),
        Effect.asVoid
      )
    }))

  const setAll = Effect.fnUntraced(function*(entries: Iterable<readonly [K, V]>) {
    const wanted = new Map<string, Uint8Array>()
    for (const [key, value] of entries) {
      const bytes = packValue(process, yield* encodeValue(value))
      wanted.set(toText(packKey(self, yield* encodeKey(key))), bytes)
    }
    yield* write(wanted)
  })

  const deleteAll = Effect.fnUntraced(function*(keys: Iterable<K>) {
    const wanted = new Map<string, undefined>()
    for (const key of keys) wanted.set(toText(packKey(self, yield* encodeKey(key))), undefined)
    yield* write(wanted)
  })

  // ---------------------------------------------------------------------------
  // repairs
  // ---------------------------------------------------------------------------

  /**
   * Restores this node's entries if other nodes deleted them during a partition. Also deletes entries that this node
   * published before its process restarted.
   */
  const repair = Effect.gen(function*() {
    yield* needsRepair.await
    needsRepair.closeUnsafe()
    const entries = [...doubtful]
    doubtful.clear()
    const writeWrong = Effect.suspend(() => {
      const writes: Array<Write> = []
      for (const entry of entries) {
        const key = fromText(entry)
        const value = own.get(entry)
        const stored = collection.read(key)
        const isRight = stored === undefined
          ? value === undefined
          : stored.version?.timestamp.node === self && isSame(stored.value, value)
        if (!isRight) writes.push({ key, value })
      }
      return writes.length === 0 ? Effect.void : Effect.asVoid(collection.write(writes))
    })
    yield* Effect.catch(locks.holdAll(entries)(writeWrong), () =>
      Effect.sync(() => {
        for (const entry of entries) doubtful.add(entry)
        needsRepair.openUnsafe()
      }))
    yield* Effect.sleep(repairInterval)
  })

  /** Maps the name of each absent owner to the number of consecutive scans in which it was absent. */
  let absences = new Map<string, number>()
  /** Deletes the entries of owners that have been absent for a few minutes. Only one live node does this. */
  const clean = Effect.gen(function*() {
    yield* Effect.sleep(cleanInterval)
    absences = new Map(index.absentOwners().map((owner) => [owner, (absences.get(owner) ?? 0) + 1]))
    if (index.owners().sort()[0] !== self) return
    for (const [owner, searches] of absences) {
      if (searches < searchesBeforeCleaning) continue
      for (const keys of Arr.chunksOf(index.storedKeys(owner), maxDeletes)) {
        yield* Effect.ignore(collection.write(keys.map((key): Write => ({ key, value: undefined }))))
      }
    }
  })
  yield* Effect.forkScoped(Effect.ignore(Effect.raceFirst(Effect.forever(repair), replica.failure)))
  yield* Effect.forkScoped(Effect.ignore(Effect.raceFirst(Effect.forever(clean), replica.failure)))

  const counts = new Map<string, number>()
  const track = Effect.fnUntraced(function*(key: K, value: V) {
    const entry = toText(yield* encodeKey(key))
    const count = (change: number) => counts.set(entry, (counts.get(entry) ?? 0) + change).get(entry)!
    yield* Effect.acquireRelease(Effect.sync(() => count(1)), () => {
      if (count(-1) > 0) return Effect.void
      counts.delete(entry)
      return Effect.ignore(deleteAll([key]))
    })
    yield* setAll([[key, value]])
  })

  const attributes = { presence: id }
  return {
    track,
    // single writes are not traced, because a tracing span would take a quarter of the write's time
    set: (key, value) => setAll([[key, value]]),
    setAll: (entries) => Effect.withSpan(setAll(entries), "Presence.setAll", { attributes }),
    delete: (key) => deleteAll([key]),
    deleteAll: (keys) => Effect.withSpan(deleteAll(keys), "Presence.deleteAll", { attributes }),
    entries: Effect.suspend(() => readAll(index.owners().flatMap((owner) => index.of(owner)))),
    of: (owner) => Effect.suspend(() => readAll(index.of(owner))),
    get: Effect.fnUntraced(function*(key: K) {
      const bytes = yield* encodeKey(key)
      const found: Array<Entry<K, V>> = []
      for (const owner of index.owners()) {
        const owned = index.find(toText(packKey(owner, bytes)))
        if (owned === undefined) continue
        const entry = read(owned)
        if (Result.isFailure(entry)) {
          return yield* fail(new UnreadableEntry({ map: id, key: Formatter.format(key), problem: entry.failure }))
        }
        found.push(entry.success)
      }
      return found
    }),
    changes
  } satisfies Presence<K, V>
})
