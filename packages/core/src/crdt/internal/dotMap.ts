/**
 * The dot store of sets and maps. `dotStore.ts` explains dot stores and their join.
 *
 * The join with a delta takes time in proportion to the delta, also in nested maps. It visits only the keys that the
 * delta affects, and corrects the totals of the map by the difference.
 */
import * as Equal from "effect/Equal"
import * as Hash from "effect/Hash"
import { Malformed, varintSize } from "../../internal/encoding/bytes.ts"
import { type Context, type Dot, dotsIfFewer, type Replica } from "../causalContext.ts"
import { Unreadable } from "./codec.ts"
import type { DotStore, OnChange } from "./dotStore.ts"
import * as SortedMap from "./sortedMap.ts"

export interface Child<K, S> {
  readonly key: K | Unreadable
  readonly store: S
}

/**
 * A nested store for each key (`DotMap` in the paper). Nested stores are never empty. Only the function that creates a
 * map sets its fields.
 */
export class DotMap<K, S> implements Equal.Equal {
  /** By the encoded key. */
  children: SortedMap.SortedMap<string, Child<K, S>>
  /** The sums of `countBytes`, `countUnreadable` and `countOverflows` over the children, with their keys. */
  bytes = 0
  unreadable = 0
  overflows = 0;

  /** Ignores the shape of the tree, which depends on the order of the writes. */
  [Equal.symbol](that: Equal.Equal): boolean {
    const entriesOf = ({ children }: DotMap<K, S>) =>
      SortedMap.toArray(children, (stored, encoded) => [encoded, stored])
    return that instanceof DotMap && Equal.equals(entriesOf(this), entriesOf(that))
  }

  [Hash.symbol](): number {
    return Hash.number(this.bytes)
  }
}

/** Reads keys. */
export interface Keys<K> {
  /**
   * Decodes a key. Throws {@link Malformed} if the schema rejects the key, or if it would encode the key differently.
   */
  readonly read: (encoded: string) => K
}

export interface DotMapStore<K, S> extends DotStore<DotMap<K, S>> {
  /** Makes a map from children that are sorted by their encoded keys. */
  readonly fromSorted: (children: ReadonlyArray<readonly [string, Child<K, S>]>) => DotMap<K, S>
}

/** Finds the keys that have a dot, because a delta names the data that it removes only by their dots. */
type Index = SortedMap.SortedMap<string, DotsOfReplica>

interface DotsOfReplica {
  readonly replica: Replica
  readonly count: number
  /** By the number of the dot. */
  readonly keys: SortedMap.SortedMap<number, KeysOfDot>
}

/** How often a dot occurs under each encoded key. No operation repeats a dot, but a decoded state can, without limit. */
type KeysOfDot = SortedMap.SortedMap<string, number>

/** A map gets its index at the first use, and a join passes it on. So a whole state from a peer never needs one. */
const indexes = new WeakMap<object, Index>()

const nameOf = ({ incarnation, node }: Replica): string => `${incarnation} ${node}`

const updateIndex = (index: Index, encoded: string, dot: Dot, change: 1 | -1): Index => {
  const name = nameOf(dot)
  const dots = SortedMap.get(index, name)
  const count = (dots?.count ?? 0) + change
  if (count === 0) return SortedMap.remove(index, name)
  const before = SortedMap.get(dots?.keys, dot.counter)
  const uses = (SortedMap.get(before, encoded) ?? 0) + change
  const after = uses === 0 ? SortedMap.remove(before, encoded) : SortedMap.set(before, encoded, uses)
  const keys = after === undefined
    ? SortedMap.remove(dots?.keys, dot.counter)
    : SortedMap.set(dots?.keys, dot.counter, after)
  return SortedMap.set(index, name, { replica: dot, count, keys })
}

