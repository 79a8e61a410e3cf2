/** Lists the other runners: the members that hold a lease on a machine id, even if gossip says that they are dead. */
import { type Member, Membership } from "@effect-gossip/core/Membership"
import { Lease } from "@effect-gossip/lease/Lease"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Schedule from "effect/Schedule"
import { announcedRunnerOf, RunnerInfo } from "../../runnerInfo.ts"
import { machinePrefix } from "./runnerLease.ts"

/** The time between two attempts to read the leases, and the longest time for which `list` waits for a read. */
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
  const readAgain = Effect.timeout(Effect.retry(read, Schedule.spaced(readTimeout)), lease.duration)
  const update = Effect.match(Effect.catch(read, () => readAgain), {
    onSuccess: (leases) => {
      holders = new Set(leases.values())
    },
    onFailure: () => {
      holders = undefined
    }
  })

  // Start the timeout only if the update has not finished immediately. The lease service usually answers from its
  // memory, so most calls need no timer.
  let updating: Fiber.Fiber<void> | undefined
  const isUpdating = () => updating !== undefined && updating.pollUnsafe() === undefined
  const refresh = Effect.gen(function*() {
    if (isUpdating()) return
    updating = yield* Effect.forkIn(update, scope, { startImmediately: true })
    if (isUpdating()) yield* Effect.timeoutOption(Fiber.await(updating), readTimeout)
  })

  const isRunner = ({ id, status }: Member) => id !== self && (holders?.has(id) ?? status === "Alive")
  return {
    list: Effect.map(
      Effect.andThen(refresh, membership.knownMembers),
      (members) => members.filter(isRunner).flatMap((member) => announcedRunnerOf(info, member) ?? [])
    )
  }
})
