/**
 * Moves the counts of rate limits between nodes when the owners of their keys change.
 *
 * Without this handoff, a new owner would start again at 0 used tokens. `../../README.md` defines the terms _count_,
 * _owner_ and _role_.
 *
 * There is a single rule: a node sends each of its counts to the current owner, unless that owner is known to have it.
 * This covers a join, a stop, a crash and the end of a partition. For example, a join consists of these RPCs:
 *
 * ```text
 * joining node                each peer
 *   greet               ->    learns of the new node
 *   handOver, as Owner  ->    scans its counts
 *                       <-    merge, with the counts that the new node owns
 *                       <-    answer to handOver
 * ```
 *
 * The new owner already gets requests to consume tokens while the counts are on their way. So until the handoff is
 * complete, it first reads the count of each requested key from the peers, which are then called its "sources".
 *
 * A node states its role in these RPCs.
 */
import * as Arr from "effect/Array"
import * as Effect from "effect/Effect"
import * as FiberMap from "effect/FiberMap"
import * as Iterable from "effect/Iterable"
import * as Schedule from "effect/Schedule"
import * as Semaphore from "effect/Semaphore"
import { monotonicTime } from "../monotonicTime.ts"
import { makeWorker } from "../worker.ts"
import { type Counts, type Entry, toKeyedCount } from "./counts.ts"
import type { KeyOwners } from "./keyOwners.ts"
import { maxBatch } from "./messages.ts"
import type { Peers } from "./peers.ts"

/** Maximum duration of a handoff, in milliseconds. */
export const handoffTimeout = 10_000

/**
 * Time for which a former owner remains a source after it has sent its counts. If several nodes join at once, the
 * former owner may have sent a count to another new node, from which the count reaches this node only later.
 */
const handoffGracePeriod = "1 second"

/** Minimum time between two scans of the counts in the background. */
const scanInterval = "200 millis"

/** A peer has at least this many milliseconds to merge a batch of counts, even if `timeout` is shorter. */
const minMergeTimeout = 1000

/** How often, and for how long, a joining node greets a peer that does not answer. */
const greetingInterval = "100 millis"
const greetingTimeout = "3 seconds"

const concurrently = { concurrency: "unbounded", discard: true } as const

export type CountHandoff = Effect.Success<ReturnType<typeof make>>

/** @param timeout the time limit of a request to consume tokens, in milliseconds */
export const make = Effect.fnUntraced(function*(counts: Counts, peers: Peers, timeout: number) {
  const now = yield* monotonicTime
  const lock = yield* Semaphore.make(1)
  const runForPeer = yield* FiberMap.makeRuntime<never, string>()
  /** The peers that may have owned keys of this node, until their handoff and its grace period have ended. */
  const pendingSources = new Set<string>()

  /** Sends counts to their owner. If that fails, or the peer is leaving, a later scan sends the counts again. */
  const sendBatch = Effect.fnUntraced(function*(owner: string, entries: ReadonlyArray<readonly [string, Entry]>) {
    const batch = entries.map(([key, entry]) => toKeyedCount(key, entry, now())).filter((count) => count.timeToLive > 0)
    const peerRole = yield* peers.call(
      owner,
      Math.max(timeout, minMergeTimeout),
      (peer, ownRole) => peer.merge({ role: ownRole, counts: batch })
    )
    if (peerRole === "Leaving") return yield* peers.recordRole(owner, peerRole)
    for (const [, entry] of entries) entry.knownTo = owner
  }, Effect.ignore())

  const scan = Effect.gen(function*() {
    // Limit the scan to the current number of keys, because new requests could otherwise prolong it without end.
    const keys = Iterable.take(counts.entries, counts.entries.size)
    const all = Iterable.flatMap(keys, ([key, entries]) => entries.map((entry) => [key, entry] as const))
    for (const page of Iterable.chunksOf(all, maxBatch)) {
      const owners = peers.owners()
      const misplaced = page.filter(([key, { knownTo }]) => {
        const owner = owners.ownerOf(key)
        return owner !== peers.self && owner !== knownTo
      })
      const groups = Object.entries(Arr.groupBy(misplaced, ([key]) => owners.ownerOf(key)))
      yield* Effect.forEach(groups, ([owner, entries]) => sendBatch(owner, entries), concurrently)
      yield* Effect.yieldNow
    }
  })

  /** Sends each count that its owner may lack. Starts again if the owners change in the meantime. */
  const sendAllCounts = lock.withPermit(Effect.gen(function*() {
    let scanned: KeyOwners | undefined
    while (scanned !== peers.owners()) {
      scanned = peers.owners()
      yield* scan
    }
  }))
  const scheduleSending = yield* makeWorker(Effect.andThen(sendAllCounts, Effect.sleep(scanInterval)))

  const requestCounts = (name: string) =>
    Effect.ignore(peers.call(name, handoffTimeout, (peer, ownRole) => peer.handOver({ role: ownRole })))
  const dropSourceLater = (name: string) =>
    Effect.delay(Effect.sync(() => pendingSources.delete(name)), handoffGracePeriod)

  peers.onChange((change) => {
    scheduleSending()
    if (change._tag !== "OwnerAppeared" || peers.role() !== "Owner") return
    // An unknown peer already is an owner, for example at the end of a partition. It may have counted some of this
    // node's keys in the meantime, so request these counts.
    const { name } = change
    pendingSources.add(name)
    runForPeer(name, Effect.andThen(requestCounts(name), dropSourceLater(name)))
  })

  // Greets a peer repeatedly until it answers, because a member refuses calls until it has learned of this node.
  const greetUntilAnswered = (name: string) =>
    peers.greet(name).pipe(
      Effect.repeat({
        until: (hasAnswered) => hasAnswered || !peers.owners().peers.includes(name),
        schedule: Schedule.spaced(greetingInterval)
      }),
      Effect.timeoutOption(greetingTimeout)
    )

  return {
    sendAllCounts,
    scheduleSending,

    /** Returns the sources: the peers that may still have a newer count for a key that this node owns. */
    sources: (): ReadonlyArray<string> => {
      const { leaving, peers: all } = peers.owners()
      return pendingSources.size === 0
        ? leaving
        : all.filter((name) => pendingSources.has(name) || leaving.includes(name))
    },

    /** Makes this node an owner, and waits for the counts of its keys. */
    join: Effect.gen(function*() {
      yield* Effect.forEach(peers.owners().peers, greetUntilAnswered, concurrently)
      const names = peers.owners().peers
      for (const name of names) pendingSources.add(name)
      yield* peers.become("Owner")
      const takeOver = (name: string) => Effect.map(requestCounts(name), () => runForPeer(name, dropSourceLater(name)))
      yield* Effect.forEach(names, takeOver, concurrently)
    }),

    /** Gives up the keys of this node, and waits until their next owners have the counts. */
    leave: Effect.gen(function*() {
      yield* peers.become("Leaving")
      yield* Effect.forEach(peers.owners().peers, peers.greet, concurrently)
      yield* sendAllCounts
    })
  }
})
