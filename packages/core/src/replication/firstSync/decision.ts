/**
 * The decisions of a first sync: whom the node asks, and what it does with the answers of a round. All functions are
 * pure. `firstSync.ts` does the I/O, and defines the terms _source_, _seed_ and _ready node_.
 */
import type { ReadyNodes } from "../../lifecycle/Lifecycle.ts"
import type { Member } from "../../membership/Membership.ts"
import type { Peer } from "../../node/Protocol.ts"
import type { Report } from "./copies.ts"

// All times are in milliseconds.

/**
 * The node is _patient_ during this many rounds, but for at most `patienceTime`. While it is patient, it waits for the
 * answer of each live member.
 */
export const quickRounds = 5
const patienceTime = 5000

/** Time for which the node waits for a dead or suspected member that had the data. */
export const sourceGrace = 60_000

/** The number of members that the node asks in place of the probable source, if that one is slow or missing. */
export const maxStandIns = 2

/** A member that has started within this time of this node is a _newcomer_. It probably waits for the same data. */
const joinTogether = 5000

/** The result of asking the members once. */
export interface Round {
  /** The first round has the number 0. */
  readonly number: number
  /** The time from the start of the first round to the end of this round. */
  readonly elapsed: number
  readonly reports: ReadonlyArray<Report>
  /** The result of {@link isCutOff} at the end of the round. */
  readonly isCutOff: boolean
}

/** The facts that the node knows apart from the answers of the round. */
export interface Knowledge {
  readonly now: number
  readonly memberCount: number
  /** Returns `Left` for a member that the node has forgotten. */
  readonly statusOf: (id: string) => Member["status"]
  /** The members that probably have the data, each with the last time at which it was alive. */
  readonly sources: ReadonlyMap<string, number>
  /** The members with which an exchange has failed. */
  readonly failed: ReadonlySet<string>
  /** The members whose data this node has, because it has merged their copies or found them equal. */
  readonly merged: ReadonlySet<string>
}

export type Action =
  /** Load the data from a synced member. If that succeeds, the collection is synced. */
  | { readonly _tag: "Fetch"; readonly source: Peer }
  /** Merge the copies of members that are not synced either. If that succeeds, decide again. */
  | { readonly _tag: "Merge"; readonly reports: ReadonlyArray<Report> }
  /** Ask the members again. */
  | { readonly _tag: "Wait"; readonly on: "NewMember" | "SilentMember" | "ReadyNode" | "Source" }
  /** Count as synced without a source. `missing` names an unreachable member that may have further data. */
  | { readonly _tag: "Done"; readonly missing: string | undefined }

// -----------------------------------------------------------------------------
// what to do after a round
// -----------------------------------------------------------------------------

/** Returns the action of the first rule that applies. */
export const decide = (round: Round, { failed, memberCount, merged, now, sources, statusOf }: Knowledge): Action => {
  const { reports } = round
  const isPatient = round.number < quickRounds && round.elapsed < patienceTime
  // A suspected member does not count as alive. This node could otherwise wait for it forever, because `ClusterBus`
  // declares no member dead without a majority.
  const isAlive = (id: string) => statusOf(id) === "Alive"
  const mayReturn = (id: string) => statusOf(id) !== "Left"

  // 1. Fetch from a synced member. If an exchange has failed with each of them, each round tries the next one.
  const synced = reports.filter(({ state }) => state?.copy === "Synced").map(({ peer }) => peer)
  const source = synced.find(({ id }) => !failed.has(id)) ?? synced[round.number % synced.length]
  if (source !== undefined) return { _tag: "Fetch", source }

  // 2. Merge the copies of the members that are not synced either, because each may have entries from its own store.
  const syncing = reports.filter(({ state }) => state?.copy === "Syncing")
  if (syncing.some(({ peer }) => !merged.has(peer.id))) return { _tag: "Merge", reports: syncing }

  // 3. Ask the members that have joined during this round.
  if (isPatient && memberCount > reports.length) return { _tag: "Wait", on: "NewMember" }

  // 4. Wait for a live member that has not answered. If no member has answered, this node knows nothing about the data,
  // and so waits even after its patience has ended.
  const silent = reports.filter(({ state }) => state === undefined).map(({ peer }) => peer.id)
  const areAllSilent = silent.length === reports.length
  if (silent.some(isAlive) && (isPatient || areAllSilent)) return { _tag: "Wait", on: "SilentMember" }

  // 5. Wait while an unreachable ready node may have the data.
  if (round.isCutOff) return { _tag: "Wait", on: "ReadyNode" }

  // 6. Wait for a member that had the data, while it is alive or may soon be back.
  for (const [id, aliveAt] of sources) {
    if (isAlive(id) || (mayReturn(id) && now - aliveAt < sourceGrace)) return { _tag: "Wait", on: "Source" }
  }

  // 7. No member that this node can reach has further data.
  return { _tag: "Done", missing: [...silent, ...sources.keys()].find(mayReturn) }
}

