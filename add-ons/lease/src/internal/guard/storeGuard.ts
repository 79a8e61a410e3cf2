/**
 * Prevents a starting node from taking leases while a rival, which uses another lease store, is active. With two
 * stores, one lease could have two holders.
 *
 * Each node publishes a claim, which names its store and its state. In a check, a node asks others for their claims:
 *
 * ```text
 * starting node                              seed or member
 *   publishes (store A, Checking)
 *   queryNodeInfo                      ->
 *                                      <-    claim (store A, Active)
 *   publishes (store A, Active), and takes leases
 * ```
 *
 * If the answer were (store B, Active), the node would publish `Waiting`, stay unready, and repeat the check.
 * `rivals.ts` has the rules.
 *
 * The first check can miss a rival, for example if a DNS lookup fails or this node is the only seed. So an active node
 * continues to check. If it then finds an active rival, the result depends on how long each of them has been active. A
 * node that has only just become active (see `yieldWindow`) yields to an older rival: it stops taking and extending
 * leases. In all other cases, the node keeps its leases and logs a warning.
 */
import { askInWaves, monotonicMillis } from "@effect-gossip/core/AddOn"
import type { Address } from "@effect-gossip/core/Address"
import { Lifecycle } from "@effect-gossip/core/Lifecycle"
import { type Answer, LocalNode } from "@effect-gossip/core/LocalNode"
import { Readiness } from "@effect-gossip/core/Readiness"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Random from "effect/Random"
import type { StoreClient } from "../store/storeClient.ts"
import { type Claim, claimName, claimOf, encodeClaim } from "./claim.ts"
import { isActive, mustWait, type Obstacle, Rivals, type Self } from "./rivals.ts"

/** Time that a node or a name service has to answer, in milliseconds. */
const answerTimeout = 2000

/** The pause between two checks of a starting node doubles from `minInterval` to `maxInterval` milliseconds. */
const minInterval = 50
const maxInterval = 1000

/**
 * For this many milliseconds after it became active, a node yields to an older rival. If two lease durations are
 * longer, that time applies instead. Afterwards the node only logs a warning, so that one misconfigured process cannot
 * stop a running cluster.
 */
const yieldWindow = 60_000

/** One check asks at most this many members, and at most this many seed addresses. */
const maxAddresses = 256

const notJoined: Obstacle = { _tag: "NotJoined", reason: "this node has not joined the cluster yet" }

const wrongLeases = { kind: "WrongLeases", severity: "Error" } as const

/** Asks the known rivals, the members and the seeds for their claims, and then the rivals that these claims name. */
const collectClaims = Effect.fnUntraced(function*(rivals: ReadonlyArray<Address>) {
  const node = yield* LocalNode
  const answers = new Map<Address, Answer>()
  const ask = (address: Address) =>
    node.queryNodeInfo(address).pipe(
      Effect.timeout(answerTimeout),
      Effect.orElseSucceed((): Answer => ({ _tag: "TimedOut" })),
      Effect.tap((answer) => Effect.sync(() => answers.set(address, answer)))
    )
  const askAll = (addresses: ReadonlyArray<Address>) => {
    const others = [...new Set(addresses)].filter((address) => address !== node.address && !answers.has(address))
    // Stop asking at the first active node. That node has already checked the others, so it is enough to compare this
    // node's store with its store.
    return askInWaves(others, ask, isActive)
  }
  const hasActive = () => [...answers.values()].some(isActive)
  const sampleMembers = Effect.suspend(() =>
    Random.shuffle(Array.from({ length: node.members.size }, (_, index) => node.members.at(index)))
  ).pipe(
    Effect.map((peers) => peers.slice(0, maxAddresses).map(({ address }) => address))
  )

  yield* askAll(rivals)
  const lifecycle = yield* Lifecycle
  const seeds = yield* lifecycle.resolveSeeds(answerTimeout)
  const members = yield* sampleMembers
  yield* askAll([...members, ...seeds.slice(0, maxAddresses)])
  // Look at the members again, because this node may have joined the cluster in the meantime.
  const hadMembers = node.members.size > 0
  if (!hasActive()) yield* askAll(yield* sampleMembers)
  yield* askAll([...answers.values()].flatMap((answer) => claimOf(answer)?.rival ?? []))
  return { answers, hadMembers, hasActive: hasActive() }
})

