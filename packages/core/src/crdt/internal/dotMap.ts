/**
 * The dot store of sets and maps. `dotStore.ts` explains dot stores and their join.
 *
 * The join with a delta takes time in proportion to the delta, also in nested maps. It visits only the keys that the
 * delta affects, and corrects the totals of the map by the difference. If the other side has at least as many dots as
 * the map has keys, one pass over all keys is cheaper.
 */
import * as Equal from "effect/Equal"
import * as Hash from "effect/Hash"
import { Malformed, varintSize } from "../../internal/encoding/bytes.ts"
import { type Context, type Dot, hasFewerDots } from "../causalContext.ts"
import { Unreadable } from "./codec.ts"
import type { DotStore, OnChange } from "./dotStore.ts"
import * as SortedMap from "./sortedMap.ts"

export interface Child<K, S> {
  readonly key: K | Unreadable
  readonly store: S
}

/**
 * A nested store for each key (`DotMap` in the paper). Nested stores are never empty. Apart from `index`, only the
 * function that creates a map sets its fields.
 */
export class DotMap<K, S> implements Equal.Equal {
  /** By the encoded key. */
  children: SortedMap.SortedMap<string, Child<K, S>>
  /** Number of children. */
  size = 0
  /** The sums of `countBytes`, `countUnreadable` and `countOverflows` over the children, with their keys. */
  bytes = 0
  unreadable = 0
  overflows = 0
  /** Private, so that a deep comparison of two maps ignores whether they have an index. */
  #index: Index

  /**
   * The index is built at its first use, and a join passes it on. So a state that is only merged into another one needs
   * none. A `Proxy` has no private fields, so a map behind one keeps no index.
   *
   * @internal
   */
  get index(): Index {
    return #index in this ? this.#index : undefined
  }

