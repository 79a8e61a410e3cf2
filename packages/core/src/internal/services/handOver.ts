/**
 * Gives the data and the messages of a leaving node to a member that stays.
 *
 * A node first reports itself as leaving, then gives its data, and then checks that the receiver still stays. So if the
 * receiver leaves later, its own hand-over includes the data.
 */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import type * as Scope from "effect/Scope"
import { Membership } from "../../Membership.ts"
import { Readiness } from "../../Readiness.ts"
import { monotonicMillis } from "../base/monotonicTime.ts"
import type { Peer } from "../base/protocol.ts"
import { Node } from "../node/node.ts"
import { isTestClock, pause, within } from "./pause.ts"
import { Startup } from "./startup.ts"
import { shuffled, survey } from "./survey.ts"

/** Whether a member can take a cargo. `Unable`: the member has not opened the collection. */
export type Standing = "Staying" | "Leaving" | "Unable" | "Silent"

/** A collection, or the messages of the node. */
export interface Cargo {
  readonly name: string
  readonly isEmpty: () => boolean
  readonly standingOf: (peer: Peer) => Effect.Effect<Standing>
  /** Returns true when the member has everything. */
  readonly give: (peer: Peer) => Effect.Effect<boolean>
}

export class HandOver extends Context.Service<HandOver, {
  /** Whether the whole node is leaving, or has left. */
  readonly isLeaving: () => boolean
  /** Includes a cargo in each leave until the scope closes. */
  readonly add: (cargo: Cargo) => Effect.Effect<void, never, Scope.Scope>
  /** Hands over one cargo, and logs an error if that fails. */
  readonly run: (cargo: Cargo) => Effect.Effect<void>
  /** Leaves the cluster within the time limit. */
  readonly close: Effect.Effect<void>
}>()("@effect-gossip/core/internal/services/handOver") {}

/** Maximum time for which a leaving node waits for its join, or announces its leave, in milliseconds. */
const maxMembershipWait = 5000

const maxRetryDelay = 400

/** Returns the problem, or `undefined` if a member has the cargo or no member stays. */
const deliver = Effect.fnUntraced(function*(cargo: Cargo, node: Node["Service"], hasLeft: (id: string) => boolean) {
  const failed = new Set<string>()
  const last = new Map<string, Standing>()
  const ask = (peer: Peer) => Effect.map(cargo.standingOf(peer), (standing) => ({ peer, standing }))
  for (let delay = 25; !node.connections.isCutOff(); delay = Math.min(maxRetryDelay, 2 * delay)) {
    const peers = yield* shuffled(node.members)
    const answers = yield* survey(peers, ask, ({ peer, standing }) => standing === "Staying" && !failed.has(peer.id))
    for (const { peer, standing } of answers) last.set(peer.id, standing)
    const staying = answers.filter(({ standing }) => standing === "Staying").map(({ peer }) => peer)
    const receiver = staying.find(({ id }) => !failed.has(id)) ?? staying[0]
    if (receiver !== undefined) {
      if ((yield* cargo.give(receiver)) && (yield* cargo.standingOf(receiver)) === "Staying") return undefined
      failed.add(receiver.id)
    } else if (answers.every(({ standing }) => standing !== "Silent")) {
      const others = [...last].filter(([id, standing]) => standing !== "Leaving" && !hasLeft(id))
      if (others.length === 0) return undefined
      return others.every(([, standing]) => standing === "Unable")
        ? "no member has opened it"
        : "no member is reachable"
    }
    yield* pause(delay)
  }
  return undefined
})

/**
 * Returns a function that runs an effect within a shared time limit. The layers of a node close one after another, and
 * must not wait for the whole limit each. The used time returns while no effect runs.
 */
const makeBudget = (clock: Clock.Clock, limit: number) => {
  let left = limit
  let running = 0
  let countedAt = monotonicMillis(clock)
  const count = (change: number) => {
    const now = monotonicMillis(clock)
    const elapsed = now - countedAt
    left = running > 0 ? Math.max(0, left - elapsed) : Math.min(limit, left + elapsed)
    countedAt = now
    running += change
    return left
  }
  return <A>(effect: Effect.Effect<A>): Effect.Effect<A | undefined> =>
    Effect.acquireUseRelease(
      Effect.sync(() => count(1)),
      (millis) => within(millis, effect),
      () => Effect.sync(() => count(-1))
    )
}