/** Runs one check. Returns the reason why this node must not become active, or `undefined` if there is none. */
const findObstacle = Effect.fnUntraced(function*(rivals: Rivals) {
  const node = yield* LocalNode
  const hadJoined = !(yield* Lifecycle).isJoining()
  const { answers, hadMembers, hasActive } = yield* collectClaims(rivals.known)
  const mustAnswer = (address: Address) => !hasActive && node.members.hasAddress(address)
  const obstacle = rivals.evaluate(answers, mustAnswer)
  if (obstacle !== undefined || hasActive || hadJoined) return obstacle
  // This node has not joined yet, so it may not know all nodes that could be rivals. If the answers show that there is
  // a cluster to join, stay inactive until the join.
  const showsClusterToJoin = (answer: Answer): boolean => {
    if (answer._tag === "Refused") return answer.hasBeenReady
    const isFromOtherNode = answer._tag === "Accepted" && answer.id !== node.id
    return isFromOtherNode && !hadMembers
  }
  return [...answers.values()].some(showsClusterToJoin) ? notJoined : undefined
})

/**
 * Returns the pause between two checks of a node that has been active for `age` milliseconds. With leases of 3 s, the
 * pause is 500 ms at first, 10 s at the age of 30 s, and at most one minute.
 */
const pauseOfActiveNode = (age: number, duration: number): number =>
  Math.min(yieldWindow, Math.max(duration / 6, age / 3))

/** Repeats the check of an active node at growing intervals, until it finds a rival to which it must yield. */
const awaitRival = Effect.fnUntraced(function*(rivals: Rivals, age: () => number, duration: number) {
  const node = yield* LocalNode
  let hasRival = false
  const diagnosis = { ...wrongLeases, remedy: "Stop one of the two groups of nodes", isActive: () => hasRival }
  yield* Effect.addFinalizer(() =>
    Effect.sync(() => {
      hasRival = false
    })
  )
  while (true) {
    yield* Effect.sleep(pauseOfActiveNode(age(), duration))
    // Read this node's age before the rivals report theirs. If two nodes have the same age, each then sees the other as
    // at least as old. So both yield, instead of neither.
    const ownAge = age()
    const isYoung = ownAge < Math.max(yieldWindow, 2 * duration)
    const { answers } = yield* collectClaims(rivals.known)
    const obstacle = rivals.evaluate(answers, () => false)
    hasRival = obstacle?._tag === "ActiveRival"
    if (obstacle?._tag !== "ActiveRival") continue
    if (isYoung && ownAge <= obstacle.age) return obstacle
    node.warn("second lease store", `leases can have two holders while both nodes run: ${obstacle.reason}`, diagnosis)
  }
}, Effect.scoped)

/**
 * The state of this node. `claim.ts` describes the three states that other nodes can see.
 *
 * ```text
 * Unannounced -> Checking   the store has answered, so its id is known
 * Checking    -> Active     a check has found no obstacle
 * Checking    -> Waiting    a check has found an obstacle for which `mustWait` is true
 * Waiting     -> Checking   a check has found no such obstacle
 * Active      -> Waiting    the node yields to an older rival
 * ```
 */
type State = { readonly _tag: "Unannounced" } | AnnouncedState

type AnnouncedState =
  | { readonly _tag: "Checking" }
  | { readonly _tag: "Waiting"; readonly rival: Address | undefined }
  | { readonly _tag: "Active"; readonly since: number }

const toClaim = (self: Self, state: AnnouncedState, now: number): Claim => {
  switch (state._tag) {
    case "Checking":
      return { ...self, state: "Checking" }
    case "Waiting":
      return { ...self, state: "Waiting", ...state.rival && { rival: state.rival } }
    case "Active":
      return { ...self, state: "Active", age: Math.floor(now - state.since) }
  }
}

