/**
 * The first sync of a collection: a node that opens a map or CRDT loads the data of the cluster before it serves reads.
 *
 * ```text
 * this node                      member
 *   state of your copy?     ->
 *                           <-   Absent, Syncing or Synced, with a digest of the entries
 *   exchange of entries    <->   see `exchanges.ts`
 * ```
 *
 * The node asks the members in rounds, until one of two cases applies:
 *
 * - **A member is synced.** For example, a fourth node joins a running cluster of three. The node loads the data from
 *   that member, which is called a *source*.
 * - **No member is synced.** For example, all three nodes of a cluster start at once, each with its own store. The node
 *   merges the copies that differ from its own, and then counts as synced.
 *
 * New nodes that are cut off from a running cluster also find no synced member, but they must not serve reads without
 * its data. So the node first checks the *ready nodes* (`ReadyNodes`): the nodes that, according to the discovery, have
 * finished starting and still run. If such nodes exist, the second case applies only after at least one of them has
 * answered.
 *
 * The *seed* is the ready member that has accepted the join of this node (`lifecycle.introducer()`).
 *
 * `decision.ts` has the rules that decide after each round. This file asks the members, and transfers the data.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Semaphore from "effect/Semaphore"
import { askInWaves, hedgeDelay, shuffled } from "../../internal/hedgedRequests.ts"
import { monotonicMillis } from "../../internal/monotonicTime.ts"
import { within } from "../../internal/timeLimits.ts"
import type { Lifecycle } from "../../lifecycle/Lifecycle.ts"
import type { Membership } from "../../membership/Membership.ts"
import type { LocalNode } from "../../node/LocalNode.ts"
import type { Peer } from "../../node/Protocol.ts"
import type { Copies, Report } from "./copies.ts"
import {
  decide,
  isCutOff,
  type Knowledge,
  maxStandIns,
  nearSources,
  ofReadyNodes,
  orderToAsk,
  quickRounds,
  type Round,
  secondSources,
  sourcesAfter,
  type Starts
} from "./decision.ts"
import type { SyncGate } from "./syncGate.ts"

/** Reads fail after this many seconds without progress. */
const stallSeconds = 20

/** Time for which the node waits for the answer of the probable source, before it asks others, in milliseconds. */
const sourceHedgeDelay = 1500

/**
 * When the node looks for a second source besides the first one, it asks at most this many members. It waits at most
 * `secondTimeout` milliseconds for their answers.
 */
const maxSecond = 7
const secondTimeout = 600

export interface Parts {
  readonly name: string
  readonly node: LocalNode["Service"]
  readonly lifecycle: Lifecycle["Service"]
  readonly gate: SyncGate
  readonly copies: Copies
  readonly membership: Membership["Service"]
}

/** Runs until the collection is synced. */
export const firstSync = Effect.fnUntraced(function*(parts: Parts) {
  const isStarting = parts.lifecycle.isJoining()
  yield* parts.lifecycle.joined
  // A node that runs without `Gossip.provideNode` can become ready before it opens its collections. A ready node stops
  // refreshing its list of ready nodes, so the list may be outdated. Read it again.
  if (parts.lifecycle.mayBeReadyEarly) yield* parts.lifecycle.readyNodes.consult
  // This shortcut only saves time: a round without members would come to the same result.
  if (parts.node.members.size === 0 && !parts.lifecycle.readyNodes.mayRun) return
  // A collection that opens long after the join does not expect the seed to have its data, and so does not wait for it.
  const search = new Search(parts, yield* Clock.Clock, isStarting ? parts.lifecycle.introducer() : undefined)
  yield* Effect.raceFirst(search.run, watchProgress(parts, parts.copies.hasProgressed, search.obstacle))
}, Effect.scoped)

/** Makes reads fail while a transfer stalls. Never ends. */
export const watchProgress = Effect.fnUntraced(function*(
  { gate, name, node }: Pick<Parts, "gate" | "name" | "node">,
  hasProgressed: Copies["hasProgressed"],
  obstacle?: () => string | undefined
) {
  const noData = `no member has sent its data for ${stallSeconds} s. Check the connections between the nodes`
  for (let idle = 0;;) {
    yield* Effect.sleep("1 second")
    idle = hasProgressed(1000) ? 0 : idle + 1
    const problem = obstacle?.() ?? noData
    gate.stall(idle < stallSeconds ? undefined : problem)
    if (idle === 0 || idle % stallSeconds !== 0) continue
    const diagnosis = { kind: "NotSynced", severity: "Error", about: name, isActive: gate.isFailing } as const
    node.warn(`NotSynced ${name}`, `${name} is not synced: ${problem}`, diagnosis)
  }
})