  /** A setter would fail behind a read-only `Proxy`. @internal */
  keepIndex(index: Index): void {
    if (#index in this) this.#index = index
  }

  /** Names each field, because `Object.assign` is slow and would miss the index. @internal */
  copy(): DotMap<K, S> {
    const copy = new DotMap<K, S>()
    copy.children = this.children
    copy.size = this.size
    copy.bytes = this.bytes
    copy.unreadable = this.unreadable
    copy.overflows = this.overflows
    copy.#index = this.index
    return copy
  }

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

/**
 * Finds the keys that have a dot, because a delta names the data that it removes only by their dots. The index is keyed by
 * node, and then by incarnation.
 */
type Index = SortedMap.SortedMap<string, SortedMap.SortedMap<number, DotsOfReplica>>

interface DotsOfReplica {
  readonly count: number
  /** By the number of the dot. */
  readonly keys: SortedMap.SortedMap<number, KeysOfDot>
}

/** How often a dot occurs under each encoded key. No operation repeats a dot, but a decoded state can, without limit. */
type KeysOfDot = SortedMap.SortedMap<string, number>

const updateIndex = (index: Index, encoded: string, dot: Dot, change: 1 | -1): Index => {
  const changeUses = (uses = 0): number | undefined => uses + change === 0 ? undefined : uses + change
  const changeDots = (dots: DotsOfReplica | undefined): DotsOfReplica | undefined => {
    const keys = SortedMap.update(dots?.keys, dot.counter, (keys) => SortedMap.update(keys, encoded, changeUses))
    return keys && { count: (dots?.count ?? 0) + change, keys }
  }
  return SortedMap.update(index, dot.node, (ofNode) => SortedMap.update(ofNode, dot.incarnation, changeDots))
}

export const dotMap = <K, S>(keys: Keys<K>, child: DotStore<S>): DotMapStore<K, S> => {
  type Store = DotMap<K, S>

  const addTo = (totals: Store, encoded: string, { key, store }: Child<K, S>, sign: 1 | -1): void => {
    totals.size += sign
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
    if (map.index !== undefined) return map.index
    let index: Index
    SortedMap.forEach(map.children, ({ store }, encoded) => {
      child.forEachDot(store, (dot) => {
        index = updateIndex(index, encoded, dot, 1)
      })
    })
    map.keepIndex(index)
    return index
  }

  /** Returns the encoded keys that have a dot of the context. */
  const keysWithDots = (map: Store, context: Context): ReadonlySet<string> => {
    const found = new Set<string>()
    const index = context.replicas.length > 0 ? indexOf(map) : undefined
    for (const { incarnation, node, runs } of context.replicas) {
      const keys = SortedMap.get(SortedMap.get(index, node), incarnation)?.keys
      for (let i = 0; i < runs.length; i += 2) {
        for (let counter = runs[i]!; counter <= runs[i + 1]!; counter++) {
          SortedMap.forEach(SortedMap.get(keys, counter), (_, encoded) => found.add(encoded))
        }
      }
    }
    return found
  }

  const join = (a: Store, seenByA: Context, b: Store, seenByB: Context, onChange?: OnChange): Store => {
    // This comes before the copy, because it can give `a` its index.
    const keysToVisit = hasFewerDots(seenByB, a.size) ? keysWithDots(a, seenByB) : "All"
    const joined = a.copy()
    const hasIndex = joined.index !== undefined
    const joinChild = (encoded: string, own?: Child<K, S>, theirs?: Child<K, S>): Child<K, S> | undefined => {
      const before = own?.store ?? child.bottom
      const store = child.join(before, seenByA, theirs?.store ?? child.bottom, seenByB, (dot, change) => {
        if (hasIndex) joined.keepIndex(updateIndex(joined.index, encoded, dot, change))
        onChange?.(dot, change)
      })
      if (store === before) return own
      if (own !== undefined) addTo(joined, encoded, own, -1)
      if (child.isBottom(store)) return undefined
      const after = { key: (own ?? theirs!).key, store }
      addTo(joined, encoded, after, 1)
      return after
    }
    const joinKey = (theirs: Child<K, S> | undefined, encoded: string): void => {
      joined.children = SortedMap.update(joined.children, encoded, (own) => joinChild(encoded, own, theirs))
    }
    if (keysToVisit === "All") joined.children = SortedMap.merge(a.children, b.children, joinChild)
    else {
      SortedMap.forEach(b.children, joinKey)
      for (const encoded of keysToVisit) {
        if (SortedMap.get(b.children, encoded) === undefined) joinKey(undefined, encoded)
      }
    }
    return joined.children === a.children ? a : joined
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
      let isEqual = a.size === b.size
      SortedMap.forEach(a.children, ({ store }, encoded) => {
        isEqual &&= child.isEqual(store, SortedMap.get(b.children, encoded)?.store ?? child.bottom)
      })
      return isEqual
    },
    forEachDot: ({ children }, visit) => SortedMap.forEach(children, ({ store }) => child.forEachDot(store, visit)),
    forEachReplica: (map, visit) =>
      SortedMap.forEach(indexOf(map), (ofNode, node) => {
        SortedMap.forEach(ofNode, ({ count }, incarnation) => visit({ node, incarnation }, count))
      }),
    findUnreadable: ({ children }) => {
      let problem: string | undefined
      SortedMap.forEach(children, ({ key, store }) => {
        problem ??= key instanceof Unreadable ? key.problem : child.findUnreadable(store)
      })
      return problem
    },
    countBytes: ({ bytes, size }) => varintSize(size) + bytes,
    countUnreadable: ({ unreadable }) => unreadable,
    countOverflows: ({ overflows }) => overflows,
    hasCounters: child.hasCounters,
    compact: (store, incarnation) => mapChildren(store, (inner) => child.compact(inner, incarnation)),
    reassign: (store, replica, incarnation) =>
      mapChildren(store, (inner) => child.reassign(inner, replica, incarnation)),
    write: (writer, { children, size }, table) => {
      writer.varint(size)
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
