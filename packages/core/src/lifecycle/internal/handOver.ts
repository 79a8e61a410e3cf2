/**
 * Hands off the data and the messages of a leaving node to a member that stays, and then announces the leave.
 *
 * Each feature registers its data as a `Cargo`. `delivery.ts` hands off one cargo to the current members. This file
 * adds the steps around that: it waits for the join, looks for further members if none takes the cargo, applies
 * `leaveTimeout`, and logs a failure.
 */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type { Address } from "../../Address.ts"
import { addUntilClosed } from "../../internal/addUntilClosed.ts"
import { pause, within } from "../../internal/pause.ts"
import { Membership } from "../../membership/Membership.ts"
import { Kernel } from "../../node/kernel.ts"
import { Transport } from "../../transport/Transport.ts"
import type { Cargo } from "../Lifecycle.ts"
import { deliver, deliverToZones, type Delivery } from "./delivery.ts"
import { makeSharing } from "./earlyDeliveries.ts"
import { hasStartingMember, meetDead } from "./lastResort.ts"
import type { Startup } from "./startup.ts"
import { makeBudget } from "./timeBudget.ts"

/** Maximum time for which a leaving node waits for its join, or announces its leave, in milliseconds. */
const maxMembershipWait = 5000

/** Time that the seeds have to answer a leaving node, in milliseconds. */
const seedTimeout = 500

/**
 * Time between two attempts to deliver a cargo to starting members that have not opened their data yet, in
 * milliseconds.
 */
const startPollInterval = 200

export interface Options {
  readonly seeds: ReadonlyArray<Address>
  readonly leaveTimeout: number
}

const problems = {
  Unwanted: "no member has opened it",
  Unreachable: "no member is reachable",
  NotJoined: "this node has not joined the cluster",
  Ended: "the node has ended",
  Defect: "its code has a defect",
  Late: "no member has confirmed it in time. Check the network, or raise `leaveTimeout`"
}

const describeLoss = ({ name }: Cargo, problem: keyof typeof problems): string =>
  `could not hand over ${name}, so data may be lost: ${problems[problem]}`

/** An unknown member counts as one that has left. */
const hasLeft = (membership: Membership["Service"], id: string): boolean =>
  (membership.getUnsafe(id)?.status ?? "Left") === "Left"

/**
 * Returns a function that delivers a cargo. If this node has not joined yet, or finds no member that stays, the
 * function first tries to reach the rest of the cluster.
 */
const makeAttempt = Effect.fnUntraced(function*(
  seeds: Options["seeds"],
  { isRefused, service: startup }: Startup,
  deliverToMembers: (cargo: Cargo) => Effect.Effect<Delivery>
) {
  const node = yield* Kernel
  const membership = yield* Membership
  const transport = yield* Transport
  const isIsolated = () => !startup.hasJoined() && node.members.size === 0
  // Cache the results of the following effects, so that a leave waits for each of them once, and not once per cargo.
  const joined = yield* Effect.cachedWithTTL(within(maxMembershipWait, startup.joined), maxMembershipWait)
  const lookUps = seeds.map((seed) => Effect.catchCause(transport.resolve(seed), () => Effect.succeed([])))
  const findSeeds = yield* Effect.cachedWithTTL(
    Effect.map(within(seedTimeout, Effect.all(lookUps, { concurrency: 16 })), (found) => found?.flat() ?? []),
    maxMembershipWait
  )
  const meetSeeds = yield* Effect.cachedWithTTL(
    Effect.suspend(() => {
      const unknown = seeds.filter((seed) => !node.members.hasAddress(seed))
      return hasLeft(membership, node.id) ? Effect.void : within(seedTimeout, Effect.ignore(membership.join(unknown)))
    }),
    maxMembershipWait
  )
  const meetOthers = yield* Effect.cachedWithTTL(
    Effect.suspend(() =>
      hasLeft(membership, node.id) ? Effect.succeed(false) : meetDead(node, membership, seedTimeout)
    ),
    maxMembershipWait
  )

  return Effect.fnUntraced(function*(cargo: Cargo) {
    if (!isRefused() && isIsolated()) yield* Effect.exit(joined)
    if (isRefused() || isIsolated()) return "NotJoined" as const
    // If no seed is a member, join the seeds first. A restarted seed can be ready without any data before the other
    // nodes have found it, and new nodes would find only that seed.
    const atSeeds = yield* Effect.catchCause(findSeeds, () => Effect.succeed([]))
    if (!atSeeds.some((address) => node.members.hasAddress(address))) yield* Effect.exit(meetSeeds)
    const delivery = deliverToMembers(cargo)
    let result = yield* delivery
    while (result === "Unwanted" && (yield* hasStartingMember(membership))) {
      result = yield* Effect.andThen(pause(startPollInterval), delivery)
    }
    if (result !== "Last") return result
    // This node seems to be the last one. Contact the dead members and the seeds, and try once more. If a dead member
    // does not answer, it may still run behind a partition, so the result is `Unreachable` instead of `Last`.
    const [isCutOff] = yield* Effect.all([Effect.exit(meetOthers), Effect.exit(meetSeeds)], { concurrency: 2 })
    result = yield* delivery
    return result === "Last" && Exit.isSuccess(isCutOff) && isCutOff.value ? "Unreachable" : result
  }, Effect.raceFirst(Effect.orElseSucceed(node.failure, () => "Ended" as const)))
})

