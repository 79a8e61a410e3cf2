/** The types that `ReplicatedMap.ts` exports and documents, and that its reader and writer need too. */
import type * as Duration from "effect/Duration"
import type * as Effect from "effect/Effect"
import type * as Option from "effect/Option"
import type { GossipError, InvalidOption } from "../../../internal/errors/gossipError.ts"
import type {
  InvalidKey,
  InvalidValue,
  ReplicationError,
  SyncError,
  UnreadableEntry,
  WriteError
} from "../../errors.ts"
import type { Version } from "../model.ts"

export interface Unreadable<K> {
  readonly _tag: "Unreadable"
  /** The key, or `None` if the key cannot be read. */
  readonly key: Option.Option<K>
  readonly version: Version
  /** The reason why the schema rejects the key or the value. If the schema rejects the key, this text also shows the key. */
  readonly problem: string
}

export type Prefix<K> = K extends string ? string
  : K extends readonly [infer First, ...infer Rest]
    ? readonly [] | readonly [First, ...Extract<Prefix<Rest>, ReadonlyArray<unknown>>]
  : K extends ReadonlyArray<unknown> ? Readonly<K>
  : never

export interface EntryDetails<V> {
  readonly value: V
  /** The write that has set the value. You can pass it to `awaitStable`. */
  readonly version: Version
  /** The time until the entry expires. It is at least 1 ms, and infinite for a permanent entry, so `set` accepts it. */
  readonly timeToLive: Duration.Duration
}

export type Change<K, V> =
  /** The key now has this value. */
  | { readonly _tag: "Set"; readonly key: K; readonly value: V; readonly version: Version }
  /** The key no longer has a value. The delete of a key that this node does not have causes no event. */
  | { readonly _tag: "Deleted"; readonly key: K }
  /** The key has a value that cannot be read. */
  | Unreadable<K>
  /**
   * The subscriber was too slow, and has missed events. Discard any state built from earlier events. The stream then
   * emits an event for every current entry.
   */
  | { readonly _tag: "Lagged" }

export interface WriteOptions {
  /**
   * Whether the write may replace an entry that this version of the application cannot read. Default: false. If false,
   * such a write fails with `UnreadableEntry`, because another version of the application probably uses the entry.
   *
   * With this option, `delete` and `deleteAll` also accept a key that fails a check of the schema, or that is no longer one of its
   * literals. So you can delete an entry that an older version has written with a less strict schema for its keys.
   */
  readonly overwriteUnreadable?: boolean | undefined
}

export interface SetOptions extends WriteOptions {
  /**
   * Time after which the entry expires on all nodes: 1 ms to 10 years, or `Infinity`. Default: the `timeToLive` of
   * the map, except that an `update` of an existing entry keeps the expiry of that entry.
   */
  readonly timeToLive?: Duration.Input | undefined
}

export type SetError =
  | ReplicationError<InvalidKey | InvalidValue | UnreadableEntry>
  | GossipError<InvalidOption>
  | WriteError

type Listed<K, V> = ReadonlyArray<readonly [K, V] | Unreadable<K>>

/** The reads of a `ReplicatedMap` that return values. */
export interface ValueReads<K, V> {
  readonly get: (key: K) => Effect.Effect<Option.Option<V>, ReplicationError<InvalidKey | UnreadableEntry> | SyncError>
  readonly getEntry: (
    key: K
  ) => Effect.Effect<Option.Option<EntryDetails<V>>, ReplicationError<InvalidKey | UnreadableEntry> | SyncError>
  readonly entries: Effect.Effect<Listed<K, V>, SyncError>
  readonly entriesWithPrefix: (
    prefix: Prefix<K>
  ) => Effect.Effect<Listed<K, V>, ReplicationError<InvalidKey> | SyncError>
}

/** A value as its `InnerFormat` has decoded it, or the reason why that has failed. */
export type Inner = { readonly value: unknown } | { readonly problem: string }
