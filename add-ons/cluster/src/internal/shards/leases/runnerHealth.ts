/**
 * Shares the results of Effect's health check between all nodes, in a replicated map. For example, a runner that takes
 * calls on a separate port fails the check if that port is blocked, although gossip still reaches its node.
 */
import * as ReplicatedMap from "@effect-gossip/core/ReplicatedMap"
import { PersistenceError } from "effect/cluster/ClusterError"
import type { RunnerAddress } from "effect/cluster/RunnerAddress"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"

/** The addresses of the runners that have failed the check. */
export class Unhealthy extends ReplicatedMap.Service<Unhealthy>()("@effect-gossip/cluster/Unhealthy", {
  key: Schema.String,
  value: Schema.Struct({}),
  timeToLive: "1 hour",
  // Reads need not wait for the first sync, because Effect Cluster reads the runners again and again.
  waitForSync: false
}) {}

export interface HealthResults {
  /** Returns a function that tells whether a runner is healthy. */
  readonly read: Effect.Effect<(address: RunnerAddress) => boolean, PersistenceError>
  readonly set: (address: RunnerAddress, isHealthy: boolean) => Effect.Effect<void, PersistenceError>
}

/** The results for a cluster that runs no health check, and so needs no map. */
export const allHealthy: HealthResults = { read: Effect.succeed(() => true), set: () => Effect.void }

export const make = Effect.map(Unhealthy, (unhealthy): HealthResults => {
  const readMarks = Effect.map(unhealthy.entries, (entries) => {
    const marked = entries.filter(ReplicatedMap.isReadable)
    return (address: RunnerAddress) => !marked.some(([key]) => key === String(address))
  })
  // A shortcut for an empty map, which is the usual case. Effect Cluster reads the map ten times per second.
  const read = PersistenceError.refail(Effect.gen(function*() {
    const size = yield* unhealthy.size
    return size === 0 ? yield* allHealthy.read : yield* readMarks
  }))
  const set = Effect.fnUntraced(function*(address: RunnerAddress, isHealthy: boolean) {
    const isStoredAsHealthy = yield* read
    // Skip a write that changes nothing. Each runner calls this function when it starts, and its start must not depend
    // on writing the map to the disk.
    if (isStoredAsHealthy(address) === isHealthy) return
    yield* PersistenceError.refail(isHealthy ? unhealthy.delete(String(address)) : unhealthy.set(String(address), {}))
  })
  return { read, set }
})
