/**
 * Checks whether a starting node has found its cluster. The node is not ready until this check lets it go on.
 *
 * Having members is not enough. Suppose that a deploy starts two new nodes with the same wrong key. They would join
 * each other, become ready, and replace the old nodes, which have the data. So a starting node looks for a node that is
 * already ready. It asks the seed addresses in rounds, and each question (`LocalNode.queryNodeInfo`) has one of four
 * answers:
 *
 * - `Accepted`: a compatible node runs at the address. The answer says whether that node has been ready.
 * - `Refused`: the node at the address has another key, cluster name, membership protocol or version.
 * - `Absent`: the connection has failed, so probably no node runs at the address.
 * - `TimedOut`: the question has timed out, so a partition may hide a node.
 *
 * A seed can be a load balancer, which leads each connection to another node. So if only starting nodes have answered,
 * the round asks such addresses again (`askBalancersAgain`).
 *
 * `joinDecision.ts` has all rules, and `lookups.ts` finds the addresses. This file only asks, waits and reports.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import * as Stream from "effect/Stream"
import { type Address, isLoopback } from "../../../Address.ts"
import { askInWaves, shuffled } from "../../../internal/connections/hedgedRequests.ts"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import { within } from "../../../internal/time/timeLimits.ts"
import { Discovery } from "../../../membership/Discovery.ts"
import { Membership } from "../../../membership/Membership.ts"
import { discoverySeed } from "../../../membership/seedNames.ts"
import { type Answer, LocalNode } from "../../../node/LocalNode.ts"
import { Transport } from "../../../transport/Transport.ts"
import { addressesOf, type Lookup } from "../lookupResults.ts"
import { makeRepeatedLookups } from "../lookups.ts"
import * as Rules from "./joinDecision.ts"
import { findObstacle, type Obstacle } from "./obstacle.ts"
import type { ReadyList } from "./readyNodes.ts"

/** Maximum number of seed addresses that one round asks. */
const maxAddresses = 256

/** Number of members that a round asks in addition to the seeds. */
const maxMembers = 4

/** A round repeats its questions to possible load balancers for at most this many milliseconds. */
const repeatTime = 1000

/**
 * The number of repeated questions in one round, which all possible load balancers share. If a balancer chooses at
 * random among one ready node and three starting nodes, all questions miss the ready node in one of 13,000 starts.
 */
const maxRepeats = 32

export interface Options {
  readonly seeds: ReadonlyArray<Address>
  readonly joinTimeout: number
  readonly initialClusterState: Rules.InitialClusterState
}

/** The facts that the node knows about itself. They can change during the join, because the store opens meanwhile. */
interface Self {
  readonly needsCluster: () => boolean
  readonly awaitsMembers: () => boolean
  /** Opens if the node has the ready mark, which means that an earlier process has been ready with its store. */
  readonly readyMarkFound: Latch.Latch
  /** Whether a store of this node, or of one of its collections, has members of an earlier process. */
  readonly hasStoredMembers: () => boolean
}

/** Repeats the question at possible load balancers. Returns the answers of the ready nodes that it finds there. */
const askBalancersAgain = Effect.fnUntraced(
  function*(balancers: ReadonlyArray<Address>, ask: (address: Address) => Effect.Effect<Answer>) {
    if (balancers.length === 0) return []
    const repeatsOfEach = Math.ceil(maxRepeats / balancers.length)
    const askRepeatedly = (address: Address) =>
      Effect.repeat(ask(address), { until: Rules.isFromReadyNode, times: repeatsOfEach - 1 })
    const answers = yield* within(repeatTime, askInWaves(balancers, askRepeatedly, Rules.isFromReadyNode))
    return answers?.filter(Rules.isFromReadyNode) ?? []
  }
)

/** Asks the addresses that the lookups have found, and then some members. Each has `timeout` milliseconds. */
const askAround = Effect.fnUntraced(function*(
  { listed, lookups }: { readonly lookups: ReadonlyArray<Lookup>; readonly listed: ReadonlyArray<Address> },
  self: Self,
  readyNodes: ReadyList,
  timeout: number
) {
  const node = yield* LocalNode
  const discovery = Option.getOrUndefined(yield* Effect.serviceOption(Discovery))
  const running = new Set(discovery?.listsOnlyRunningNodes === true ? listed : [])
  const listing: Rules.Listing = { isRunning: (address) => running.has(address) }
  const ask = (address: Address) =>
    node.queryNodeInfo(address).pipe(
      Effect.timeout(timeout),
      Effect.orElseSucceed((): Answer => ({ _tag: "TimedOut" })),
      Effect.map((answer) => Rules.interpret(address, answer, listing))
    )

  const atSeeds = (yield* Random.shuffle(new Set(addressesOf(lookups)))).slice(0, maxAddresses)
  yield* warnOfRemoteSeeds(atSeeds)
  const atMembers = (yield* shuffled(node.members)).slice(0, maxMembers).map(({ address }) => address)
  const addresses = [...new Set([...atSeeds, ...atMembers])].filter((address) => address !== node.address)
  const answers = yield* askInWaves(addresses, ask, Rules.isReadyAcceptance)
  answers.push(...yield* askBalancersAgain(Rules.addressesToAskAgain(answers), ask))
  yield* readyNodes.tried
  const facts = { hasReadyMark: self.readyMarkFound.isOpen(), hasMembers: node.members.size > 0 }
  const interpreted = lookups.map((lookup) => Rules.interpretLookup(lookup, facts))
  return Rules.toRound(interpreted, answers, listing, node)
})