/** Publishes the claim of this node, and starts its checks. Returns a latch that is open while the node is `Active`. */
const startChecks = Effect.fnUntraced(function*(client: StoreClient, duration: number) {
  const node = yield* LocalNode
  const clock = yield* Clock.Clock
  const lifecycle = yield* Lifecycle
  const readiness = yield* Readiness
  // A node that already serves requests becomes unready only for an active rival. Otherwise its first lock during an
  // outage of the store would take it out of the load balancer.
  const isServing = readiness.hasBeenReadyUnsafe()
  const condition = yield* readiness.add("leases", "the lease store has not answered yet")
  if (isServing) yield* condition.met
  const now = () => monotonicMillis(clock)
  const self: Self = {
    address: node.address,
    // Read the id each time, because it can change after the store has lost its records.
    get source() {
      return `the lease store ${client.storeId()}`
    }
  }
  const rivals = new Rivals(self)
  const active = Latch.makeUnsafe()
  let state: State = { _tag: "Unannounced" }

  const stayActiveUntilRival = Effect.gen(function*() {
    const since = now()
    state = { _tag: "Active", since }
    yield* Effect.andThen(condition.met, active.open)
    return yield* awaitRival(rivals, () => Math.floor(now() - since), duration)
  })

  /** Stops taking leases, and tells the other nodes and the operator about the obstacle. */
  const standBack = Effect.fnUntraced(function*(obstacle: Obstacle, firstAnswerAt: number) {
    yield* active.close
    yield* client.cancelWaits
    state = mustWait(obstacle) ? { _tag: "Waiting", rival: rivals.known[0] } : { _tag: "Checking" }
    // The id of a store is in one of its records. If the store has lost that record and this node has written a new
    // one, the others look like rivals until one of them restores the id (see `tableRecovery.ts`).
    const hasLastingRival = obstacle._tag === "ActiveRival" && now() - firstAnswerAt >= duration
    if (!isServing || hasLastingRival) yield* condition.missing(obstacle.reason)
    if (obstacle._tag !== "ActiveRival") return
    node.warn(
      "other lease store",
      `this node takes no lease and is not ready until the other one stops: ${obstacle.reason}`,
      { ...wrongLeases, remedy: "Give all nodes the same lease store", isActive: () => !active.isOpen() }
    )
  })

  const isWaiting = () => state._tag === "Waiting"

  const checkForever = Effect.gen(function*() {
    yield* client.firstAnswer
    const firstAnswerAt = now()
    if (!isServing) {
      yield* condition.missing("this node is still checking that the other nodes use the same lease store")
    }
    state = { _tag: "Checking" }
    for (let interval = minInterval;; interval = Math.min(maxInterval, 2 * interval)) {
      let obstacle = yield* findObstacle(rivals)
      if (obstacle === undefined && isWaiting()) {
        // Repeat the check in the state `Checking`. Rivals ignore a `Waiting` node, so one of them may have become
        // active during the last check.
        state = { _tag: "Checking" }
        continue
      }
      if (obstacle === undefined) obstacle = yield* stayActiveUntilRival
      yield* standBack(obstacle, firstAnswerAt)
      const earlyWakeUp = obstacle._tag === "NotJoined" ? lifecycle.joined : Effect.never
      yield* Effect.timeoutOption(earlyWakeUp, interval)
    }
  })

  yield* node.announce(
    claimName,
    () => state._tag === "Unannounced" ? undefined : encodeClaim(toClaim(self, state, now()))
  )
  yield* node.status.add(Effect.sync(() =>
    state._tag === "Unannounced" ? {} : {
      settings: { leases: self.source },
      agreements: [{ kind: wrongLeases.kind, value: self.source, remedy: "Give all nodes the same lease store." }]
    }
  ))
  yield* Effect.forkScoped(Effect.ignore(Effect.raceFirst(checkForever, node.failure)))
  return active
})

/** Wraps a client, so that it takes and extends leases only while this node is `Active`. */
export const guard = Effect.fnUntraced(function*(client: StoreClient, duration: number) {
  const active = yield* startChecks(client, duration)
  const acquire: StoreClient["acquire"] = Effect.fnUntraced(function*(names) {
    if (!active.isOpen()) yield* Effect.timeoutOption(active.await, duration / 3)
    return active.isOpen() ? yield* client.acquire(names) : []
  })
  const acquireOrQueue: StoreClient["acquireOrQueue"] = Effect.fnUntraced(function*(name) {
    // A node that is not active gives up its place in the queue for the lease, and waits until it is active.
    if (!active.isOpen()) yield* Effect.andThen(client.release([name]), active.await)
    return yield* client.acquireOrQueue(name)
  })
  // A node that has yielded stops extending its leases, so they expire. It does not release them, because the effects
  // that use them need time to stop.
  const refresh: StoreClient["refresh"] = (names) =>
    Effect.suspend(() => active.isOpen() ? client.refresh(names) : Effect.succeed([]))
  return { ...client, acquire, acquireOrQueue, refresh }
})
