/**
 * The comparison of ranges at the node that sends the requests. It remembers the ranges that still differ, and turns
 * them into `CompareRanges` requests. `ranges.ts` explains the method.
 */
import { keyOf } from "../internal/collections/idMap.ts"
import type { ItemIndex } from "./itemIndex.ts"
import {
  packRanges,
  partsPerRange,
  type Path,
  type Range,
  rangeSize,
  type SessionRequest,
  type SessionResponse,
  unpackRanges
} from "./messages.ts"
import { childOf, compare, describe, few } from "./ranges.ts"
import { type Mode, packMode } from "./reconcilable.ts"

/** Callbacks for the items that a comparison finds: items that this node lacks, and items that only this node has. */
export interface Found {
  readonly remoteOnly: (high: number, low: number) => void
  readonly localOnly: (high: number, low: number) => void
}

/** Maximum number of ranges in a request. */
const maxAsked = 256

/** Maximum number of ranges waiting to be compared. A session with a well-behaved peer stays far below this limit. */
const maxUnknown = 65_536

/** Maximum number of items listed per range by the method `full`, which sends all items. */
const maxListed = 128

export class RangeComparison<Key> {
  readonly #index: ItemIndex<Key>
  readonly #found: Found
  readonly #listsAllItems: boolean
  readonly #maxBytes: number
  /** The ranges that this node must still compare. The last element is compared next. */
  readonly #unknown: Array<Path> = []
  /**
   * The ranges whose entries did not all fit into the peer's response. This node asks for them again, but only to fetch
   * entries, because it already knows which entries the peer lacks in these ranges.
   */
  readonly #unsent: Array<Path> = []
  /**
   * The requests that have no response yet. `asked` is the number of ranges in a request. `isRefetch` is true if the
   * request asks for entries that did not fit into an earlier response.
   */
  readonly #open = new Map<SessionRequest, { readonly isRefetch: boolean; readonly asked: number }>()
  /**
   * Maximum number of ranges in the next request. If a request contains many ranges, the response has less room for
   * entries.
   */
  #window = maxAsked

  /** @param listsAllItems whether this node sends all of its items, and no hashes */
  constructor(index: ItemIndex<Key>, found: Found, listsAllItems: boolean, maxBytes: number) {
    this.#index = index
    this.#found = found
    this.#listsAllItems = listsAllItems
    this.#maxBytes = maxBytes
  }

  /**
   * Returns the next request, or `"Done"` if no range waits to be compared. Several requests can be open at once,
   * because no two ranges overlap. While a request is open, `"Done"` is not final, because its response can add further
   * ranges.
   *
   * @param shares the number of requests among which the ranges with unsent entries are divided
   */
  next(mode: Mode, shares: number): SessionRequest | "Done" {
    const isRefetch = this.#unknown.length === 0
    const waiting = isRefetch ? this.#unsent : this.#unknown
    const most = isRefetch ? Math.min(this.#window, waiting.length / shares) : this.#window
    const ranges: Array<Range> = []
    let size = 0
    while (waiting.length > 0 && ranges.length < most && size < this.#maxBytes / 4) {
      const path = waiting.pop()!
      const range = describe(this.#index, path, this.#listsAllItems ? maxListed : few)
      if (this.#listsAllItems && range._tag === "Hashes") {
        for (let child = partsPerRange - 1; child >= 0; child--) waiting.push(childOf(path, child))
        continue
      }
      ranges.push(range)
      size += rangeSize(range)
    }
    if (ranges.length === 0) return "Done"
    const request: SessionRequest = {
      _tag: "CompareRanges",
      ranges: packRanges(ranges),
      ...packMode(isRefetch ? "pull" : mode)
    }
    this.#open.set(request, { isRefetch, asked: ranges.length })
    return request
  }

  /** Handles a response. Returns `false` if it is malformed. */
  receive(response: SessionResponse, request: SessionRequest): boolean {
    // The first response answers the session's `CompareSets` request, which is not in `#open`.
    const { asked, isRefetch } = this.#open.get(request) ?? { asked: 0, isRefetch: false }
    this.#open.delete(request)
    if (response._tag !== "RangesCompared") return false
    const ranges = response.ranges === undefined ? [] : unpackRanges(response.ranges)
    if (ranges === undefined || this.#unknown.length + this.#unsent.length + ranges.length > maxUnknown) return false
    // If the peer has sent no entry, and has put off every range because its response was full, halve the number of
    // ranges in the next request. That leaves more room in the response.
    const isStuck = response.entries === undefined && ranges.length > 0 &&
      ranges.every(({ _tag }) => _tag === "Postponed" || _tag === "Unsent")
    this.#window = isStuck ? Math.max(1, asked >>> 1) : Math.min(maxAsked, 2 * this.#window)
    const waiting = isRefetch ? this.#unsent : this.#unknown
    const isOverBudget = this.#index.budget()
    for (const range of ranges) {
      if (range._tag === "Unsent") this.#unsent.push(range.path)
      else if (range._tag === "Postponed" || isOverBudget()) waiting.push(range.path)
      else {
        compare(this.#index, range, {
          remoteOnly: this.#found.remoteOnly,
          localOnly: (path, theirs) => {
            if (isRefetch) return
            this.#index.forEachIn(path, (high, low) => {
              if (!theirs.has(keyOf(high, low))) this.#found.localOnly(high, low)
            })
          },
          unknown: (path) => waiting.push(path)
        })
      }
    }
    return true
  }
}
