/**
 * Tests Effect Cluster in a simulation: `Sharding` runs on each simulated node, with your entities, singletons and
 * crons.
 *
 * Calls between the nodes use the simulated network. Time, faults, search and replay work as in every other
 * `Simulation`.
 *
 * **When to use**
 *
 * Test what your entities do when a runner crashes, pauses or loses its connection. To test the handlers of one entity
 * alone, `EntityTest` is enough.
 *
 * **Gotchas**
 *
 * This module needs `@effect-gossip/testkit`, which is an optional peer dependency. The index module therefore does not
 * export it.
 *
 * **Example** (An entity moves to another node after a crash)
 *
 * ```ts import.meta.vitest
 * import * as ClusterTest from "@effect-gossip/cluster/ClusterTest"
 * import { Simulation } from "@effect-gossip/testkit"
 * import { Effect, Schema } from "effect"
 * import { Entity } from "effect/cluster"
 * import { Rpc } from "effect/rpc"
 *
 * const Greeter = Entity.make("Greeter", [Rpc.make("Greet", { success: Schema.String })])
 * const Greeters = Greeter.toLayer({ Greet: () => Effect.succeed("hello") })
 *
 * const greet = Effect.flatMap(Greeter.client, (greeter) => greeter("a").Greet())
 *
 * const exit = Simulation.runSyncExit({ nodes: 3, layer: ClusterTest.layer(Greeters) }, (sim) =>
 *   Effect.gen(function*() {
 *     yield* sim.until(ClusterTest.isServed(sim), { atMost: "10 seconds" })
 *     const runner = yield* ClusterTest.runnerOf(sim, Greeter, "a")
 *     yield* sim.crash(runner)
 *     yield* sim.on(sim.running()[0]!, greet)
 *   }))
 *
 * exit._tag // => "Success"
 * ```
 *
 * @stability unstable
 * @since 0.1.0
 */

import { OptionSchema } from "@effect-gossip/core/AddOn"
import { Membership } from "@effect-gossip/core/Membership"
import type { OpenError } from "@effect-gossip/core/Replication"
import * as Lease from "@effect-gossip/lease/Lease"
import { LeaseStore } from "@effect-gossip/lease/LeaseStore"
import * as LeaseTest from "@effect-gossip/lease/LeaseTest"
import type * as Fault from "@effect-gossip/testkit/Fault"
import * as Invariant from "@effect-gossip/testkit/Invariant"
import * as Operation from "@effect-gossip/testkit/Operation"
import * as Simulation from "@effect-gossip/testkit/Simulation"
import * as Cause from "effect/Cause"
import type * as Entity from "effect/cluster/Entity"
import { make as makeEntityId } from "effect/cluster/EntityId"
import * as MessageStorage from "effect/cluster/MessageStorage"
import type { Runner as ClusterRunner } from "effect/cluster/Runner"
import type { RunnerAddress } from "effect/cluster/RunnerAddress"
import type { Runners } from "effect/cluster/Runners"
import * as ShardId from "effect/cluster/ShardId"
import { Sharding } from "effect/cluster/Sharding"
import { ShardingConfig } from "effect/cluster/ShardingConfig"
import * as Snowflake from "effect/cluster/Snowflake"
import * as Context from "effect/Context"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as HashRing from "effect/HashRing"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import type * as Scope from "effect/Scope"
import type { ClusterStatus } from "./ClusterStatus.ts"
import type { EntityStore } from "./EntityStore.ts"
import type * as GossipCluster from "./GossipCluster.ts"
import { lockTimes } from "./internal/locks.ts"
import { layerLeaseConfig, layerLeases, ShardingOptions } from "./internal/runner/runner.ts"
import { RunnerInfo, runnerOf as registeredRunner } from "./internal/runnerInfo.ts"
import { shardsOf } from "./internal/shards/currentRunner.ts"
import * as SimulatedStore from "./internal/store/simulatedStore.ts"
import * as EntitySteps from "./internal/testing/entitySteps.ts"
import * as Workload from "./internal/testing/workload.ts"

// -----------------------------------------------------------------------------
// options
// -----------------------------------------------------------------------------

/**
 * Options of Effect Cluster in a simulation.
 *
 * @category options
 * @since 0.1.0
 */
export interface ClusterOptions {
  /** Time until the shards of a failed runner can move: see `Lease.Options`. Default: 3 s. */
  readonly leaseDuration?: Duration.Input | undefined
  /**
   * Whether the nodes share a message storage, as they do with a database. `ClusterCron`, workflows and persisted RPCs
   * need this storage. Faults do not affect it. Default: false.
   */
  readonly persistMessages?: boolean | undefined
  /** Options of Effect Cluster. */
  readonly shardingConfig?: Partial<ShardingConfig["Service"]> | undefined
}

/**
 * The errors with which the start of a simulated runner can fail.
 *
 * @category errors
 * @since 0.1.0
 */
export type StartError = GossipCluster.StartError | OpenError | Lease.StartError

/**
 * Services of a node with Effect Cluster.
 *
 * @category models
 * @since 0.1.0
 */
