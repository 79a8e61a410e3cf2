/**
 * Waits until this node has the writes that some marks stand for. This is the counterpart of `../stability/`, in which
 * the writer waits.
 *
 * Usually the writes have already arrived as rumors. If not, the node _searches_ for them: it pulls the entries of the
 * writer, and then those of the other members, because the writer may have handed its data over. If all of them have
 * answered, and none had the writes, the writes are lost, and the wait ends too.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as FiberMap from "effect/FiberMap"
import * as Option from "effect/Option"
import type * as Scope from "effect/Scope"
import { RecentMap } from "../../../internal/collections/recentMap.ts"
import { fnv1a } from "../../../internal/numbers/hash.ts"
import { within } from "../../../internal/time/timeLimits.ts"
import type { Peer } from "../../../node/Protocol.ts"
import { makeCopies } from "../../firstSync/copies.ts"
import type { RefusedData } from "../antiEntropy/session.ts"
import type { CollectionHandle } from "../collection/collectionHandle.ts"
import type { NodeParts } from "../openCollection.ts"
import { replicaKey } from "../versions/versionVector.ts"
import type { Arrival, AwaitedMark, AwaitMarks } from "./writeMark.ts"

/** The time between two checks for a write that arrives in another way than the search, in milliseconds. */
const checkInterval = 10

/** The pause after a search that some member has not answered, in milliseconds. */
const searchPause = 250

/** Maximum number of marks of one collection for which the node remembers that a search was complete. */
const maxSearched = 1024

const arrived: Arrival = { _tag: "Arrived" }

type Search =
  /** This node has the writes, or no member has them. */
  | { readonly _tag: "Complete" }
  | { readonly _tag: "Unanswered" }
  | { readonly _tag: "Refused"; readonly data: RefusedData }

const keyOf = ({ counter, incarnation, millis, node }: AwaitedMark): string =>
  `${millis} ${counter} ${replicaKey(node, incarnation)}`

const covers = (handle: CollectionHandle, mark: AwaitedMark): boolean =>
  handle.collection?.writes.observed.covers(replicaKey(mark.node, mark.incarnation), mark) === true

const toRefusal = (name: string, { node }: AwaitedMark, { reason }: RefusedData): Arrival => {
  const refused = (option: string, cause: string): Arrival => ({
    _tag: "Refused",
    option,
    problem: `this node refuses the writes of ${node} to ${name}, because ${cause}`
  })
  switch (reason) {
    case "Full":
      return refused("maxKeys", `${name} is full. Delete entries, or raise its limits at all nodes`)
    case "TooLarge":
    case "Unsendable":
      return refused("maxValueSize", `an entry of ${name} is too large. Give all nodes the same limits`)
    case "Malformed":
      return refused("name", `it cannot read them. Give each kind of map or CRDT its own name`)
  }
}

export const makeAwaitMarks = Effect.fnUntraced(function*(
  { handles, localCopies, node, protocol }: Pick<NodeParts, "handles" | "localCopies" | "node" | "protocol">
): Effect.fn.Return<AwaitMarks, never, Scope.Scope> {
  /**
   * Each collection has one search at a time. It outlives a wait, because its exchange cannot be cancelled. The key is the
   * name, because a `FiberMap` compares objects by their contents, and those of a handle change.
   */
  const searches = yield* FiberMap.make<string, Search>()
  const searched = new WeakMap<CollectionHandle, RecentMap<string, true>>()

  const isMissing = (handle: CollectionHandle, mark: AwaitedMark): boolean =>
    handles.get(handle.name) === handle && !covers(handle, mark) && searched.get(handle)?.has(keyOf(mark)) !== true

  const search = Effect.fnUntraced(function*(handle: CollectionHandle, mark: AwaitedMark): Effect.fn.Return<Search> {
    const copies = makeCopies(handle.name, protocol)
    const peers: Array<Peer> = Array.from({ length: node.members.size }, (_, index) => node.members.at(index))
    const writer = peers.filter(({ id }) => id === mark.node)
    let isUnanswered = false
    for (const peer of new Set([...writer, ...peers])) {
      const result = yield* copies.exchange(peer, "CatchUp")
      if (covers(handle, mark)) return { _tag: "Complete" }
      if (result._tag === "Refused") return result
      if (result._tag === "Failed") isUnanswered ||= (yield* copies.askByDatagram(peer)).state?.copy !== "Absent"
    }
    if (isUnanswered) return { _tag: "Unanswered" }
    searched.set(handle, (searched.get(handle) ?? new RecentMap<string, true>(maxSearched)).set(keyOf(mark), true))
    return { _tag: "Complete" }
  })

  /**
   * A search proves nothing while a running writer is no member, as in a partition. And a first sync already fetches the
   * entries, even above the limits of the collection.
   */
  const canSearch = (handle: CollectionHandle, { hasWriterEnded, node: writer }: AwaitedMark): boolean => {
    const isWriterAccountedFor = hasWriterEnded || writer === node.id || node.members.get(writer) !== undefined
    return isWriterAccountedFor && localCopies.stateOf(handle.name).copy === "Synced"
  }

  const searchUntilFound = Effect.fnUntraced(
    function*(handle: CollectionHandle, mark: AwaitedMark): Effect.fn.Return<Arrival> {
      while (isMissing(handle, mark)) {
        const running = Option.getOrUndefined(FiberMap.getUnsafe(searches, handle.name))
        if (running !== undefined) yield* Fiber.await(running)
        else if (!canSearch(handle, mark)) yield* Effect.sleep(checkInterval)
        else {
          const result = yield* Fiber.join(yield* FiberMap.run(searches, handle.name, search(handle, mark)))
          if (result._tag === "Refused") return toRefusal(handle.name, mark, result.data)
          if (result._tag === "Unanswered") yield* Effect.sleep(searchPause)
        }
      }
      return arrived
    }
  )

  const checkUntilFound = Effect.fnUntraced(function*(handle: CollectionHandle, mark: AwaitedMark) {
    while (isMissing(handle, mark)) yield* Effect.sleep(checkInterval)
    return arrived
  })

  return Effect.fnUntraced(function*(marks, timeout) {
    if (marks.length === 0) return arrived
    const byHash = new Map(Array.from(handles, ([name, handle]) => [fnv1a(name), handle]))
    const missing = marks.flatMap((mark) => {
      const handle = byHash.get(mark.collection)
      return handle !== undefined && isMissing(handle, mark) ? [{ handle, mark }] : []
    })
    if (missing.length === 0) return arrived

    let awaited = missing[0]!
    const awaitAll = Effect.gen(function*() {
      for (awaited of missing) {
        const { handle, mark } = awaited
        const arrival = yield* Effect.raceFirst(searchUntilFound(handle, mark), checkUntilFound(handle, mark))
        if (arrival._tag === "Refused") return arrival
      }
      return arrived
    })
    const arrival = yield* within(timeout, awaitAll)
    return arrival ?? { _tag: "TimedOut", collection: awaited.handle.name, writer: awaited.mark.node }
  })
})