/** Searches for members that have the data of a collection, and loads the data from them. */
class Search {
  readonly #parts: Parts
  readonly #now: () => number
  // `Knowledge` explains the next three fields.
  #sources = new Map<string, number>()
  readonly #failed = new Set<string>()
  readonly #merged = new Set<string>()
  readonly #connecting = Semaphore.makeUnsafe(1)
  /** If the last round was cut off from ready nodes, the names of those that have answered. */
  #reachedIfCutOff: ReadonlyArray<string> | undefined

  /** @param source a member that probably has the data, even if it never answers */
  constructor(parts: Parts, clock: Clock.Clock, source: string | undefined) {
    this.#parts = parts
    this.#now = () => monotonicMillis(clock)
    if (source !== undefined) this.#sources.set(source, this.#now())
  }

  readonly run = Effect.gen({ self: this }, function*() {
    const { readyNodes, introducer: seed } = this.#parts.lifecycle
    const startedAt = this.#now()
    for (let number = 0;; number++) {
      const reports = yield* this.#ask()
      this.#sources = sourcesAfter(reports, this.#knowledge())
      const elapsed = this.#now() - startedAt
      const round: Round = { number, elapsed, reports, isCutOff: isCutOff(reports, readyNodes, seed()) }
      const reached = ofReadyNodes(reports, readyNodes, seed()).map(({ peer }) => peer.id)
      this.#reachedIfCutOff = round.isCutOff ? reached : undefined
      const isComplete = yield* this.#act(round)
      if (isComplete) return
      yield* Effect.sleep(number < quickRounds ? 50 << number : "1 second")
    }
  })

