/**
 * Hands off the data and the messages of a leaving node to a member that stays, and then announces the leave.
 *
 * Each feature registers its data as a `Handoff`. Suppose that a node stops with writes that no other node has yet:
 *
 * 1. If the node has not joined its cluster yet, it waits up to 5 s for the join.
 * 2. It hands off the writes to a member that stays (`handoff.ts`).
 * 3. If the result is `Unwanted`, because no such member has opened the collection, the node tries again as long as a
 *    member is still starting.
 * 4. If the result is `Last`, because all other members leave or have left, the node contacts the dead members and the
 *    seeds (`seedSearch.ts`), and tries once more. If a lookup of the seeds fails, the node cannot know that it is the last, and says so.
 * 5. If no member is reachable, the node keeps contacting the dead members that it has heard recently, because the
 *    network may return.
 *
 * These steps and the announcement share the time limit `leaveTimeout`. If data may be lost, the node logs that
 * (`handoffOutcome.ts`).
 */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Random from "effect/Random"
import { type Address, parts } from "../../../Address.ts"
import { ownServices } from "../../../internal/application/ownServices.ts"
import { startConditions } from "../../../internal/application/startPhase.ts"
import { addUntilClosed } from "../../../internal/collections/addUntilClosed.ts"
import { logFailure } from "../../../internal/errors/logFailure.ts"
import { ReportDefect } from "../../../internal/errors/reportDefect.ts"
import { monotonicMillis } from "../../../internal/time/monotonicTime.ts"
import { makeTimeBudget } from "../../../internal/time/shutdownBudget.ts"
import { TestkitAdvancesClock, within } from "../../../internal/time/timeLimits.ts"
import { isLive, type Member, Membership } from "../../../membership/Membership.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import type { Handoff } from "../../Lifecycle.ts"
import type { Startup } from "../join/startup.ts"
import { makeEarlyHandoffs } from "./earlyHandoffs.ts"
import { type HandoffResult, handOffToStayingMember, handOffToZones } from "./handoff.ts"
import { describeLoss, describeOutcome, type Outcome, problems } from "./handoffOutcome.ts"
import { hasLeft, maxMembershipWait, once } from "./membershipWaits.ts"
import { makeSeedSearch, type SeedSearch, seedTimeout } from "./seedSearch.ts"
import { makeWaitNotice } from "./waitNotice.ts"

/** Time between two attempts to hand off data to members that are starting or unreachable, in milliseconds. */
const pollInterval = 200

/**
 * A leaving node waits for a dead member only if it has heard that member within this many milliseconds before the
 * handoff. Nodes remember a dead member for a day, and its death must not slow each stop in that time.
 */
const recentContactTime = 60_000

/** The longest time for which the transport with TLS holds a datagram back, in milliseconds. */
const maxTransportDelay = 5000

export interface Options {
  readonly seeds: ReadonlyArray<Address>
  readonly leaveTimeout: number
}

/** Returns the names of the other members that this node has heard recently, and that have not left. */
const findRecentMembers = Effect.fnUntraced(function*(node: LocalNode["Service"], membership: Membership["Service"]) {
  const isRecent = ({ id, status }: Member) => status !== "Left" && node.timeSinceContact(id) < recentContactTime
  return new Set((yield* membership.knownMembers).filter(isRecent).map(({ id }) => id))
})

/** Returns whether the member that this node has heard last is dead. If it has heard none, any dead member counts. */
const isLastHeardDead = (node: LocalNode["Service"], members: ReadonlyArray<Member>): boolean => {
  const contacts = members.map(({ id, status }) => ({ status, age: node.timeSinceContact(id) }))
  const latest = contacts.reduce((youngest, { age }) => Math.min(youngest, age), Infinity)
  return contacts.some(({ age, status }) => age === latest && status === "Dead")
}

/**
 * Returns whether the last node may only be cut off from a member that it takes for dead. That is so if the member that
 * it has heard last is dead. If it has heard a leaving member later, its own network still worked, so it takes the deaths
 * for real. But any dead member counts if its attempt to reach them has timed out.
 *
 * A member at the same IP address can be heard without a network. So the node also looks at the member that it has heard
 * last among those at other addresses.
 */