const make = Effect.fnUntraced(function*(leaveTimeout: number) {
  const node = yield* Node
  const membership = yield* Membership
  const startup = yield* Startup
  const clock = yield* Clock.Clock
  const context = yield* Effect.context<never>()
  const staying = yield* Effect.tap((yield* Readiness).add("joined", ""), ({ met }) => met)
  const inBudget = makeBudget(clock, leaveTimeout)
  const cargoes = new Set<Cargo>()
  let isLeaving = false

  const hasLeft = (id: string) => {
    const member = Effect.runSyncWith(context)(membership.get(id))
    return member._tag === "None" || member.value.status === "Left"
  }

  let hasWaitedForJoin = false
  const problemOf = Effect.fnUntraced(function*(cargo: Cargo) {
    if (startup.refusal() !== undefined) return startup.refusal()
    if (!startup.hasJoined() && node.members.size === 0) {
      if (!hasWaitedForJoin) yield* within(maxMembershipWait, startup.joined)
      hasWaitedForJoin = true
      if (!startup.hasJoined() && node.members.size === 0) return "this node has not joined the cluster"
    }
    return yield* deliver(cargo, node, hasLeft)
  })

  const run = Effect.fnUntraced(
    function*(cargo: Cargo) {
      const isLast = startup.hasJoined() && node.members.size === 0
      if (isLast || hasLeft(node.id) || cargo.isEmpty()) return
      const attempt = Effect.raceFirst(problemOf(cargo), Effect.orElseSucceed(node.failure, () => "the node has ended"))
      const late = `no member has confirmed it within ${
        leaveTimeout / 1000
      } s. Check the network, or raise \`leaveTimeout\``
      const { problem } = (yield* inBudget(Effect.map(attempt, (problem) => ({ problem })))) ?? { problem: late }
      if (problem === undefined || node.connections.isCutOff()) return
      yield* Effect.logError(`could not hand over ${cargo.name} before leaving, so data may be lost: ${problem}`)
    },
    Effect.annotateLogs({ node: node.id }),
    Effect.provideContext(context)
  )

  const setLeaving = (value: boolean) =>
    Effect.sync(() => {
      isLeaving = value
      staying.setUnsafe(value ? "this node has left the cluster" : undefined)
    })
  const followMembership = Effect.suspend(() => setLeaving(hasLeft(node.id)))
  const runAll = Effect.andThen(
    setLeaving(true),
    Effect.suspend(() => Effect.forEach([...cargoes], run, { concurrency: "unbounded", discard: true }))
  )
  // A leave takes several gossip rounds. With `TestClock`, the node announces it only once, when it stops.
  const announce = isTestClock(clock)
    ? Effect.void
    : inBudget(within(maxMembershipWait, Effect.ignore(membership.leave)))

  return Context.make(HandOver, {
    isLeaving: () => isLeaving,
    add: (cargo) =>
      Effect.acquireRelease(Effect.sync(() => void cargoes.add(cargo)), () => Effect.sync(() => cargoes.delete(cargo))),
    run,
    close: Effect.andThen(runAll, announce)
  }).pipe(Context.add(Membership, {
    ...membership,
    leave: runAll.pipe(Effect.andThen(membership.leave), Effect.ensuring(followMembership)),
    join: (seeds) => Effect.ensuring(membership.join(seeds), followMembership)
  }))
})

/** Also replaces `Membership` with a service whose `leave` hands over first. */
export const layer = (leaveTimeout: number) => Layer.effectContext(make(leaveTimeout))

/** Leaves the cluster before the other parts of the node close, so that the node can still send its last messages. */
export const layerLeave = Layer.effectDiscard(HandOver.use(({ close }) => Effect.addFinalizer(() => close)))
