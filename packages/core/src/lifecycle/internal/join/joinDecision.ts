/**
 * Decides whether a starting node has found its cluster. This file has all rules of the join, as pure functions.
 * `joinCheck.ts` asks the seeds in rounds, and explains the four kinds of answers. A peer counts as _ready_ if it has
 * been ready and has not left.
 *
 * After each round, the first of these rules that applies decides (`decide`):
 *
 * 1. If a ready node accepts this node, this node goes on once that node is one of its members.
 * 2. If there is an outage, or `Discovery` lists nodes that have been ready (`readyNodes.ts`), this node keeps asking,
 *    because a cluster with data may exist. In an _outage_, the node cannot learn whom to ask: its discovery fails, or
 *    a lookup fails and no seed has an address. The node also keeps asking if the operator has said that the cluster
 *    exists (`Lifecycle.needsCluster`). And an _outsider_ keeps asking until it has joined a node, because its seeds may
 *    be wrong (`isOutsider`).
 * 3. If a ready node has refused this node within the last `joinTimeout`, this node keeps asking.
 * 4. If members may run that the seeds do not list (`mayOmitMembers`), a deployed node without the ready mark keeps
 *    asking until a deadline, normally `joinTimeout` after its start. Such members look for their seeds, and the next
 *    round asks them.
 * 5. If no question has timed out, and this node has joined another starting node or has nobody to ask, the cluster is
 *    new. This node goes on. A failed lookup counts as a question that has timed out.
 * 6. Otherwise this node keeps asking until the deadline. It then goes on with the members that it has found, or alone.
 *
 * The sections below `decide` say what the answers of a round mean, how they add up to the evidence, and what the node does
 * next. `obstacle.ts` says what it reports while it waits.
 */
import { type Address, isNumeric } from "../../../Address.ts"
import { discoverySeed } from "../../../membership/seedNames.ts"
import type { Answer } from "../../../node/LocalNode.ts"
import { addressesOf, describeFailure, hasDiscoveryFailed, type Lookup } from "../lookupResults.ts"

// All times are in milliseconds.

/** After a ready node has first accepted this node, the join gets at least this long, even if `joinTimeout` is less. */
const minJoinTime = 5000

/** Time that a round waits for the discovery, for DNS or for a node. */
export const answerTimeout = 5000

/** The pauses after the first rounds. The last one applies to all later rounds. */
const pauses = [1000, 2000, 4000, 5000]

/**
 * With `Discovery`, the first pause applies to this many further rounds. Crashed nodes soon drop out of the
 * discovery's list, and the node should notice that quickly.
 */
const discoveryRounds = 8

export type InitialClusterState = "unknown" | "new" | "existing"

type Acceptance = Extract<Answer, { readonly _tag: "Accepted" }>

/** The result of one round. */
export interface Round {
  readonly answers: ReadonlyArray<Answer>
  /** The cause of an outage, if there is one, such as "DNS fails for shop-nodes:7946". */
  readonly outage: string | undefined
  /** Whether the seeds lead to this node (`listsNode`). */
  readonly isSeed: boolean
}

/** The results of the rounds so far. */
export interface Evidence {
  /** The answers of the last round. */
  readonly answers: ReadonlyArray<Answer>
  /** The time at which the last round has ended. */
  readonly updatedAt: number
  /** The time at which the node stops waiting, by rule 1, 3, 4 or 6. */
  readonly deadline: number
  /** Whether this node has been a seed in any round, or has reached one. Only from then on can members find it. */
  readonly canBeFound: boolean
  /** The end of the first round in which a node has answered, if there has been one. */
  readonly firstContact: number | undefined
  /** Whether a ready node has accepted this node in any round. */
  readonly wasAccepted: boolean
  /** A sentence about the last refusal by a ready node, if there has been one. */
  readonly refusal: string | undefined
  /** The outage in the last round, and the time since which each round has had one. */
  readonly outage: { readonly cause: string; readonly since: number } | undefined
}

/** The facts that the node knows apart from the answers. */
export interface Situation {
  readonly now: number
  readonly joinTimeout: number
  readonly isMember: (id: string) => boolean
  /** Whether the discovery lists nodes that have been ready, or has not been read yet. */
  readonly mayClusterRun: boolean
  /** See `Lifecycle.needsCluster`. */
  readonly needsCluster: boolean
  /** See {@link isOutsider}. */
  readonly isOutsider: boolean
  /** Whether rule 4 applies to this node. */
  readonly awaitsMembers: boolean
}