const mayBeCutOff = (node: LocalNode["Service"], members: ReadonlyArray<Member>, hasTimedOut: boolean): boolean => {
  const others = members.filter(({ id }) => id !== node.id)
  if (hasTimedOut) return others.some(({ status }) => status === "Dead")
  const remote = others.filter(({ address }) => parts(address).host !== parts(node.address).host)
  return isLastHeardDead(node, others) || isLastHeardDead(node, remote)
}

/**
 * Returns a function that runs a handoff. If this node has not joined yet, or finds no member that
 * stays, the function first tries to reach the rest of the cluster. The top of this file lists the steps.
 */
const makeAttempt = Effect.fnUntraced(function*(
  seedSearch: SeedSearch,
  { isRefused, service: startup }: Startup,
  handOffToMembers: (handoff: Handoff) => Effect.Effect<HandoffResult>
) {
  const node = yield* LocalNode
  const membership = yield* Membership
  const isIsolated = () => startup.isJoining() && node.members.size === 0
  const joined = yield* once(within(maxMembershipWait, startup.joined))
  const meetOthers = yield* once(rejoinDeadMembers(node, membership, () => true))

  /** Steps 2 and 3: a member that is still starting may open the collection soon. */
  const handOffWhileMembersStart = Effect.fnUntraced(function*(tryMembers: Effect.Effect<HandoffResult>) {
    while (true) {
      const result = yield* tryMembers
      if (result !== "Unwanted" || !(yield* hasStartingMember(membership))) return result
      yield* Effect.sleep(pollInterval)
    }
  })

  /** Step 4. If a dead member may still run behind a partition, the result is `Unreachable` instead of `Last`. */
  const handOffAfterSearch = Effect.fnUntraced(
    function*(tryMembers: Effect.Effect<HandoffResult>): Effect.fn.Return<HandoffResult> {
      const [meeting] = yield* Effect.all([Effect.exit(meetOthers), seedSearch.meetAll], { concurrency: 2 })
      const mayDeadMemberRun = Exit.isSuccess(meeting) && meeting.value
      const result = yield* tryMembers
      return result === "Last" && mayDeadMemberRun ? "Unreachable" : result
    }
  )

  /** Step 5. The caller interrupts this loop when `leaveTimeout` has passed. */
  const handOffWhenReachable = Effect.fnUntraced(function*(
    tryMembers: Effect.Effect<HandoffResult>,
    recentMembers: ReadonlySet<string>
  ): Effect.fn.Return<HandoffResult> {
    while (!node.directory.isTransportClosed()) {
      const mayDeadMemberRun = yield* rejoinDeadMembers(node, membership, (id) => recentMembers.has(id))
      const result = yield* tryMembers
      if (result === "HandedOff" || result === "Unwanted") return result
      if (result === "Unreachable") continue
      // No live member is left, so only a dead one that returns can take the data.
      if (!mayDeadMemberRun) break
      yield* Effect.sleep(pollInterval)
    }
    return "Unreachable"
  })

  return Effect.fnUntraced(function*(handoff: Handoff) {
    if (!isRefused() && isIsolated()) yield* Effect.exit(joined)
    if (isRefused() || isIsolated()) return "NotJoined" as const
    // If no seed is a member, join the seeds first, so that they can get the data too. For example, the only seed has
    // just restarted, and has become ready without data before the other nodes have found it. If the remaining nodes
    // left without joining it, new nodes would find only that empty seed.
    yield* seedSearch.meetIfUnknown
    const recentMembers = yield* findRecentMembers(node, membership)
    const tryMembers = handOffToMembers(handoff)
    const first = yield* handOffWhileMembersStart(tryMembers)
    const afterSearch = first === "Last" ? yield* handOffAfterSearch(tryMembers) : first
    return afterSearch === "Unreachable" ? yield* handOffWhenReachable(tryMembers, recentMembers) : afterSearch
  }, Effect.raceFirst(Effect.orElseSucceed(node.failure, () => "Ended" as const)))
})

/**
 * Returns the handoff functions of `Lifecycle`, and a `Membership` whose `leave` runs all handoffs first. The
 * effect `depart` hands off and leaves when the node shuts down. Its result says whether a member has taken data, and
 * no other handoff has failed.
 */
