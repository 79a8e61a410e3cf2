/**
 * Runs the start of a node. Creates its `Readiness`, and keeps the node unready until `joinCheck.ts` decides that the
 * node has joined its cluster, or may go on alone.
 */
import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Option from "effect/Option"
import { currentBuilds } from "../../../internal/application/applicationBuild.ts"
import { startConditions } from "../../../internal/application/startPhase.ts"
import { expectSynchronous } from "../../../internal/application/synchronous.ts"
import { addUntilClosed } from "../../../internal/collections/addUntilClosed.ts"
import { errorToString } from "../../../internal/errors/describeCause.ts"
import { findRemedy } from "../../../internal/errors/remedy.ts"
import { ReportDefect } from "../../../internal/errors/reportDefect.ts"
import { findDeployment } from "../../../internal/options/deployment.ts"
import { Membership } from "../../../membership/Membership.ts"
import { LocalNode } from "../../../node/LocalNode.ts"
import { Transport } from "../../../transport/Transport.ts"
import { standsForCluster } from "../../inService.ts"
import { addressesOf } from "../lookupResults.ts"
import { lookUpSeeds } from "../lookups.ts"
import { makeReadinessProbe } from "../readiness/readinessProbe.ts"
import * as ReadinessService from "../readiness/service.ts"
import { CurrentDiscovery } from "./discoverySeed.ts"
import { checkJoin, type Options } from "./joinCheck.ts"
import { hasNobodyToAsk, mayOmitMembers } from "./joinDecision.ts"
import { describeSeeds, type Obstacle } from "./obstacle.ts"

export type Startup = Effect.Success<ReturnType<typeof make>>

type Listener = (problem: string | undefined) => void

const noAnswer = "no seed has answered yet"

/** The time until the join begins anew after a defect. It equals the longest pause between two rounds. */
const pauseAfterDefect = "5 seconds"

