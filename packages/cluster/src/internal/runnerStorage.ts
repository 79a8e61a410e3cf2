/** `RunnerStorage` with the members of the gossip cluster as runners. The locks of shards come from another source. */
import { Membership } from "@effect-gossip/core/Membership"
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import { PersistenceError } from "effect/cluster/ClusterError"
import type { Runner } from "effect/cluster/Runner"
import type { RunnerAddress } from "effect/cluster/RunnerAddress"
import * as RunnerStorage from "effect/cluster/RunnerStorage"
import * as Effect from "effect/Effect"
import * as Equal from "effect/Equal"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import { failOnLoss, type Locks } from "./locks.ts"
import { formerRunnerOf, noRunner, RunnerInfo, runnerOf, toInfo } from "./runnerInfo.ts"

/** The addresses of runners that have failed Effect's health check, for example because their own port is blocked. */
export class Unhealthy extends ReplicatedMap.Service<Unhealthy>()("@effect-gossip/cluster/Unhealthy", {
  key: Schema.String,
  value: Schema.Struct({}),
  timeToLive: "1 hour",
  // Effect Cluster reads the runners again and again
  waitForSync: false
}) {}

/**
 * How long a new runner waits to discover other members. Without this wait, it would take all shards and then have to
 * hand them back.
 */
const joinTimeout = "3 seconds"

/**
 * @param stored the runners that are registered in the lock storage, for clusters in which some runners do not use
 * gossip yet
 */
export const make = Effect.fnUntraced(
  function*(locks: Locks, stored?: RunnerStorage.RunnerStorage["Service"]["getRunners"]) {
    const membership = yield* Membership
    const info = yield* RunnerInfo
    const unhealthy = yield* Unhealthy
    const setRunnerHealth = (address: RunnerAddress, isHealthy: boolean) =>
      Effect.asVoid(PersistenceError.refail(
        isHealthy ? unhealthy.delete(String(address)) : unhealthy.set(String(address), {})
      ))
    /** This node's own runner, once it has registered. Effect Cluster must see the runner in the list immediately. */
    let own: Runner | undefined

    const joined = membership.hasJoined.pipe(
      Effect.repeat({ until: (hasJoined) => hasJoined, schedule: Schedule.spaced("50 millis") }),
      Effect.timeoutOption(joinTimeout)
    )

    return RunnerStorage.RunnerStorage.of({
      ...failOnLoss(locks),
      setRunnerHealth,
      register: Effect.fnUntraced(function*(runner, isHealthy) {
        yield* joined
        const machineId = yield* locks.register(runner)
        yield* PersistenceError.refail(info.set(toInfo(runner)))
        yield* setRunnerHealth(runner.address, isHealthy)
        own = runner
        return machineId
      }),
      unregister: Effect.fnUntraced(function*(address) {
        if (own !== undefined && Equal.equals(own.address, address)) {
          own = undefined
          yield* PersistenceError.refail(info.set(noRunner))
        }
        yield* locks.unregister(address)
      }),
      getRunners: Effect.gen(function*() {
        const self = yield* membership.self
        const marked = new Set(
          (yield* PersistenceError.refail(unhealthy.entries)).filter(ReplicatedMap.isReadable).map(([address]) =>
            address
          )
        )
        const withHealth = (runner: Runner) => [runner, !marked.has(String(runner.address))] as const
        const runners = own === undefined ? [] : [withHealth(own)]
        const members = (yield* membership.members).filter(({ id }) => id !== self.id)
        for (const member of members) {
          const runner = runnerOf(info, member)
          if (runner !== undefined) runners.push(withHealth(runner))
        }
        if (stored === undefined) return runners
        // for runners that are members, trust the membership protocol rather than the storage about whether they are
        // alive
        const known = new Set(
          [...runners.map(([runner]) => runner), ...members.map((member) => formerRunnerOf(info, member))]
            .map((runner) => String(runner?.address))
        )
        return [...runners, ...(yield* stored).filter(([{ address }]) => !known.has(String(address)))]
      })
    })
  }
)
