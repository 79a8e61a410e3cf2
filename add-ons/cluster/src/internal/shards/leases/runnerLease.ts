/**
 * Acquires and keeps the lease on a machine id. A process is a runner while it holds such a lease.
 *
 * The runner also holds a second lease, its label. The name of this lease contains the runner's number of shards, as in
 * `shard-count:300:17`, for 300 shards and the machine id 17. Runners with different numbers of shards must not host
 * shards at the same time, and find each other by these labels (see `runnerAnnouncement.ts`, which defines labels and
 * conflicts).
 *
 * A process is admitted as a runner if it reaches most other runners. If it fails to reach them for two lease
 * durations, it is cut off, and releases its leases. `admission.ts` has the exact rules.
 */
import { Membership } from "@effect-gossip/core/Membership"
import { Lease } from "@effect-gossip/lease/Lease"
import type { Runner } from "effect/cluster/Runner"
import * as Effect from "effect/Effect"
import * as FiberHandle from "effect/FiberHandle"
import * as Latch from "effect/Latch"
import * as Random from "effect/Random"
import * as Stream from "effect/Stream"
import { RunnerInfo } from "../../runnerInfo.ts"
import * as RunnerAnnouncement from "../runnerAnnouncement.ts"
import { Admission, type Runners } from "./admission.ts"
import * as CallChecks from "./callChecks.ts"

/** The name prefix for leases on machine ids. */
export const machinePrefix = "machine-id:"

/** Machine ids have 10 bits. */
const randomId = Random.nextIntBetween(0, 1023)

/** Time between two attempts to get the lease, and between two checks while a runner is missing, in milliseconds. */
const interval = 200

/** A process that is cut off waits up to this many further checks before it becomes the first runner. */
const maxStagger = 10

/** Time between two checks while this runner reaches all others, in milliseconds. */
const idleInterval = 1000

/**
 * - `WithoutLease` becomes `Unconfirmed` when the process is admitted, and acquires the lease.
 * - `Unconfirmed` becomes `Runner` when the process has found no conflict, and has announced itself.
 * - Both return to `WithoutLease` when the lease expires, or the process releases it.
 */
type Phase = "WithoutLease" | "Unconfirmed" | "Runner"