export const make = Effect.fnUntraced(function*(options: Options) {
  const node = yield* LocalNode
  const transport = yield* Transport
  const membership = yield* Membership
  /** Why the node cannot join: a ready node refuses it, or the lookups of its seeds have failed for a long time. */
  let joinProblem: string | undefined
  const remedyOfJoin = (): string => {
    if (joinProblem !== undefined) return refusalRemedy
    return `Check that a ready node runs at ${describeSeeds(options.seeds)}, and that no firewall blocks it`
  }
  const joined = Latch.makeUnsafe()
  const readiness = yield* ReadinessService.make(membership.failure, node, remedyOfJoin, joined.await)
  const condition = yield* readiness.add(startConditions.join, noAnswer)
  const isJoining = (): boolean => readiness.phase() === "Joining"
  const builds = yield* currentBuilds
  for (const build of builds) readiness.builds.add(build)
  // A build tells the node when the application has created all its layers, and only `Gossip.provideNode` registers
  // one. Without a build, the node may become ready while the application is still starting.
  const mayBeReadyEarly = builds.length === 0
  const { onNodeBuilt, readyNodes } = yield* CurrentDiscovery
  const hasBeenReady = readiness.hasBeenReadyUnsafe
  const hasLeft = () => membership.getUnsafe(node.id)?.status === "Left"
  onNodeBuilt({ hasBeenReady, hasLeft, hasMemberAt: (address) => node.members.hasAddress(address) })
  node.directory.setReadiness(() => standsForCluster(readiness, hasLeft()))
  const reportDefect = yield* ReportDefect
  const listeners = new Set<Listener>()
  const readyMarkFound = Latch.makeUnsafe()
  const needsCluster = () => options.initialClusterState === "existing" && !readyMarkFound.isOpen() && !hasBeenReady()
  const mayMissMembers = options.initialClusterState === "unknown" && mayOmitMembers(options.seeds) &&
    Option.isSome(yield* findDeployment)
  const awaitsMembers = () => mayMissMembers && !readyMarkFound.isOpen()
  const waitText = Deferred.makeUnsafe<string>()
  let introducer: string | undefined
  let hasStoredMembers = false

  const notify = (listener: Listener) => {
    try {
      expectSynchronous(listener(joinProblem))
    } catch (defect) {
      reportDefect("a listener of Lifecycle.onRefusal", Cause.die(defect))
      node.warn("refusal listener", `a listener of Lifecycle.onRefusal has a defect: ${errorToString(defect)}`)
    }
  }

  const setJoinProblem = (problem: string | undefined) => {
    joinProblem = problem
    listeners.forEach(notify)
    if (problem === undefined) return
    const diagnosis = { kind: "NotJoined", severity: "Error", isActive: () => joinProblem !== undefined } as const
    node.warn("refused", `this node is not ready, because ${problem}`, {
      ...diagnosis,
      remedy: findRemedy(problem) ?? refusalRemedy
    })
  }

  const reportObstacle = (obstacle: Obstacle | undefined) => {
    condition.setUnsafe(obstacle?.text ?? noAnswer)
    if (obstacle?._tag === "AwaitsMembers") Deferred.doneUnsafe(waitText, Effect.succeed(obstacle.text))
    if (obstacle?._tag === "Refusal") setJoinProblem(obstacle.text)
    else if (joinProblem !== undefined) setJoinProblem(undefined)
  }

  const goOn = () => {
    readiness.endJoin(condition)
    setJoinProblem(undefined)
    joined.openUnsafe()
  }

  /** Warns that the node goes on, although no ready node has answered. */
  const warnOfTimeout = () => {
    const { size, version } = node.members
    if (size > 0) return node.warn("no ready seed", describeNewCluster(options.joinTimeout, size))
    const isActive = () => node.members.version === version
    node.warn("alone", describeAlone(options.joinTimeout), { kind: "Alone", isActive, remedy })
  }

  const join = Effect.gen(function*() {
    const self = { needsCluster, awaitsMembers, readyMarkFound, hasStoredMembers: () => hasStoredMembers }
    const verdict = yield* checkJoin(options, self, readyNodes, reportObstacle)
    if (verdict._tag === "Joined") introducer = verdict.introducer
    if (verdict._tag === "GaveUp") warnOfTimeout()
    goOn()
  })
  /** Reports a defect of the join, such as an exception in a transport or a discovery, and then tries again. */
  const joinDespiteDefects: typeof join = Effect.catchDefect(join, (defect) => {
    reportDefect("the join", Cause.die(defect))
    reportObstacle({ _tag: "Refusal", text: describeDefect(defect) })
    return Effect.delay(joinDespiteDefects, pauseAfterDefect)
  })

  const mustAsk = !hasNobodyToAsk(options.seeds, node.address) || needsCluster() || awaitsMembers()
  if (mustAsk) yield* Effect.forkScoped(Effect.ignore(Effect.raceFirst(joinDespiteDefects, node.failure)))
  else goOn()
  if (awaitsMembers()) {
    // Log the wait only after a pause, in which a ready seed or the store can show that the node need not wait.
    const logWait = Effect.flatMap(Deferred.await(waitText), (text) => isJoining() ? Effect.logInfo(text) : Effect.void)
    yield* logWait.pipe(Effect.annotateLogs({ node: node.id }), Effect.delay("2 seconds"), Effect.forkScoped)
  }

  const service = {
    joined: joined.await,
    isJoining,
    introducer: () => introducer,
    needsCluster,
    hasReadyMark: () => readyMarkFound.isOpen(),
    reportReadyMark: () => {
      readyMarkFound.openUnsafe()
    },
    reportStoredMembers: () => {
      hasStoredMembers = true
    },
    readyNodes,
    onRefusal: (listener: Listener) =>
      Effect.andThen(addUntilClosed(listeners, listener), Effect.sync(() => notify(listener))),
    resolveSeeds: (timeout: number) => Effect.map(lookUpSeeds(transport, options.seeds, timeout), addressesOf),
    mayBeReadyEarly,
    ...makeReadinessProbe(node, readiness, mayBeReadyEarly)
  }
  return { service, readiness, isRefused: () => joinProblem !== undefined }
})

/** The remedy for a refusal whose text has none. */
const refusalRemedy = "Give this node the settings of the node that refuses it, or remove that node from the seeds"

const remedy = "Check the option `seeds` (GOSSIP_SEEDS) if you use it, and the firewall"

const describeDefect = (defect: unknown): string =>
  `its join has a defect: ${errorToString(defect)}. Check your own transport or discovery, or report a bug`

const describeAlone = (timeout: number): string =>
  `no ready seed has answered within ${timeout / 1000} s, so this node continues alone. `
  + `It may lack data of the cluster. ${remedy}`

const describeNewCluster = (timeout: number, members: number): string =>
  `no ready seed has answered within ${timeout / 1000} s, so this node continues with `
  + `${members} other ${members === 1 ? "member" : "members"}. This is harmless if the whole cluster is starting. `
  + "Otherwise this node may lack data of the cluster, so check that the seeds are reachable and not overloaded"