export const make = Effect.fnUntraced(function*({ leaveTimeout, seeds }: Options, startup: Startup) {
  const node = yield* LocalNode
  const membership = yield* Membership
  const clock = yield* Clock.Clock
  const reportDefect = yield* ReportDefect
  // A handoff runs with the services of the node, but its caller decides who advances a `TestClock`. For example, a test
  // can open and close a map itself, and the testkit then does not advance the clock.
  const asOwner = yield* ownServices()
  const asNode = (effect: Effect.Effect<void>): Effect.Effect<void> =>
    TestkitAdvancesClock.use((advances) => asOwner(Effect.provideService(effect, TestkitAdvancesClock, advances)))
  // Add a condition to `Readiness` that is met while the node stays. `updateLeaving` uses it to make the node unready as
  // soon as the node begins to leave. Users see it as `joined`, like the condition of the start, because both say
  // whether the node is a part of its cluster.
  const staying = yield* Effect.tap(startup.readiness.add(startConditions.join, ""), ({ met }) => met)
  const waitNotice = yield* makeWaitNotice(leaveTimeout)
  const handOffToMembers = (handoff: Handoff) =>
    handOffToStayingMember(waitNotice.track(handoff), node, (id) => hasLeft(membership, id))
  const seedSearch = yield* makeSeedSearch(seeds)
  const attempt = yield* makeAttempt(seedSearch, startup, handOffToMembers)
  const inBudget = makeTimeBudget(clock, leaveTimeout)
  const handoffs = new Set<Handoff>()
  const handOffOnce = yield* makeEarlyHandoffs(handoffs, (handoff) => within(leaveTimeout, handOffToMembers(handoff)))
  let isLeaving = false
  /** The number of leaves that have begun and not ended. The leave of a shutdown never ends. */
  let runningLeaves = 0
  let leavingSince = Infinity
  /** The time of the latest handoff that has succeeded. */
  let handedOffAt = -Infinity
  /** Whether a handoff has ever logged a warning or an error. */
  let hasFailed = false
  /** The names of the data that no disk has, and whose handoff has failed before the join. */
  const lostBeforeJoin = new Set<string>()
  const { isJoining } = startup.service

  const handOff = Effect.fnUntraced(function*(handoff: Handoff) {
    if (hasLeft(membership, node.id) || handoff.isEmpty()) return
    const wasAlone = node.members.size === 0 && (yield* membership.hasJoined)
    const recentMembers = yield* findRecentMembers(node, membership)
    const outcomeAtTimeout = (): Outcome => {
      const hasStayedAlone = wasAlone && node.members.size === 0
      if (!hasStayedAlone) return "Late"
      return recentMembers.size === 0 ? "Last" : "Unreachable"
    }
    const candidates = Effect.sync(() => [...recentMembers].filter((id) => id !== node.id && !hasLeft(membership, id)))
    const watchedAttempt = Effect.raceFirst(
      handOffOnce(handoff, attempt(handoff)),
      waitNotice.watch(handoff, candidates)
    )
    const result = yield* inBudget(watchedAttempt)
    const hasTimedOut = result === undefined
    const outcome = hasTimedOut ? outcomeAtTimeout() : result
    if (outcome === "HandedOff") handedOffAt = monotonicMillis(clock)
    if (outcome === "HandedOff" && handoff.isForEachZone === true) {
      yield* inBudget(within(leaveTimeout / 2, handOffToZones(handoff, node)))
    }
    if (outcome === "HandedOff" || node.directory.isTransportClosed()) return
    const line = describeOutcome(handoff, outcome, {
      lookupFailure: seedSearch.failure(),
      mayBeCutOff: mayBeCutOff(node, yield* membership.knownMembers, hasTimedOut)
    })
    if (line === undefined) return
    hasFailed = true
    if (isJoining() && handoff.storage !== "Disk") lostBeforeJoin.add(handoff.name)
    yield* Effect.logWithLevel(line.level)(line.text)
  })
  const run = (handoff: Handoff) =>
    handOff(handoff).pipe(
      Effect.catchDefect((defect) => {
        hasFailed = true
        reportDefect(`the handoff of ${handoff.name}`, Cause.die(defect))
        return logFailure(describeLoss(handoff, problems.Defect), Cause.die(defect))
      }),
      Effect.annotateLogs({ node: node.id }),
      asNode
    )

  const updateLeaving = () => {
    if (!isLeaving) leavingSince = monotonicMillis(clock)
    isLeaving = runningLeaves > 0 || hasLeft(membership, node.id)
    staying.setUnsafe(isLeaving ? "this node has left the cluster" : undefined)
  }
  const countLeaves = (change: 1 | -1) =>
    Effect.sync(() => {
      runningLeaves += change
      updateLeaving()
    })
  const runAll = Effect.suspend(() => Effect.forEach([...handoffs], run, { concurrency: "unbounded", discard: true }))
  const announce = inBudget(within(maxMembershipWait, Effect.ignore(membership.leave)))
  const depart = Effect.gen(function*() {
    yield* countLeaves(1)
    yield* runAll
    yield* announce
    // Also count the handoffs from shortly before the leave, because the maps of an application close before its node.
    return { hasHandedOff: !hasFailed && handedOffAt >= leavingSince - leaveTimeout }
  })

  return {
    service: {
      leaveTimeout,
      isLeaving: () => isLeaving,
      addHandoff: (handoff: Handoff) => addUntilClosed(handoffs, handoff),
      runHandoff: run,
      findUnsent: (transport: "Sent" | "Behind") => {
        if (node.members.size === 0 && !isJoining()) return []
        const sentUntil = transport === "Sent" ? Infinity : monotonicMillis(clock) - maxTransportDelay
        const isLost = ({ hasUnsent, storage }: Handoff) => storage !== "Disk" && hasUnsent?.(sentUntil) === true
        return [...handoffs].filter(isLost).map(({ name }) => name)
      },
      findLostBeforeJoin: () => isJoining() ? [...lostBeforeJoin] : [],
      reportFailedHandoff: () => {
        hasFailed = true
      }
    },
    depart,
    membership: Membership.of({
      ...membership,
      leave: Effect.acquireUseRelease(
        countLeaves(1),
        () => Effect.andThen(runAll, membership.leave),
        () => countLeaves(-1)
      ),
      join: (seeds) => Effect.ensuring(membership.join(seeds), Effect.sync(updateLeaving))
    })
  }
})