/**
 * Returns the hand-over functions of `Lifecycle`, and a `Membership` whose `leave` hands off all cargoes first. The
 * effect `depart` hands off and leaves when the node shuts down.
 */
export const make = Effect.fnUntraced(function*({ leaveTimeout, seeds }: Options, startup: Startup) {
  const node = yield* Kernel
  const membership = yield* Membership
  const clock = yield* Clock.Clock
  const context = yield* Effect.context<never>()
  // This condition of `Readiness` starts as met. It makes the node unready as soon as the node begins to leave.
  const staying = yield* Effect.tap(startup.readiness.add("joined", ""), ({ met }) => met)
  const deliverToMembers = (cargo: Cargo) => deliver(cargo, node, (id) => hasLeft(membership, id))
  const attempt = yield* makeAttempt(seeds, startup, deliverToMembers)
  const inBudget = makeBudget(clock, leaveTimeout)
  const cargoes = new Set<Cargo>()
  const share = yield* makeSharing(cargoes, (cargo) => within(leaveTimeout, deliverToMembers(cargo)))
  let isLeaving = false

  const handOver = Effect.fnUntraced(function*(cargo: Cargo) {
    if (hasLeft(membership, node.id) || cargo.isEmpty()) return
    const wasAlone = node.members.size === 0 && (yield* membership.hasJoined)
    const result = (yield* inBudget(share(cargo, attempt(cargo)))) ??
      (wasAlone && node.members.size === 0 ? "Last" : "Late")
    if (result === "Delivered" && cargo.isForEachZone === true) {
      yield* inBudget(within(leaveTimeout / 2, deliverToZones(cargo, node)))
    }
    if (result === "Delivered" || node.directory.isCutOff()) return
    if (result !== "Last") {
      yield* Effect.logError(describeLoss(cargo, result))
    } else if ((yield* membership.members).some(({ status }) => status === "Dead")) {
      yield* Effect.logWarning(`no live member takes over ${cargo.name}. The dead members may lack its latest data`)
    }
  })
  const run = (cargo: Cargo) =>
    handOver(cargo).pipe(
      Effect.catchDefect((defect) => Effect.logError(describeLoss(cargo, "Defect"), Cause.die(defect))),
      Effect.annotateLogs({ node: node.id }),
      Effect.provideContext(context)
    )

  const setLeaving = (value: boolean) =>
    Effect.sync(() => {
      isLeaving = value
      staying.setUnsafe(value ? "this node has left the cluster" : undefined)
    })
  const followMembership = Effect.suspend(() => setLeaving(hasLeft(membership, node.id)))
  const runAll = Effect.andThen(
    setLeaving(true),
    Effect.suspend(() => Effect.forEach([...cargoes], run, { concurrency: "unbounded", discard: true }))
  )
  const announce = inBudget(within(maxMembershipWait, Effect.ignore(membership.leave)))

  return {
    service: { isLeaving: () => isLeaving, addCargo: (cargo: Cargo) => addUntilClosed(cargoes, cargo), handOver: run },
    depart: Effect.andThen(runAll, announce),
    membership: Membership.of({
      ...membership,
      leave: runAll.pipe(Effect.andThen(membership.leave), Effect.ensuring(followMembership)),
      join: (seeds) => Effect.ensuring(membership.join(seeds), followMembership)
    })
  }
})