export type Time = Pick<Situation, "now" | "joinTimeout">

export type Decision =
  /** The node goes on. `introducer` is the name of the ready member that has accepted it. */
  | { readonly _tag: "Joined"; readonly introducer: string }
  /** The node goes on, because no ready node exists. */
  | { readonly _tag: "NewCluster" }
  /** The node goes on, although it has waited in vain for a ready node. */
  | { readonly _tag: "GaveUp" }
  /** A ready node answers, but has not become a member by the deadline. The node must call `afterFailedJoin`. */
  | { readonly _tag: "JoinFailed"; readonly peer: string }
  | { readonly _tag: "KeepAsking" }

const keepAsking: Decision = { _tag: "KeepAsking" }

const acceptances = (answers: ReadonlyArray<Answer>) => answers.filter((answer) => answer._tag === "Accepted")

export const findReadyAcceptance = (answers: ReadonlyArray<Answer>) =>
  acceptances(answers).find(({ hasBeenReady }) => hasBeenReady)

const findReadyRefusal = (answers: ReadonlyArray<Answer>) =>
  answers.filter((answer) => answer._tag === "Refused").find(({ hasBeenReady }) => hasBeenReady)

/**
 * Returns whether a node must not go on alone, because its own seeds do not list it. As in Cassandra, only a seed node
 * starts a cluster by itself. A node whose store shows an earlier cluster does so too, because it has data.
 */
export const isOutsider = (
  initialClusterState: InitialClusterState,
  { hasStoredCluster, isSeed }: { readonly hasStoredCluster: boolean; readonly isSeed: boolean }
): boolean => initialClusterState !== "new" && !isSeed && !hasStoredCluster

/**
 * Returns whether members may run that the seeds do not list. A single host name counts as the name of a service that
 * lists all its processes, as in Kubernetes. So does a `Discovery`.
 */
export const mayOmitMembers = (seeds: ReadonlyArray<Address>): boolean => {
  const listed = [...new Set(seeds)].filter((seed) => seed !== discoverySeed)
  return listed.length > 1 || listed.some(isNumeric)
}

/** Applies the rules at the top of this file. */
export const decide = (evidence: Evidence, situation: Situation): Decision => {
  const { awaitsMembers, isMember, isOutsider, mayClusterRun, needsCluster, now } = situation
  const { answers } = evidence
  const isLate = now >= evidence.deadline

  // 1. A ready node accepts this node.
  const ready = findReadyAcceptance(answers)
  if (ready !== undefined) {
    if (isMember(ready.id)) return { _tag: "Joined", introducer: ready.id }
    return isLate ? { _tag: "JoinFailed", peer: ready.id } : keepAsking
  }

  // 2. The node cannot rule out a running cluster.
  if (evidence.outage !== undefined || mayClusterRun || needsCluster) return keepAsking
  const hasMet = acceptances(answers).some(({ id }) => isMember(id))
  if (isOutsider && !hasMet) return keepAsking

  // 3. A ready node refuses this node, or has recently done so.
  if (findReadyRefusal(answers) !== undefined || (evidence.refusal !== undefined && !isLate)) return keepAsking

  // 4. The seeds may have restarted together, beside members that have the data.
  if (awaitsMembers && !isLate) return keepAsking

  // 5. The cluster is new. This rule does not apply if a question has timed out, because a partition may hide the ready
  // nodes. The starting nodes would then form a second, empty cluster.
  const hasMetOrIsAlone = hasMet || answers.length === 0
  if (hasMetOrIsAlone && answers.every(({ _tag }) => _tag !== "TimedOut")) return { _tag: "NewCluster" }

  // 6. The node waits for a ready node until the deadline.
  return isLate ? { _tag: "GaveUp" } : keepAsking
}

// -----------------------------------------------------------------------------
// the meaning of the answers
// -----------------------------------------------------------------------------

/** The discovery's facts about other nodes. Most kinds of discovery have none, and the function returns false. */
export interface Listing {
  /** Whether a node runs at this address or host name. */
  readonly isRunning: (address: Address) => boolean
}