/** Maximum number of dead members that a leaving node contacts. */
const maxDead = 16

/** Time that a new process has to build its layers, in milliseconds. */
const startTime = 10_000

/**
 * Asks up to `maxDead` dead members whether they run, and joins those that answer, because a partition may just have
 * healed. Each question and each join has `seedTimeout` milliseconds.
 *
 * Returns true if a member may still run although it counts as dead: its question has timed out, or its join has failed.
 */
const rejoinDeadMembers = Effect.fnUntraced(
  function*(node: LocalNode["Service"], membership: Membership["Service"], shouldAsk: (id: string) => boolean) {
    if (hasLeft(membership, node.id)) return false
    const isMissing = ({ address, id, status }: Member) =>
      status === "Dead" && shouldAsk(id) && address !== node.address && !node.members.hasAddress(address)
    const dead = (yield* Random.shuffle((yield* membership.knownMembers).filter(isMissing))).slice(0, maxDead)
    const meet = Effect.fnUntraced(function*({ address, id }: Member) {
      const answer = (yield* within(seedTimeout, node.queryNodeInfo(address))) ?? { _tag: "TimedOut" } as const
      // Join only if the name matches, because another node at this address may belong to another cluster.
      const hasReturned = answer._tag === "Accepted" && answer.id === id
      if (hasReturned) yield* within(seedTimeout, Effect.ignore(membership.join([address])))
      return answer._tag === "TimedOut" || (hasReturned && membership.getUnsafe(id)?.status === "Dead")
    })
    return (yield* Effect.forEach(dead, meet, { concurrency: maxDead })).includes(true)
  }
)

/**
 * Returns whether a live member has started after this node, and within the last `startTime` milliseconds. The member's
 * incarnation number serves as its start time, because the first incarnation is the Unix time at which the member has
 * started.
 */
const hasStartingMember = Effect.fnUntraced(function*(membership: Membership["Service"]) {
  const now = yield* Clock.currentTimeMillis
  const self = yield* membership.self
  return (yield* membership.knownMembers).some((member) =>
    isLive(member) && member.incarnation > self.incarnation && Math.abs(now - member.incarnation) < startTime
  )
})