type ReadyList = Pick<ReadyNodes, "mayRun" | "includes" | "areAmong">

/**
 * Selects the answers of ready nodes. The seed has said at the join that it is ready, so its answer counts too, unless
 * that answer is `Syncing`. In that case, a new process that is not ready may have taken the name of the seed.
 */
export const ofReadyNodes = (reports: ReadonlyArray<Report>, readyNodes: ReadyList, seed: string | undefined) =>
  reports.filter(({ peer, state }) =>
    state !== undefined && (readyNodes.includes(peer) || (peer.id === seed && state.copy !== "Syncing"))
  )

/**
 * Returns whether an unreachable ready node may have the data, although no member has answered `Synced`. That is ruled
 * out if every ready node has answered, or if one answer of a ready node is conclusive. An answer is conclusive unless
 * it comes from:
 *
 * - A node that is leaving or has closed the collection. It may have handed its data over to an unreachable node.
 * - A node that runs without `Gossip.provideNode` (`isPlain`). Such a node can be ready before it opens the collection.
 */
export const isCutOff = (reports: ReadonlyArray<Report>, readyNodes: ReadyList, seed: string | undefined): boolean => {
  if (!readyNodes.mayRun || reports.some(({ state }) => state?.copy === "Synced")) return false
  const ready = ofReadyNodes(reports, readyNodes, seed)
  const isConclusive = ({ state }: Report) => state?.isLeaving === false && state.isPlain !== true
  return !ready.some(isConclusive) && !readyNodes.areAmong(ready.map(({ peer }) => peer.id))
}

/**
 * Returns the members that probably have the data after a round, each with the last time at which it was alive.
 *
 * A member that answers `Synced` becomes a source. A member that gives any other answer is no longer a source. A source
 * that has not answered remains a source, and its `sourceGrace` begins only when it is no longer alive.
 */
export const sourcesAfter = (
  reports: ReadonlyArray<Report>,
  { now, sources, statusOf }: Pick<Knowledge, "now" | "sources" | "statusOf">
): Map<string, number> => {
  const result = new Map(sources)
  for (const { peer: { id }, state } of reports) {
    if (state?.copy === "Synced") result.set(id, now)
    else if (state !== undefined) result.delete(id)
    else if (result.has(id) && statusOf(id) === "Alive") result.set(id, now)
  }
  return result
}

// -----------------------------------------------------------------------------
// whom to ask
// -----------------------------------------------------------------------------

/**
 * Returns the order in which a round asks the members: first the seed and the sources, and last the members with which
 * an exchange has failed. This order only saves time, because a round without a synced member asks all members.
 */
export const orderToAsk = (
  peers: ReadonlyArray<Peer>,
  seed: string | undefined,
  { failed, sources }: Pick<Knowledge, "failed" | "sources">
): { readonly ordered: ReadonlyArray<Peer>; readonly hasProbableSource: boolean } => {
  const working = peers.filter(({ id }) => !failed.has(id))
  const isProbable = ({ id }: Peer) => sources.has(id) || id === seed
  const probable = working.filter(isProbable)
  const others = working.filter((peer) => !isProbable(peer))
  return {
    ordered: [...probable, ...others, ...peers.filter(({ id }) => failed.has(id))],
    hasProbableSource: probable.length > 0
  }
}

/** The start times of this node and of its peers. The first incarnation of a member is the time of its start. */
export interface Starts {
  readonly own: number
  readonly of: (peer: Peer) => number
}

const isNewcomer = (peer: Peer, starts: Starts): boolean => Math.abs(starts.of(peer) - starts.own) < joinTogether

/**
 * Selects the peers that may have data which the seed lacks, in the order in which to ask them:
 *
 * 1. The peers that have started before the seed.
 * 2. The younger peers, the oldest first, because a wrong clock can make an old peer look young. Newcomers are left out,
 *    so that nodes that join together do not all ask each other. If the result would then be empty, it contains
 *    the oldest newcomer.
 */
export const secondSources = (seed: Peer, peers: ReadonlyArray<Peer>, starts: Starts): ReadonlyArray<Peer> => {
  const others = peers.filter(({ id }) => id !== seed.id)
  const older = others.filter((peer) => starts.of(peer) <= starts.of(seed))
  const younger = others.filter((peer) => starts.of(peer) > starts.of(seed)).sort((a, b) => starts.of(a) - starts.of(b))
  const oldest = older[0] ?? younger[0]
  return [...older, ...younger.filter((peer) => !isNewcomer(peer, starts) || peer === oldest)]
}

/** Selects the peers in this node's zone to ask for a copy. Newcomers come last, and the node asks only a few of them. */
export const nearSources = (near: ReadonlyArray<Peer>, starts: Starts): ReadonlyArray<Peer> => [
  ...near.filter((peer) => !isNewcomer(peer, starts)),
  ...near.filter((peer) => isNewcomer(peer, starts)).slice(0, maxStandIns)
]