export const dotMap = <K, S>(keys: Keys<K>, child: DotStore<S>): DotMapStore<K, S> => {
  type Store = DotMap<K, S>

  const addTo = (totals: Store, encoded: string, { key, store }: Child<K, S>, sign: 1 | -1): void => {
    totals.bytes += sign * (varintSize(encoded.length) + encoded.length + child.countBytes(store))
    totals.overflows += sign * child.countOverflows(store)
    if (key instanceof Unreadable) {
      child.forEachReplica(store, (_, count) => {
        totals.unreadable += sign * count
      })
    } else totals.unreadable += sign * child.countUnreadable(store)
  }

  const fromSorted: DotMapStore<K, S>["fromSorted"] = (children) => {
    const map = new DotMap<K, S>()
    map.children = SortedMap.fromSorted(children)
    for (const [encoded, stored] of children) addTo(map, encoded, stored, 1)
    return map
  }

  const indexOf = (map: Store): Index => {
    if (indexes.has(map)) return indexes.get(map)
    let index: Index
    SortedMap.forEach(map.children, ({ store }, encoded) => {
      child.forEachDot(store, (dot) => {
        index = updateIndex(index, encoded, dot, 1)
      })
    })
    indexes.set(map, index)
    return index
  }

  /** Returns at least the children that have a dot of the context, by their encoded keys. */
  const childrenWithDots = (map: Store, context: Context): Map<string, Child<K, S>> => {
    const found = new Map<string, Child<K, S>>()
    const dots = dotsIfFewer(context, SortedMap.size(map.children))
    if (dots === undefined) SortedMap.forEach(map.children, (stored, encoded) => found.set(encoded, stored))
    for (const dot of dots ?? []) {
      const keysOfDot = SortedMap.get(SortedMap.get(indexOf(map), nameOf(dot))?.keys, dot.counter)
      SortedMap.forEach(keysOfDot, (_, encoded) => found.set(encoded, SortedMap.get(map.children, encoded)!))
    }
    return found
  }

  const join = (a: Store, seenByA: Context, b: Store, seenByB: Context, onChange?: OnChange): Store => {
    const seenChildren = childrenWithDots(a, seenByB)
    const joined = Object.assign(new DotMap<K, S>(), a)
    let index = indexes.get(a)
    const hasIndex = index !== undefined
    const joinChild = (encoded: string, key: K | Unreadable, own: Child<K, S> | undefined, theirs: S): void => {
      const before = own?.store ?? child.bottom
      const store = child.join(before, seenByA, theirs, seenByB, (dot, change) => {
        if (hasIndex) index = updateIndex(index, encoded, dot, change)
        onChange?.(dot, change)
      })
      if (store === before) return
      if (own !== undefined) addTo(joined, encoded, own, -1)
      if (child.isBottom(store)) {
        joined.children = SortedMap.remove(joined.children, encoded)
      } else {
        const after = { key, store }
        addTo(joined, encoded, after, 1)
        joined.children = SortedMap.set(joined.children, encoded, after)
      }
    }
    SortedMap.forEach(b.children, (theirs, encoded) => {
      const own = seenChildren.get(encoded) ?? SortedMap.get(a.children, encoded)
      seenChildren.delete(encoded)
      joinChild(encoded, (own ?? theirs).key, own, theirs.store)
    })
    seenChildren.forEach((own, encoded) => joinChild(encoded, own.key, own, child.bottom))
    if (joined.children === a.children) return a
    if (hasIndex) indexes.set(joined, index)
    return joined
  }

  const mapChildren = ({ children }: Store, change: (inner: S) => S): Store =>
    fromSorted(
      SortedMap.toArray(children, ({ key, store }, encoded) => [encoded, { key, store: change(store) }] as const)
        .filter(([, { store }]) => !child.isBottom(store))
    )

  return {
    fromSorted,
    bottom: fromSorted([]),
    isBottom: ({ children }) => children === undefined,
    join,
    isEqual: (a, b) => {
      if (a === b) return true
      let isEqual = SortedMap.size(a.children) === SortedMap.size(b.children)
      SortedMap.forEach(a.children, ({ store }, encoded) => {
        isEqual &&= child.isEqual(store, SortedMap.get(b.children, encoded)?.store ?? child.bottom)
      })
      return isEqual
    },
    forEachDot: ({ children }, visit) => SortedMap.forEach(children, ({ store }) => child.forEachDot(store, visit)),
    forEachReplica: (map, visit) => SortedMap.forEach(indexOf(map), ({ count, replica }) => visit(replica, count)),
    findUnreadable: ({ children }) => {
      let problem: string | undefined
      SortedMap.forEach(children, ({ key, store }) => {
        problem ??= key instanceof Unreadable ? key.problem : child.findUnreadable(store)
      })
      return problem
    },
    countBytes: ({ bytes, children }) => varintSize(SortedMap.size(children)) + bytes,
    countUnreadable: ({ unreadable }) => unreadable,
    countOverflows: ({ overflows }) => overflows,
    hasCounters: child.hasCounters,
    compact: (store, incarnation) => mapChildren(store, (inner) => child.compact(inner, incarnation)),
    reassign: (store, replica, incarnation) =>
      mapChildren(store, (inner) => child.reassign(inner, replica, incarnation)),
    write: (writer, { children }, table) => {
      writer.varint(SortedMap.size(children))
      SortedMap.forEach(children, ({ store }, encoded) => {
        writer.string(encoded)
        child.write(writer, store, table)
      })
    },
    read: (reader, dots) => {
      const children: Array<readonly [string, Child<K, S>]> = []
      let last: string | undefined
      for (let count = reader.varint(); count > 0; count--) {
        const encoded = reader.string()
        if (last !== undefined && encoded <= last) throw new Malformed("keys in ascending order")
        const key = reader.value(() => keys.read(encoded))
        const store = child.read(reader, dots)
        if (child.isBottom(store)) throw new Malformed("data under each key")
        children.push([encoded, { key, store }])
        last = encoded
      }
      return fromSorted(children)
    }
  }
}
