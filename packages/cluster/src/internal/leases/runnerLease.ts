/** The lease on a machine id. A process is a runner while it holds such a lease. */
import { Lease } from "@effect-gossip/core/Lease"
import { Membership } from "@effect-gossip/core/Membership"
import type { Runner } from "effect/cluster/Runner"
import * as Effect from "effect/Effect"
import * as FiberHandle from "effect/FiberHandle"
import * as Latch from "effect/Latch"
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
  // the leases of crashed runners end before the warning
  const refusalsBeforeWarning = Math.ceil(2 * lease.duration / interval)
  let refusals = 0

  /** A process that knows none of the runners must take no shards, because no call would reach it. */
  const knowsRunners = Effect.fnUntraced(function*(holders: Iterable<string>) {
    const others = [...holders].filter((holder) => holder !== self)
    const isKnown = others.length === 0 || (yield* membership.members).some(({ id }) => others.includes(id))
    refusals = isKnown ? 0 : refusals + 1
    if (refusals === refusalsBeforeWarning) {
      yield* Effect.logWarning(
        `${self} takes no shards, because it cannot join the other runners, such as ${others[0]}. ` +
          "Check its cluster key, its cluster name, its seeds and its ports"
      )
    }
    return isKnown
  })

  const tryAcquire = Effect.gen(function*() {
    const holders = yield* lease.holders(machinePrefix)
    if (!(yield* knowsRunners(holders.values()))) return
    if (!holders.has(name())) yield* lease.acquire([name()])
    if (!lease.holds(name())) machineId = yield* randomId
  })

  const withdraw = Effect.suspend(() => isHeld.closeUnsafe() ? Effect.ignore(info.set(noRunner)) : Effect.void)

  const keep = Effect.fnUntraced(function*(runner: Runner) {
    if (!lease.holds(name())) {
      yield* withdraw
      yield* Effect.ignore(tryAcquire)
    }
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