/** Begins a join at these addresses, unless this node has left the cluster. */
const beginJoin = Effect.fnUntraced(function*(addresses: ReadonlyArray<Address>) {
  const membership = yield* Membership
  if (addresses.length === 0 || (yield* membership.self).status === "Left") return
  yield* Effect.forkScoped(Effect.ignore(membership.join(addresses)), { startImmediately: true })
})

/** The decision that the node may go on. */
type Verdict = Extract<Rules.Decision, { readonly _tag: "Joined" | "NewCluster" | "GaveUp" }>

const isVerdict = (decision: Rules.Decision): decision is Verdict =>
  decision._tag === "Joined" || decision._tag === "NewCluster" || decision._tag === "GaveUp"

/**
 * Waits until the node has joined, or may go on without a ready node. After each round without a verdict, `report` gets
 * the cause of the wait, if one is known.
 */
export const checkJoin = Effect.fnUntraced(function*(
  { initialClusterState, joinTimeout, seeds }: Options,
  self: Self,
  readyNodes: ReadyList,
  report: (obstacle: Obstacle | undefined) => void
) {
  const { address, members } = yield* LocalNode
  const clock = yield* Clock.Clock
  const now = () => monotonicMillis(clock)
  const time = () => ({ now: now(), joinTimeout })
  const isMember = (id: string) => members.get(id) !== undefined
  const lookUpSeeds = yield* makeRepeatedLookups(seeds, Rules.answerTimeout)
  const startedAt = now()
  let evidence = Rules.beforeFirstRound(time())
  const changed = Latch.makeUnsafe()
  yield* (yield* Membership).changes.pipe(Stream.runForEachArray(() => changed.open), Effect.ignore, Effect.forkScoped)

  /** Whether the seeds have listed this node in any round. A `Discovery` always lists it (`discoverySeed.ts`). */
  let isSeed = seeds.includes(address) || seeds.includes(discoverySeed)
  const isOutsider = () =>
    Rules.isOutsider(initialClusterState, {
      isSeed,
      hasStoredCluster: self.readyMarkFound.isOpen() || self.hasStoredMembers()
    })
  const decide = () =>
    Rules.decide(evidence, {
      ...time(),
      isMember,
      mayClusterRun: readyNodes.mayRun,
      needsCluster: self.needsCluster(),
      awaitsMembers: self.awaitsMembers(),
      isOutsider: isOutsider()
    })
  const evidenceAfter = (decision: Rules.Decision) =>
    decision._tag === "JoinFailed" ? Rules.afterFailedJoin(evidence, decision.peer, time()) : evidence

  for (let round = 0;; round++) {
    const { version } = members
    const timeout = Rules.timeToAnswer(evidence, now())
    const asked = Effect.flatMap(lookUpSeeds(timeout), (found) => askAround(found, self, readyNodes, timeout))
    // Abandon this round if the discovery's list of ready nodes becomes empty. Those nodes have stopped, so there is no
    // point in waiting for their answers.
    const result = yield* Effect.raceFirst(asked, Effect.as(readyNodes.emptied, "Abandoned" as const))
    if (result === "Abandoned") continue
    isSeed ||= result.isSeed
    const awaitsMembers = self.awaitsMembers()
    const needsCluster = self.needsCluster()
    evidence = Rules.afterRound(evidence, result, { ...time(), awaitsMembers, needsCluster })
    const afterAnswers = decide()
    if (isVerdict(afterAnswers)) return afterAnswers
    evidence = evidenceAfter(afterAnswers)
    report(findObstacle(evidence, {
      ...time(),
      startedAt,
      seeds,
      needsCluster,
      awaitsMembers,
      hasMembers: members.size > 0,
      isOutsider: isOutsider(),
      listedNodes: readyNodes.describe()
    }))
    yield* beginJoin(Rules.addressesToJoin(result.answers, round, isMember))
    // Wait for the next round. The wait ends early if the members change, or if the last of the ready nodes stops.
    const newMembers = Effect.whileLoop({
      while: () => members.version === version,
      body: () => changed.await,
      step: () => changed.closeUnsafe()
    })
    // It also ends if the store shows that the node need not wait for a cluster, so that a restart with a disk is quick.
    const news = needsCluster || awaitsMembers ? Effect.raceFirst(newMembers, self.readyMarkFound.await) : newMembers
    const hasEmptied = yield* news.pipe(
      Effect.timeoutOption(Rules.pauseAfter(round, seeds.includes(discoverySeed), evidence, now())),
      Effect.as(false),
      Effect.raceFirst(Effect.as(readyNodes.emptied, true))
    )
    if (hasEmptied) continue
    const afterPause = decide()
    if (isVerdict(afterPause)) return afterPause
    evidence = evidenceAfter(afterPause)
  }
}, Effect.scoped)

/** Warns if the node uses a loopback address, but a seed does not. `seeds` must be IP addresses, not host names. */
const warnOfRemoteSeeds = Effect.fnUntraced(function*(seeds: ReadonlyArray<Address>) {
  const node = yield* LocalNode
  const isBound = (yield* Transport).reach === "loopback"
  const isHidden = isBound || isLoopback(node.address)
  const remote = isHidden ? seeds.find((seed) => !isLoopback(seed) && seed !== node.address) : undefined
  if (remote === undefined) return
  const cause = isLoopback(node.address) ? `has the loopback address ${node.address}` : "is bound to a loopback address"
  const remedy = "Set `host` (GOSSIP_HOST) to 0.0.0.0. If you set `advertise` (GOSSIP_ADVERTISE), use an address that "
    + "the seed can reach"
  const text = `this node ${cause}, so it cannot work with the seed ${remote} on another machine. ${remedy}`
  node.warn("loopback", text, { kind: "Loopback", severity: "Error", remedy, isActive: () => node.members.size === 0 })
})