  #knowledge(): Knowledge {
    const { membership, node } = this.#parts
    return {
      now: this.#now(),
      memberCount: node.members.size,
      statusOf: (id) => membership.getUnsafe(id)?.status ?? "Left",
      sources: this.#sources,
      failed: this.#failed,
      merged: this.#merged
    }
  }

  /** Carries out the decision about a round. Returns whether the first sync is complete. */
  #act(round: Round): Effect.Effect<boolean> {
    const { name, node } = this.#parts
    const action = decide(round, this.#knowledge())
    switch (action._tag) {
      case "Fetch":
        return this.#fetchConfirmed(action.source)
      case "Merge":
        return Effect.flatMap(
          this.#mergeAll(action.reports),
          (hasAll) => hasAll ? this.#act(round) : Effect.succeed(false)
        )
      case "Wait":
        return Effect.succeed(false)
      case "Done":
        if (action.missing !== undefined) {
          const text = `${name} may lack data: this node continues without the unreachable ${action.missing}`
          node.warn(`incomplete ${name}`, text)
        }
        return Effect.succeed(true)
    }
  }

  /** Describes the ready nodes that this node cannot reach, if they are the reason why it still waits. */
  readonly obstacle = (): string | undefined =>
    this.#reachedIfCutOff && this.#parts.lifecycle.readyNodes.describe(this.#reachedIfCutOff)

  /** Returns whether a member is synced, and no exchange with it has failed. */
  readonly #isPromising = ({ peer, state }: Report): boolean => state?.copy === "Synced" && !this.#failed.has(peer.id)

  get #starts(): Effect.Effect<Starts> {
    const { membership } = this.#parts
    return Effect.map(membership.self, (self) => ({
      own: self.incarnation,
      of: ({ id }) => membership.getUnsafe(id)?.incarnation ?? Number.MAX_VALUE
    }))
  }

  /**
   * Asks a member for the state of its copy, in datagrams. After a failed exchange with the member, the function uses a
   * connection instead, because only a connection shows whether another exchange is possible.
   */
  readonly #askOne = (peer: Peer): Effect.Effect<Report> =>
    this.#failed.has(peer.id) ? this.#parts.copies.ask(peer) : this.#parts.copies.askByDatagram(peer)

  /**
   * Asks a member for the state of its copy. If the member is synced, the function asks again over a connection,
   * because the data can be loaded only over a connection.
   *
   * The node needs only one source, so concurrent calls take turns to connect. A call that has no answer after
   * `hedgeDelay` milliseconds gives its turn to the next call, and then asks once more. Taking turns only saves the
   * time of needless handshakes.
   */
  readonly #askForSource = (peer: Peer): Effect.Effect<Report> =>
    Effect.gen({ self: this }, function*() {
      const report = yield* this.#askOne(peer)
      if (!this.#isPromising(report)) return report
      const connect = this.#parts.copies.ask(peer)
      return (yield* this.#connecting.withPermits(1)(within(hedgeDelay, connect))) ?? (yield* connect)
    })

  /**
   * Asks the members for the states of their copies, until one is synced.
   *
   * If a member probably has the data, the node first asks that member directly over a connection. This stage only saves
   * time, namely two round trips. While it waits for that answer, it asks at most `maxStandIns` others.
   */
  #ask(): Effect.Effect<ReadonlyArray<Report>> {
    return Effect.gen({ self: this }, function*() {
      const { copies, node, lifecycle } = this.#parts
      const peers = yield* shuffled(node.members)
      const { hasProbableSource, ordered } = orderToAsk(peers, lifecycle.introducer(), this.#knowledge())
      const first = hasProbableSource ? ordered.slice(0, 1 + maxStandIns) : []
      const isDecisive = (report: Report) => report.peer === first[0] || this.#isPromising(report)
      const reports = [...yield* askInWaves(first, copies.ask, isDecisive, sourceHedgeDelay)]
      if (reports.some(this.#isPromising)) return reports
      const rest = ordered.filter((peer) => !reports.some((report) => report.peer === peer))
      return [...reports, ...yield* askInWaves(rest, this.#askForSource, this.#isPromising)]
    })
  }

  /**
   * Fetches the data from a synced member, and returns whether that has succeeded. If this member is the seed, the node
   * also fetches the copy of a second member, because a restarted seed can be synced and yet lack the data of the
   * cluster.
   */
  #fetchConfirmed(source: Peer): Effect.Effect<boolean> {
    return Effect.gen({ self: this }, function*() {
      const { copies, node, lifecycle } = this.#parts
      if (!(yield* this.#fetchNear())) return false
      if (source.id !== lifecycle.introducer()) return yield* this.#fetch(source)
      const peers = yield* shuffled(node.members)
      const others = secondSources(source, peers, yield* this.#starts).slice(0, maxSecond)
      const reports = yield* within(secondTimeout, askInWaves(others, copies.ask, this.#isPromising))
      const second = reports?.find(this.#isPromising)
      if (second !== undefined && !(yield* this.#fetch(second.peer))) return false
      // Fetch from the seed last, so that this exchange also gives the seed the entries that it lacks.
      return yield* this.#fetch(source)
    })
  }

  /**
   * Loads the data from a member in this node's zone, so that the following exchanges transfer only differences. Those
   * exchanges are still necessary, because a whole zone can be behind. Returns false if the exchange has failed.
   */
  #fetchNear(): Effect.Effect<boolean> {
    return Effect.gen({ self: this }, function*() {
      const { copies, node: { members } } = this.#parts
      if (members.zone === undefined || members.remoteZones.size === 0) return true
      const near = nearSources(yield* Random.shuffle(members.localZone), yield* this.#starts)
      const reports = yield* within(secondTimeout, askInWaves(near.slice(0, maxSecond), copies.ask, this.#isPromising))
      const peer = reports?.find(this.#isPromising)?.peer
      // Call `copies.exchange` instead of `#fetch`, which would add the peer to `#sources`. A later round would then
      // prefer this peer to the seed.
      if (peer === undefined || (yield* copies.exchange(peer, "Fetch"))) return true
      this.#failed.add(peer.id)
      return false
    })
  }

  #fetch(peer: Peer): Effect.Effect<boolean> {
    return Effect.map(this.#parts.copies.exchange(peer, "Fetch"), (isComplete) => {
      if (!isComplete) this.#failed.add(peer.id)
      // The member was alive until now, so a long transfer that breaks off does not use up its `sourceGrace`.
      this.#sources.set(peer.id, this.#now())
      return isComplete
    })
  }

  /**
   * Merges the copies of these members, one at a time. Returns whether this node now has the data of all of them.
   *
   * The other members merge at the same time, so the node asks for their digests again after each merge, and skips the
   * copies that have become equal to its own. With n different copies, each node then needs about log n merges.
   */
  #mergeAll(reports: ReadonlyArray<Report>): Effect.Effect<boolean> {
    return Effect.gen({ self: this }, function*() {
      const missing = () => reports.map(({ peer }) => peer).filter(({ id }) => !this.#merged.has(id))
      const differs = ({ peer, state }: Report) =>
        state?.digest !== undefined && state.isEqual !== true && !this.#merged.has(peer.id)
      for (let answers = reports;; answers = yield* askInWaves(missing(), this.#askOne, differs)) {
        for (const { peer, state } of answers) if (state?.isEqual === true) this.#merged.add(peer.id)
        const peer = answers.find(differs)?.peer
        if (peer === undefined) return missing().length === 0
        if (!(yield* this.#parts.copies.exchange(peer, "Merge"))) {
          this.#failed.add(peer.id)
          return false
        }
        this.#merged.add(peer.id)
      }
    })
  }
}
