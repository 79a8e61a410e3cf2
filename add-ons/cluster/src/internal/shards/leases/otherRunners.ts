/**
 * Lists the other runners: the members that hold a lease on a machine id (see `runnerLease.ts`). Such a member counts
 * even if gossip says that it is dead, because it may still hold the leases of its shards.
 */
import { type Member, Membership } from "@effect-gossip/core/Membership"
import { Lease } from "@effect-gossip/lease/Lease"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Schedule from "effect/Schedule"
import { announcedRunnerOf, RunnerInfo } from "../../runnerInfo.ts"
import { machinePrefix } from "./runnerLease.ts"

/** The time between two attempts to read the leases. */
const retryInterval = "100 millis"

/** The longest time for which `list` waits for a read. Afterwards, it uses the result of the previous read. */
const readTimeout = "100 millis"

export const make = Effect.gen(function*() {
  const lease = yield* Lease
  const membership = yield* Membership
  const info = yield* RunnerInfo
  const scope = yield* Effect.scope
  const { id: self } = yield* membership.self
  /** The members that hold a lease on a machine id. It is `undefined` while the store does not answer. */
  let holders: ReadonlySet<string> | undefined

  // If a read fails, keep the old list and retry for one lease duration, so that a short outage moves no shard. If the
  // store still does not answer, `list` falls back to the live members from gossip. That is safe, because this node's
  // own leases have expired by then. It hosts no shards, and needs the list only to route its calls.
  const read = lease.holders(machinePrefix)
  const readAgain = Effect.timeout(Effect.retry(read, Schedule.spaced(retryInterval)), lease.duration)
  const update = Effect.match(Effect.catch(read, () => readAgain), {
    onSuccess: (leases) => {
      holders = new Set(leases.values())
    },
    onFailure: () => {
      holders = undefined
    }
  })

  let updating: Fiber.Fiber<void> | undefined
  const isUpdating = () => updating !== undefined && updating.pollUnsafe() === undefined
  const startUpdateAndWait = Effect.gen(function*() {
    if (isUpdating()) return
    updating = yield* Effect.forkIn(update, scope, { startImmediately: true })
    // Start the timeout only if the update has not finished immediately. The lease service usually answers from its
    // memory, so most calls need no timer.
    if (isUpdating()) yield* Effect.timeoutOption(Fiber.await(updating), readTimeout)
  })

  const isOtherRunner = ({ id, status }: Member) => {
    if (id === self) return false
    return holders === undefined ? status === "Alive" : holders.has(id)
  }
  return {
    list: Effect.map(
      Effect.andThen(startUpdateAndWait, membership.knownMembers),
      (members) => members.filter(isOtherRunner).flatMap((member) => announcedRunnerOf(info, member) ?? [])
    )
  }
})