export type Services =
  | Sharding
  | Runners
  | ClusterStatus
  | MessageStorage.MessageStorage
  | Lease.Lease
  | LeaseStore
  | EntityStore
  | Runner

// -----------------------------------------------------------------------------
// layers
// -----------------------------------------------------------------------------

/**
 * The settings and the registration of a node's runner. The observations and invariants of this module read them.
 *
 * @category services
 * @since 0.1.0
 */
export class Runner extends Context.Service<Runner, {
  readonly config: ShardingConfig["Service"]
  /** The shards that this runner can host. */
  readonly shards: ReadonlyArray<ShardId.ShardId>
  /** The registration of this runner, as other nodes see it. `undefined` until this runner has registered. */
  readonly registration: Effect.Effect<ClusterRunner | undefined>
}>()("@effect-gossip/cluster/ClusterTest/Runner") {}

const layerRunner = Layer.effect(
  Runner,
  Effect.gen(function*() {
    const membership = yield* Membership
    const info = yield* RunnerInfo
    const config = yield* ShardingConfig
    return {
      config,
      shards: shardsOf(config.assignedShardGroups, config.shardsPerGroup),
      registration: Effect.map(membership.self, (self) => registeredRunner(info, self))
    }
  })
).pipe(Layer.provide(RunnerInfo.layer))

const ClusterOptions = Schema.Struct({
  persistMessages: Schema.optional(Schema.Boolean),
  shardingConfig: ShardingOptions
})

/**
 * All nodes share the stored messages. Each process still has its own storage service, because the service tracks the
 * callers that are waiting for replies.
 */
const sharedMessages = Layer.effect(
  MessageStorage.MessageStorage,
  MessageStorage.MemoryDriver.use(({ encoded }) => MessageStorage.makeEncoded(encoded))
).pipe(Layer.provide([Simulation.shared(MessageStorage.MemoryDriver.layer), Snowflake.layerGenerator]))

const providedOrSimulatedLeaseStore = Layer.unwrap(Effect.map(
  Effect.serviceOption(LeaseStore),
  (provided): typeof LeaseTest.layerStore =>
    provided._tag === "Some" ? Layer.succeed(LeaseStore, provided.value) : LeaseTest.layerStore
))

/**
 * Runs your entities, singletons and crons on a simulated node. Use it as the option `layer` of a simulation.
 *
 * **Details**
 *
 * All nodes share one `EntityStore`, which survives their crashes. `Fault.storeOutage` makes this store and the lease
 * store slow or unreachable. With `store: "entities"`, that fault leaves the leases alone.
 *
 * @category layers
 * @since 0.1.0
 */
export const layer = <R, E>(
  application: Layer.Layer<R, E, Simulation.Services | Services>,
  options: ClusterOptions = {}
): Layer.Layer<R | Services, E | StartError, Simulation.Services> => {
  const { leaseDuration: duration, shardingConfig } = options
  const cluster = { shardingConfig }
  const runner = Layer.provide(layerRunner, layerLeaseConfig(cluster))
  const messages = options.persistMessages === true ? sharedMessages : MessageStorage.layerNoop
  return application.pipe(
    Layer.provideMerge(EntitySteps.layer),
    Layer.provideMerge(Layer.merge(runner, layerLeases(cluster, messages))),
    Layer.provideMerge([Lease.layer({ duration }), SimulatedStore.layer]),
    Layer.provideMerge(providedOrSimulatedLeaseStore),
    Layer.provide(Layer.effectDiscard(OptionSchema.decode(ClusterOptions, options, ["leaseDuration"])))
  )
}

// -----------------------------------------------------------------------------
// searching
// -----------------------------------------------------------------------------

/**
 * Bounds for a search over entities: crashes, pauses, partitions, outages of the stores, wrong clocks and deploys. The
 * faults start within 20 s and last up to 6 s, so they fit the defaults of {@link workload}.
 *
 * @category searching
 * @since 0.1.0
 */
export const faults: Fault.Bounds = {
  kinds: [
    "Crash",
    "Kill",
    "Pause",
    "Partition",
    "OneWayPartition",
    "ResetConnections",
    "StoreOutage",
    "StoreOutage:entities",
    "ClockJump",
    "ClockDrift"
  ],
  operations: Operation.kinds,
  maxOperations: 1,
  minFaults: 0,
  maxFaults: 8,
  from: "2 seconds",
  within: "20 seconds",
  longest: "6 seconds",
  stayDown: false,
  clockJumps: ["-5 seconds", "5 seconds"],
  // The drift is small, because leases assume that all clocks run at similar speeds.
  driftRates: [0.96, 1.04]
}

export type { Outcome, WorkloadOptions } from "./internal/testing/workload.ts"

/**
 * Acts as the users of your application: starts calls at a fixed rate on all running nodes, while the faults happen.
 * Returns the outcome of each call, in the order of their starts.
 *
 * **Details**
 *
 * A call does not wait for earlier ones. After the last call and the last fault have started, this function ends the
 * faults, and waits for the deploys and the calls. It fails with `TimeoutError` if a call does not end.
 *
 * @category searching
 * @since 0.1.0
 */