/** Corrects the answer from an address with the discovery's facts. */
export const interpret = (address: Address, answer: Answer, listing: Listing): Answer => {
  // A firewall can refuse the connections to a running node, so that node may be hidden, as after a timeout.
  if (answer._tag === "Absent" && listing.isRunning(address)) return { _tag: "TimedOut" }
  return answer
}

/**
 * Counts a failure of DNS as a name that does not exist, if the node has the ready mark and has found a member. So nodes that
 * have met through their disks restart while DNS is down. Without a member, the node waits for DNS, because its store may
 * be much older than the running nodes.
 */
export const interpretLookup = (
  lookup: Lookup,
  { hasMembers, hasReadyMark }: { readonly hasMembers: boolean; readonly hasReadyMark: boolean }
): Lookup => {
  const hasDnsFailed = lookup._tag === "Failed" && lookup.name !== discoverySeed
  return hasDnsFailed && hasReadyMark && hasMembers ? { _tag: "NotFound", name: lookup.name } : lookup
}

/**
 * Returns the cause of an outage, if there is one. One failed lookup beside a seed with an address is no outage, because
 * some name servers, such as that of Docker, can fail for the name of each container that does not run. The last node of
 * a cluster could then never restart.
 */
const findOutage = (lookups: ReadonlyArray<Lookup>): string | undefined =>
  hasDiscoveryFailed(lookups) || addressesOf(lookups).length === 0 ? describeFailure(lookups) : undefined

/** Returns whether the seeds of a round lead to this node, by its address or through a forwarded port. */
const listsNode = (
  lookups: ReadonlyArray<Lookup>,
  answers: ReadonlyArray<Answer>,
  own: { readonly id: string; readonly address: Address }
): boolean =>
  addressesOf(lookups).includes(own.address) ||
  acceptances(answers).some(({ id }) => id === own.id)

/** Combines the lookups of a round with its answers, which have passed through {@link interpret}. */
export const toRound = (
  lookups: ReadonlyArray<Lookup>,
  answers: ReadonlyArray<Answer>,
  listing: Listing,
  own: { readonly id: string; readonly address: Address }
): Round => {
  // A node can reach itself through a load balancer, which says nothing about the others. But a ready node with this
  // name is another process.
  const isOwn = (answer: Answer) => answer._tag === "Accepted" && answer.id === own.id && !answer.hasBeenReady
  // A name that does not exist counts like an address without a node, and a failed lookup like a timeout.
  const ofNames = lookups
    .filter(({ _tag }) => _tag !== "Found")
    .map(({ _tag, name }) => interpret(name, { _tag: _tag === "NotFound" ? "Absent" : "TimedOut" }, listing))
  return {
    answers: [...answers.filter((answer) => !isOwn(answer)), ...ofNames],
    outage: findOutage(lookups),
    isSeed: listsNode(lookups, answers, own)
  }
}

// -----------------------------------------------------------------------------
// the evidence
// -----------------------------------------------------------------------------

export const beforeFirstRound = ({ joinTimeout, now }: Time): Evidence => ({
  answers: [],
  updatedAt: now,
  deadline: now + joinTimeout,
  canBeFound: false,
  firstContact: undefined,
  wasAccepted: false,
  refusal: undefined,
  outage: undefined
})

/** Adds the result of a round. Each sign of a running cluster gives the node a new deadline. */
export const afterRound = (
  before: Evidence,
  { answers, isSeed, outage }: Round,
  { awaitsMembers, joinTimeout, needsCluster, now }: Time & Pick<Situation, "awaitsMembers" | "needsCluster">
): Evidence => {
  let { deadline, refusal } = before
  // The time of an outage does not count, because the node has not been able to ask the other nodes. The wait does not
  // begin anew, because a name server that fails now and then would otherwise keep the node unready for ever.
  if (outage !== undefined) deadline += now - before.updatedAt
  // Members look only for seeds. So the wait of any other node begins when it meets one, however long it has run before.
  const hasMetSeed = acceptances(answers).length > 0
  const beginsWait = needsCluster || (awaitsMembers && !isSeed && !before.canBeFound)
  if (beginsWait && hasMetSeed && before.firstContact === undefined) deadline = Math.max(deadline, now + joinTimeout)
  const isAccepted = findReadyAcceptance(answers) !== undefined
  const refuser = findReadyRefusal(answers)
  // Only the first acceptance moves the deadline. Otherwise the node would never report a join that keeps failing.
  if (isAccepted && !before.wasAccepted) deadline = now + Math.max(joinTimeout, minJoinTime)
  if (!isAccepted && refuser !== undefined) {
    refusal = `the ready node at ${refuser.address} refuses this node: ${refuser.problem}`
    deadline = now + joinTimeout
  }
  return {
    answers,
    updatedAt: now,
    deadline,
    canBeFound: before.canBeFound || isSeed || hasMetSeed,
    firstContact: before.firstContact ?? (hasMetSeed ? now : undefined),
    wasAccepted: before.wasAccepted || isAccepted,
    refusal,
    outage: outage === undefined ? undefined : { cause: outage, since: before.outage?.since ?? now }
  }
}

