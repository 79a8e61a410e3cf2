/** The lease on a machine id. A process is a runner while it holds such a lease. */
import { Lease } from "@effect-gossip/core/Lease"
import { Membership } from "@effect-gossip/core/Membership"
import type { Runner } from "effect/cluster/Runner"
import * as Effect from "effect/Effect"
import * as FiberHandle from "effect/FiberHandle"
import * as Latch from "effect/Latch"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import { noRunner, RunnerInfo, toInfo } from "../runnerInfo.ts"

/** The name prefix for leases on machine ids. */
export const machinePrefix = "machine-id:"

/** Machine ids have 10 bits. */
const randomId = Random.nextIntBetween(0, 1023)

/** Time between two attempts to get the lease, and between two checks of it, in milliseconds. */
const interval = 200

export const make = Effect.gen(function*() {
  const lease = yield* Lease
  const membership = yield* Membership
  const info = yield* RunnerInfo
  const { id: self } = yield* membership.self
  const keeper = yield* FiberHandle.make()
  const isHeld = Latch.makeUnsafe()
  let machineId = yield* randomId
  const name = () => `${machinePrefix}${machineId}`
  // the leases of crashed runners end within this number of checks
  const patience = Math.ceil(2 * lease.duration / interval)
  let failedChecks = 0

  /** Returns whether this process reaches most of the runners. In a tie, it must reach the one with the lowest name. */
  const reachesMost = Effect.fnUntraced(function*(runners: ReadonlyArray<string>) {
    const missing: Array<string> = []
    for (const id of runners) {
      if (id !== self && !Option.exists(yield* membership.get(id), ({ status }) => status === "Alive")) missing.push(id)
    }
    const lead = runners.length - 2 * missing.length
    const isReached = lead > 0 || lead === 0 && !missing.includes(runners.toSorted()[0]!)
    failedChecks = isReached ? 0 : failedChecks + 1
    if (failedChecks === patience) {
      yield* Effect.logWarning(
        `${self} takes no shards, because it cannot reach most other runners, such as ${missing[0]}. ` +
          "Check its cluster key, its cluster name, its seeds and the network"
      )
    }
    return isReached
  })

  /** A process that reaches the store but not the runners must host no shards, because their calls would not arrive. */
  const acquireOrResign = Effect.gen(function*() {
    const holders = yield* lease.holders(machinePrefix)
    const others = [...new Set(holders.values())].filter((holder) => holder !== self)
    if (lease.holds(name())) {
      yield* reachesMost([self, ...others])
      if (failedChecks >= patience) yield* lease.release([name()])
    } else if (yield* reachesMost(others)) {
      if (!holders.has(name())) yield* lease.acquire([name()])
      if (!lease.holds(name())) machineId = yield* randomId
    }
  })

  const withdraw = Effect.suspend(() => isHeld.closeUnsafe() ? Effect.ignore(info.set(noRunner)) : Effect.void)

  const keep = Effect.fnUntraced(function*(runner: Runner) {
    if (!lease.holds(name())) yield* withdraw
    yield* Effect.ignore(acquireOrResign)
    if (lease.holds(name()) && !isHeld.isOpen()) {
      yield* Effect.uninterruptible(Effect.andThen(info.set(toInfo(runner)), isHeld.open)).pipe(
        Effect.tapError(({ message }) => Effect.logError(`could not announce this runner: ${message}`)),
        Effect.catch(() => Effect.sleep("1 minute"))
      )
    }
    yield* Effect.sleep(interval)
  })

  return {
    /** Open while this process is a runner. */
    isHeld,
    /** Returns the machine id. It changes if another runner has it. */
    machineId: () => machineId,
    /** Returns the leases that the runner must extend. */
    names: () => [name()].filter(lease.holds),
    /** Gets the lease in the background, and gets it again after each loss. */
    start: (runner: Runner) => FiberHandle.run(keeper, Effect.forever(keep(runner)), { onlyIfMissing: true }),
    stop: Effect.gen(function*() {
      yield* FiberHandle.clear(keeper)
      yield* withdraw
      yield* Effect.ignore(lease.release([name()]))
    })
  }
})