export const make = Effect.gen(function*() {
  const lease = yield* Lease
  const membership = yield* Membership
  const info = yield* RunnerInfo
  const { id: self } = yield* membership.self
  const leaseLoop = yield* FiberHandle.make()
  const isRunner = Latch.makeUnsafe()
  let machineId = yield* randomId
  const machineLease = () => `${machinePrefix}${machineId}`
  const announcement = yield* RunnerAnnouncement.make("Leases")
  const labelLease = () => `${announcement.label}:${machineId}`
  const bothLeases = () => [machineLease(), labelLease()]
  const admission = new Admission(self, {
    checksPerLease: Math.ceil(lease.duration / interval),
    stagger: machineId % maxStagger
  })
  const filterCallable = yield* CallChecks.make(self)

  /** Computes the phase each time, because a lease can expire at any moment. */
  const phase = (): Phase => {
    if (!lease.holds(machineLease())) return "WithoutLease"
    return isRunner.isOpen() ? "Runner" : "Unconfirmed"
  }

  const warnOfCutOff = (missing: string) =>
    Effect.logWarning(
      `${self} takes no shards, because it cannot reach most other runners, such as ${missing}. ` +
        "Check its cluster key, its cluster name, its seeds and the network"
    )

  const readHolders = Effect.tapError(
    lease.holders(machinePrefix),
    () => Effect.sync(() => admission.recordStoreFailure())
  )

  const readLabels = lease.holders(RunnerAnnouncement.labelPrefix)

  /** Reports a conflict with the holders of the given labels, if there is one, and returns that conflict. */
  const reportAnyConflict = Effect.fnUntraced(function*(holders: ReadonlyMap<string, string>) {
    const conflict = yield* announcement.findConflict(Array.from(holders, ([label, runner]) => ({ label, runner })))
    if (conflict !== undefined) yield* announcement.reportConflict(conflict)
    return conflict
  })

  /**
   * Returns whether this process holds both leases, and is in conflict with no other runner. If the result is false,
   * it releases both leases.
   */
  const confirm = Effect.gen(function*() {
    const labels = yield* readLabels
    const conflict = yield* reportAnyConflict(labels)
    const isConfirmed = conflict === undefined && labels.has(labelLease()) && bothLeases().every(lease.holds)
    if (!isConfirmed) yield* lease.release(bothLeases())
    return isConfirmed
  })

  /** Opens when the lease on the machine id is gone, so that `maintainLease` does not wait for `idleInterval`. */
  const mayBeLost = Latch.makeUnsafe()
  yield* Stream.runForEach(lease.changes, () => lease.holds(machineLease()) ? Effect.void : mayBeLost.open).pipe(
    Effect.ignore,
    Effect.forkScoped
  )

  /** Splits the other holders of machine ids by whether this process reaches them. */
  const splitRunners = (holders: ReadonlyMap<string, string>, aliveIds: ReadonlySet<string>): Runners => {
    const others = [...new Set(holders.values())].filter((holder) => holder !== self)
    const reached = filterCallable(others.filter((id) => aliveIds.has(id)))
    return { reached, missing: others.filter((id) => !reached.includes(id)) }
  }

  const acquireIfAdmitted = Effect.fnUntraced(function*(
    holders: ReadonlyMap<string, string>,
    runners: Runners,
    formerRunners: number
  ) {
    const conflict = yield* reportAnyConflict(yield* readLabels)
    if (conflict !== undefined) return
    const isAdmitted = admission.mayEnter(runners, formerRunners)
    if (!isAdmitted) return
    if (!holders.has(machineLease())) yield* lease.acquire(bothLeases())
    // Another runner may have this id, so try a different one next time.
    if (phase() === "WithoutLease") machineId = yield* randomId
  })

  /**
   * Acquires the leases if this process may become a runner, and releases them if it may not remain one.
   */
  const acquireOrResign = Effect.gen(function*() {
    const holders = yield* readHolders
    const alive = (yield* membership.members).filter(({ status }) => status === "Alive")
    const runners = splitRunners(holders, new Set(alive.map(({ id }) => id)))
    const wasCutOff = admission.isCutOff
    if (phase() === "WithoutLease") {
      const formerRunners = alive.filter((member) => info.of(member)._tag === "Some").length
      yield* acquireIfAdmitted(holders, runners, formerRunners)
    } else {
      const mayStay = admission.mayStay(runners)
      const mustResign = !mayStay || (yield* announcement.mustResign)
      if (mustResign) yield* lease.release(bothLeases())
    }
    if (admission.isCutOff && !wasCutOff) yield* warnOfCutOff(runners.missing[0]!)
    return { reachesAll: runners.missing.length === 0 }
  })

  const stopBeingRunner = Effect.suspend(() => {
    const wasRunner = isRunner.closeUnsafe()
    return wasRunner ? Effect.ignore(announcement.announceStopping) : Effect.void
  })

  const becomeRunner = (runner: Runner) =>
    Effect.uninterruptible(Effect.andThen(announcement.announce(runner), isRunner.open)).pipe(
      Effect.tapError(({ message }) => Effect.logError(`could not announce this runner: ${message}`)),
      Effect.catch(() => Effect.sleep("1 minute"))
    )

  /** Runs one check, which can change the phase, and then waits until the next check is due. */
  const maintainLease = Effect.fnUntraced(function*(runner: Runner) {
    yield* mayBeLost.close
    if (phase() === "WithoutLease") yield* stopBeingRunner
    const { reachesAll } = yield* Effect.orElseSucceed(acquireOrResign, () => ({ reachesAll: false }))
    if (phase() === "Unconfirmed") {
      const isConfirmed = yield* Effect.orElseSucceed(confirm, () => false)
      if (isConfirmed) yield* becomeRunner(runner)
    }
    const isIdle = reachesAll && phase() === "Runner"
    yield* isIdle ? Effect.timeoutOption(mayBeLost.await, idleInterval) : Effect.sleep(interval)
  })

  return {
    /** Open while this process is a runner. */
    isRunner,
    /** Returns the machine id. It changes if the lease on the id cannot be acquired, as when another runner has it. */
    machineId: () => machineId,
    /** Returns the leases that the runner must extend. */
    names: () => bothLeases().filter(lease.holds),
    /** Gets the lease in the background, and gets it again after each loss. */
    start: (runner: Runner) =>
      Effect.andThen(
        announcement.blockReadiness,
        FiberHandle.run(leaseLoop, Effect.forever(maintainLease(runner)), { onlyIfMissing: true })
      ),
    stop: Effect.gen(function*() {
      yield* FiberHandle.clear(leaseLoop)
      yield* stopBeingRunner
      yield* Effect.ignore(lease.release(bothLeases()))
    })
  }
})