/** Counts a failed join with a ready node as a refusal by that node. */
export const afterFailedJoin = (before: Evidence, peer: string, { joinTimeout, now }: Time): Evidence => ({
  ...before,
  refusal: `the ready node ${peer} answers, but the join fails. Check the names and clocks of both nodes`,
  deadline: now + joinTimeout
})

// -----------------------------------------------------------------------------
// the next step
// -----------------------------------------------------------------------------

/** Returns whether the node has no seed apart from its own address. */
export const hasNobodyToAsk = (seeds: ReadonlyArray<Address>, ownAddress: Address): boolean =>
  seeds.every((seed) => seed === ownAddress)

/** Returns whether an answer ends the questions of a round, because rule 1 will apply. */
export const isReadyAcceptance = (answer: Answer): boolean => answer._tag === "Accepted" && answer.hasBeenReady

/** Returns whether a ready node has answered, whether it accepts this node or not. */
export const isFromReadyNode = (answer: Answer): boolean =>
  (answer._tag === "Accepted" || answer._tag === "Refused") && answer.hasBeenReady

/** Returns whether a node has answered at an address that is not its own, such as that of a load balancer. */
const isForwarded = ({ address, advertised }: Acceptance): boolean => address !== advertised

/**
 * Returns the addresses that the round must ask again, because a load balancer may hide a ready node there.
 *
 * For example, a balancer leads to one ready node and to this node. The first question reaches this node itself, which
 * would then believe that it is the first of its cluster. The next question reaches the ready node.
 */
export const addressesToAskAgain = (answers: ReadonlyArray<Answer>): ReadonlyArray<Address> =>
  answers.some(isFromReadyNode) ? [] : acceptances(answers).filter(isForwarded).map(({ address }) => address)

/**
 * Returns the addresses at which to join a node that has answered but is not a member, for example because it has
 * started after this node. The membership protocol would join it only at its next retry.
 *
 * In round 0, the first join of the membership protocol is still under way, so a second one is normally not needed. But
 * a load balancer may have led that join to another node, and may do so again. So a ready node behind a balancer is
 * joined at once, and also at its own address.
 */
export const addressesToJoin = (
  answers: ReadonlyArray<Answer>,
  round: number,
  isMember: Situation["isMember"]
): ReadonlyArray<Address> => {
  const peer = acceptances(answers).at(-1)
  if (peer === undefined || isMember(peer.id)) return []
  if (peer.hasBeenReady && isForwarded(peer)) return [peer.address, peer.advertised]
  return round === 0 ? [] : [peer.address]
}

/** Shortens a wait, so that it ends at the deadline. */
const untilDeadline = (wait: number, { deadline }: Evidence, now: number): number =>
  now < deadline ? Math.min(wait, Math.ceil(deadline - now)) : wait

/** Returns the time that the next round waits for each answer. It is at least 1 s, even just before the deadline. */
export const timeToAnswer = (evidence: Evidence, now: number): number =>
  Math.max(1000, untilDeadline(answerTimeout, evidence, now))

/** Returns the pause after a round. The first round has the number 0. */
export const pauseAfter = (round: number, hasDiscovery: boolean, evidence: Evidence, now: number): number => {
  const step = Math.max(0, hasDiscovery ? round - discoveryRounds : round)
  return untilDeadline(pauses[Math.min(step, pauses.length - 1)]!, evidence, now)
}
