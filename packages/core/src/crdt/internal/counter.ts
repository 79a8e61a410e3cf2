/**
 * Implements `GCounter` and `PNCounter`. The state holds a running total for each replica, stored under the dot
 * of that replica's last write. A new total replaces the previous one. `../README.md` defines dots and retirement.
 *
 * The first entry of each replica is the exception. It is called the anchor, and stays until the counter is removed.
 * For example, after increments of 5, 1 and 2, a replica has the anchor 5 under dot 1, and the total 8 under dot 3.
 *
 * Anchors are needed for a retirement, which saves space: it replaces the totals of all replicas that have started
 * before some time with their sum. The sum is stored under the anchor of the oldest replica. A retirement includes
 * the oldest replica, so two concurrent retirements store their sums under the same dot, and a merge keeps the larger
 * sum. For example, replica A has the total 8, and the younger replica B has 4. One node retires only A, and stores 8
 * under the anchor of A. Another node retires both, and stores 12 there. The merge keeps 12.
 *
 * The sum would not be safe under a dot that is not an anchor, such as dot 3 in the first example. If a later increment
 * of that replica arrived after the retirement, the increment would replace dot 3, and so remove the whole sum.
 *
 * Two retirements agree on the anchor only if both nodes see the same oldest replica. For a counter in an `ORMap`, this
 * can fail after a partition of more than twice `maxOfflineTime`, and the merge can then erase the whole counter.
 *
 * @pure
 */
import { Malformed } from "../../internal/encoding/bytes.ts"
import { isSameReplica, type Replica } from "../causalContext.ts"
import { nextDot, replacing, type State } from "../state.ts"
import type { StateReader } from "./codec.ts"
import { CrdtError, invalidArgument } from "./crdtError.ts"
import { type DotFun, dotFun, type DotStore, type Payload } from "./dotStore.ts"

/** The operations on totals, for one kind of counter. */
export interface Totals<P> extends Omit<Payload<P>, "compact"> {
  readonly zero: P
  /** Returns the largest number in a total. */
  readonly largest: (total: P) => number
  readonly add: (a: P, b: P) => P
}

export interface Counter<P> {
  readonly store: DotStore<DotFun<P>>
  /** Returns the sum of the totals of all replicas. */
  readonly total: (store: DotFun<P>) => P
  /** Returns the delta that changes the total of a replica. */
  readonly change: (
    state: State<DotFun<P>>,
    replica: Replica,
    next: (total: P) => P
  ) => State<DotFun<P>>
}

/** Limits a sum to 2^53 - 1. */
export const limit = (sum: number): number => Math.min(sum, Number.MAX_SAFE_INTEGER)

/** Throws `CrdtError` if `by` is not a valid amount for an increment or a decrement. */
export const checkAmount = (by: number): void => {
  if (!Number.isSafeInteger(by) || by < 0) throw invalidArgument(`${by} is not a whole number from 0 to 2^53 - 1`)
}

/** Adds to the total of a replica. Throws `CrdtError` if the result is too large to represent exactly. */
export const addExactly = (total: number, by: number): number => {
  if (total > Number.MAX_SAFE_INTEGER - by) {
    throw new CrdtError({ kind: "CounterOverflow", problem: `${total} + ${by} is above 2^53 - 1` })
  }
  return total + by
}

/** Reads a total. A total is never 0, because adding 0 writes nothing. */
export const readTotal = (reader: StateReader): number => {
  const total = reader.varint()
  if (total === 0) throw new Malformed("totals from 1 on")
  return total
}

export const make = <P>(totals: Totals<P>): Counter<P> => {
  /** Adds the last entry of each replica. Its total includes the totals of the earlier entries. */
  const sum = (store: DotFun<P>): P => {
    let total = totals.zero
    for (let i = 0; i < store.length; i++) {
      const { dot, payload } = store[i]!
      if (i === store.length - 1 || !isSameReplica(dot, store[i + 1]!.dot)) total = totals.add(total, payload)
    }
    return total
  }
  const isTooLarge = (total: P): boolean => totals.largest(total) > Number.MAX_SAFE_INTEGER
  const dots = dotFun<P>({
    ...totals,
    compact: (entries) => {
      const total = sum(entries)
      const oldestAnchor = entries.reduce((oldest, entry) =>
        entry.dot.incarnation < oldest.dot.incarnation ? entry : oldest
      )
      return isTooLarge(total) ? entries : [{ dot: oldestAnchor.dot, payload: total }]
    }
  })
  const store = {
    ...dots,
    hasCounters: true,
    countOverflows: (store: DotFun<P>) => isTooLarge(sum(store)) ? 1 : 0
  }
  return {
    store,
    total: sum,
    change: ({ context, store }, replica, next) => {
      const dot = nextDot(context, replica)
      const own = store.filter((entry) => isSameReplica(entry.dot, replica))
      const entry = { dot, payload: next(own.at(-1)?.payload ?? totals.zero) }
      const anchor = own[0]
      return { store: anchor === undefined ? [entry] : [anchor, entry], context: replacing(own, dot) }
    }
  }
}
