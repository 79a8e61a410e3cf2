/**
 * Provides the service `ClusterStatus`. Each runner publishes its shards in a `Presence` of `core`.
 */
import { Membership } from "@effect-gossip/core/Membership"
import * as Presence from "@effect-gossip/core/Presence"
import type { RunnerAddress } from "effect/cluster/RunnerAddress"
import { RunnerStorage } from "effect/cluster/RunnerStorage"
import type { ShardId } from "effect/cluster/ShardId"
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Equal from "effect/Equal"
import * as Latch from "effect/Latch"
import * as Layer from "effect/Layer"
import * as Schema from "effect/Schema"
import * as Stream from "effect/Stream"
import * as SubscriptionRef from "effect/SubscriptionRef"
import { ClusterStatus, Runner } from "../../ClusterStatus.ts"
import { announcedRunnerOf, RunnerInfo } from "../runnerInfo.ts"
import * as ShardStatus from "./shardStatus.ts"

const HostedShards = Schema.Struct({ shards: Runner.fields.shards })

class Published extends Presence.Service<Published>()("@effect-gossip/cluster/Status", {
  key: Schema.Literal("runner"),
  value: HostedShards,
  waitForSync: false
}) {}

/** Changes within this time are published together. */
const publishDelay = "50 millis"

/** `changes` emits a new status after this many events, even if `publishDelay` has not passed. */
const maxGroupedEvents = 1024

const isSameList = (addresses: ReadonlyArray<RunnerAddress>, others: ReadonlyArray<RunnerAddress>): boolean =>
  addresses.length === others.length && addresses.every((address, index) => Equal.equals(address, others[index]))

/** The `host` of a runner's address is the name of its node. */
const includesMember = (addresses: ReadonlyArray<RunnerAddress>, member: string): boolean =>
  addresses.some(({ host }) => host === member)

/**
 * Makes `ClusterStatus` together with a wrapper of `RunnerStorage`, because the status comes from observing the calls
 * that Effect Cluster makes to the storage:
 *
 * ```text
 * acquire, release -> ownShards -> published (to all nodes) -+
 * getRunners       -> registered ----------------------------+-> ClusterStatus
 * ```
 */
const make = Effect.gen(function*() {
  const storage = yield* RunnerStorage
  const membership = yield* Membership
  const info = yield* RunnerInfo
  const published = yield* Published
  /** The shards that this runner has acquired, and not yet released. */
  const ownShards = new Set<string>()
  /** The addresses of the runners that Effect Cluster has last read from the storage. */
  const registered = yield* SubscriptionRef.make<ReadonlyArray<RunnerAddress>>([])
  const shardsChanged = yield* Latch.make(true)

  const { logLoss, logReturn, recordMoves } = yield* ShardStatus.make(ownShards)

  const add = (ids: ReadonlyArray<ShardId>) => {
    // Publish nothing for an empty result. A runner that waits for a lock gets an empty result ten times per second.
    if (ids.length === 0) return Effect.void
    for (const id of ids) ownShards.add(String(id))
    return Effect.andThen(shardsChanged.open, logReturn)
  }
  const remove = (ids: Iterable<ShardId | string>) => {
    for (const id of ids) ownShards.delete(String(id))
    shardsChanged.openUnsafe()
  }

  const publishNextChange = Effect.gen(function*() {
    yield* shardsChanged.await
    yield* Effect.sleep(publishDelay)
    yield* shardsChanged.close
    yield* recordMoves
    yield* published.set("runner", { shards: [...ownShards] })
  })
  yield* publishNextChange.pipe(
    Effect.catch((error) => Effect.logWarning(`could not publish the shards of this runner: ${error.message}`)),
    Effect.forever,
    Effect.forkScoped
  )

  const getRunners = Effect.tap(storage.getRunners, (runners) => {
    const addresses = runners.map(([{ address }]) => address)
    const before = SubscriptionRef.getUnsafe(registered)
    return isSameList(addresses, before) ? Effect.void : SubscriptionRef.set(registered, addresses)
  })

  // `orDie` is safe, because the read does not wait for the first sync, and so cannot fail.
  const readHostedShards = Effect.map(
    Effect.orDie(published.entries),
    (entries) => new Map(entries.map(({ owner, value }) => [owner, value] as const))
  )

  const runners = Effect.gen(function*() {
    const hostedShards = yield* readHostedShards
    const addresses = SubscriptionRef.getUnsafe(registered)
    return (yield* membership.knownMembers).flatMap((member): Array<Runner> => {
      const runner = announcedRunnerOf(info, member)
      if (runner === undefined || !addresses.some(Equal.equals(runner.address))) return []
      const { shards = [] } = hostedShards.get(member.id) ?? {}
      return [{ name: member.id, status: member.status, groups: runner.groups, shards }]
    }).toSorted((a, b) => a.name < b.name ? -1 : 1)
  })

  /** A member is **replaced** if it is not registered, and registered runners host all shards that it still lists. */
  const isReplaced = Effect.fnUntraced(function*(member: string) {
    if (includesMember(SubscriptionRef.getUnsafe(registered), member)) return false
    const { shards = [] } = (yield* readHostedShards).get(member) ?? {}
    const ownedShards = new Set((yield* runners).flatMap((runner) => runner.shards))
    return shards.every((shard) => ownedShards.has(shard))
  })

  const status = ClusterStatus.of({
    runners,
    isReplaced,
    awaitUnregistered: (member) =>
      SubscriptionRef.changes(registered).pipe(
        Stream.takeUntil((addresses) => !includesMember(addresses, member)),
        Stream.runDrain
      ),
    changes: Stream.merge(membership.changes, published.changes).pipe(
      Stream.merge(SubscriptionRef.changes(registered)),
      Stream.groupedWithin(maxGroupedEvents, publishDelay),
      Stream.mapEffect(() => runners)
    )
  })

  const observedStorage = RunnerStorage.of({
    ...storage,
    getRunners,
    acquire: (address, ids) => Effect.tap(storage.acquire(address, ids), add),
    refresh: (address, ids) => Effect.tapCause(storage.refresh(address, ids), logLoss),
    // Call `remove` inside the effect, because Effect Cluster creates these effects long before it runs them.
    release: (address, id) => Effect.andThen(Effect.sync(() => remove([id])), storage.release(address, id)),
    releaseAll: (address) => Effect.andThen(Effect.sync(() => remove([...ownShards])), storage.releaseAll(address))
  })

  return Context.make(ClusterStatus, status).pipe(Context.add(RunnerStorage, observedStorage))
})

/**
 * Provides the status of the cluster, and a `RunnerStorage` that reports the shards of this runner.
 * `GossipCluster.layer` includes this layer.
 */
export const layer = Layer.effectContext(make).pipe(Layer.provide([Published.layer, RunnerInfo.layer]))