export const workload: <A, E, R, R2>(
  simulation: Simulation.Simulation<R>,
  call: (index: number) => Effect.Effect<A, E, R2>,
  options?: Workload.WorkloadOptions
) => Effect.Effect<
  ReadonlyArray<Workload.Outcome<A, E>>,
  Cause.TimeoutError | Simulation.SimulationError,
  Exclude<R2, Simulation.Services | R | Scope.Scope>
> = Workload.run

// -----------------------------------------------------------------------------
// observations
// -----------------------------------------------------------------------------

/**
 * Whether all nodes have joined, and each shard is served by the node to which it is assigned, and by no other. Use it
 * with `sim.until`.
 *
 * @category observations
 * @since 0.1.0
 */
export const isServed = Effect.fnUntraced(function*(simulation: Simulation.Simulation<Services>) {
  const runners: Array<{ readonly address: RunnerAddress; readonly sharding: Sharding["Service"] }> = []
  const rings = new Map<string, HashRing.HashRing<RunnerAddress>>()
  let shardsPerGroup = 0
  for (const name of simulation.running()) {
    const { config, registration } = yield* simulation.peek(name, Runner)
    const runner = yield* registration
    if (runner === undefined) return false
    shardsPerGroup = config.shardsPerGroup
    const sharding = yield* simulation.peek(name, Sharding)
    runners.push({ address: runner.address, sharding })
    for (const group of runner.groups) {
      rings.set(group, HashRing.add(rings.get(group) ?? HashRing.make(), runner.address, { weight: runner.weight }))
    }
  }
  // Assign the shards with a hash ring, in the same way as `Sharding` does.
  for (const [group, ring] of rings) {
    for (const [index, assigned] of (HashRing.getShards(ring, shardsPerGroup) ?? []).entries()) {
      const shard = ShardId.make(group, index + 1)
      const hosts = runners.filter(({ sharding }) => sharding.hasShardId(shard))
      const isOnlyAtAssignedRunner = hosts.length === 1 && hosts[0]!.address === assigned
      if (!isOnlyAtAssignedRunner) return false
    }
  }
  return runners.length > 0
})

/**
 * Returns the name of the node that hosts an entity. Fails if no node does.
 *
 * @category observations
 * @since 0.1.0
 */
export const runnerOf = Effect.fnUntraced(function*(
  simulation: Simulation.Simulation<Services>,
  entity: Pick<Entity.Entity<string, never>, "type" | "getShardGroup">,
  id: string
) {
  for (const name of simulation.running()) {
    const sharding = yield* simulation.peek(name, Sharding)
    const entityId = makeEntityId(id)
    if (sharding.hasShardId(sharding.getShardId(entityId, entity.getShardGroup(entityId)))) return name
  }
  return yield* Effect.fail(new Cause.NoSuchElementError(`no node hosts ${entity.type}/${id}`))
})

// -----------------------------------------------------------------------------
// invariants
// -----------------------------------------------------------------------------

/**
 * No two nodes host the same shard.
 *
 * **Details**
 *
 * A paused process cannot notice that it has lost its locks. The invariant therefore ignores a node during a pause, and
 * for two refresh intervals afterwards: 600 ms with the default lease duration.
 *
 * @category invariants
 * @since 0.1.0
 */
export const oneOwner: Invariant.Invariant<Services> = Invariant.watching(
  "a shard has one owner",
  Effect.fnUntraced(function*(simulation) {
    const paused = new Set<string>()
    const resumedAt = new Map<string, number>()
    yield* simulation.observe((event) => {
      if (event._tag === "NodePaused") paused.add(event.node)
      if (event._tag === "NodeResumed") {
        paused.delete(event.node)
        resumedAt.set(event.node, event.at)
      }
      if (event._tag === "NodeCrashed") {
        paused.delete(event.node)
        resumedAt.delete(event.node)
      }
    })
    const hasResumedWithin = (name: string, millis: number) => {
      const at = resumedAt.get(name)
      return at !== undefined && simulation.now() < at + millis
    }
    const check = Effect.gen(function*() {
      const owners = new Map<string, string>()
      for (const name of simulation.running()) {
        const { config, shards } = yield* simulation.peek(name, Runner)
        if (paused.has(name) || hasResumedWithin(name, 2 * lockTimes(config).interval)) continue
        const { hasShardId } = yield* simulation.peek(name, Sharding)
        for (const shard of shards.filter(hasShardId)) {
          const other = owners.get(shard.toString())
          if (other !== undefined) return yield* Effect.fail(`${other} and ${name} host the shard ${shard.toString()}`)
          owners.set(shard.toString(), name)
        }
      }
    })
    return yield* Effect.succeed(check)
  })
)

/**
 * All shards must be served again no later than `within` after the last fault: see {@link isServed}.
 *
 * @category invariants
 * @since 0.1.0
 */
export const allServed = (options: { readonly within: Duration.Input }): Invariant.Invariant<Services> =>
  Invariant.eventually(
    "all shards are served",
    options,
    (simulation) =>
      Effect.flatMap(isServed(simulation), (holds) => holds ? Effect.void : Effect.fail("a shard is not at its runner"))
  )
