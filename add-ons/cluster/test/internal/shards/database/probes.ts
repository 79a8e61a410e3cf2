/** Runners on PostgreSQL in this process, and entities that record their owners. */
import { Gossip, Swim } from "@effect-gossip/core"
import { Membership } from "@effect-gossip/core/Membership"
import { Lease, SqlLeaseStore } from "@effect-gossip/lease"
import { UdpTransport } from "@effect-gossip/transport-udp"
import * as PgClient from "@effect/sql-pg/PgClient"
import { Context, Effect, Layer, Redacted, Schedule, Schema } from "effect"
import { ClusterSchema, Entity, type Sharding } from "effect/cluster"
import { Rpc } from "effect/rpc"
import { SqlClient } from "effect/sql"
import type { ClusterStatus } from "../../../../src/ClusterStatus.ts"
import type * as DurableEntity from "../../../../src/DurableEntity.ts"
import * as GossipCluster from "../../../../src/GossipCluster.ts"
import * as Counters from "./counters.ts"

/** Each call returns the name of the runner. */
export const Probe = Entity.make("Probe", [
  Rpc.make("Call", { success: Schema.String }),
  Rpc.make("Keep", { success: Schema.String }).annotate(ClusterSchema.Persisted, true),
  Rpc.make("Commit", { success: Schema.String })
    .annotate(ClusterSchema.Persisted, true)
    .annotate(ClusterSchema.WithTransaction, true)
])

export const ids = Array.from({ length: 12 }, (_, index) => `id-${index}`)

export const shardsPerGroup = 12

export const until = <E, R>(condition: Effect.Effect<boolean, E, R>) =>
  Effect.repeat(condition, { until: (holds) => holds, schedule: Schedule.spaced("100 millis") })

export interface Options extends Omit<GossipCluster.Options<"sql">, "storage"> {
  readonly pool?: PgClient.PgPoolConfig
  /** With `none`, the shard locks are leases in the database. Default: `sql`. */
  readonly storage?: "sql" | "leases"
  /** Adds the durable entities of `counters.ts`. */
  readonly counters?: DurableEntity.Limits
}

/** Returns a cluster without runners. */
export const makeCluster = () => {
  const seeds: Array<string> = []
  const active = new Set<{ readonly id: string; readonly runner: string }>()
  /** The entities that have started while they were running elsewhere. */
  const doubles: Array<string> = []

  const entities = (runner: string) =>
    Probe.toLayer(Effect.gen(function*() {
      const sql = yield* SqlClient.SqlClient
      const entity = { id: (yield* Entity.CurrentAddress).entityId, runner }
      if ([...active].some(({ id }) => id === entity.id)) doubles.push(entity.id)
      active.add(entity)
      yield* Effect.addFinalizer(() => Effect.sync(() => active.delete(entity)))
      const name = () => Effect.succeed(runner)
      return { Call: name, Keep: name, Commit: () => Effect.orDie(sql.withTransaction(name())) }
    }))

  const start = Effect.fnUntraced(function*(name: string, url: string, given: Options = {}) {
    const { counters, pool, storage, ...options } = given
    const shardingConfig = { shardsPerGroup, entityTerminationTimeout: 100, ...options.shardingConfig }
    const Leases = Layer.provide(Lease.layer(), SqlLeaseStore.layer)
    const Cluster: Layer.Layer<Sharding.Sharding | ClusterStatus, Error, Gossip.Services | SqlClient.SqlClient> =
      storage === "leases"
        ? Layer.provide(GossipCluster.layer({ storage, shardingConfig }), Leases)
        : GossipCluster.layer({ ...options, storage: "sql", shardingConfig })
    const services = yield* entities(name).pipe(
      Layer.merge(counters === undefined ? Layer.empty : Counters.layer(counters)),
      Layer.provideMerge(Cluster),
      Layer.provideMerge(Gossip.layer({ name, seeds: [...seeds] })),
      Layer.provide([Swim.layer(), UdpTransport.layer({ host: "127.0.0.1", port: 0 })]),
      Layer.provideMerge(PgClient.layer({ ...pool, url: Redacted.make(url) })),
      Layer.fresh,
      Layer.build
    )
    seeds.push((yield* Context.get(services, Membership).self).address)
    return Effect.provideContext(services)
  })

  return { start, active, doubles }
}

export const shareShards = (count: number) =>
  until(Effect.map(
    GossipCluster.status,
    (runners) => runners.filter(({ shards }) => shards.length === shardsPerGroup / count).length === count
  ))

/** Calls each entity once, and returns the runners that have answered. */
export const callAll = (tag: "Call" | "Keep" | "Commit") =>
  Effect.flatMap(Probe.client, (probe) => Effect.forEach(ids, (id) => probe(id)[tag](), { concurrency: "unbounded" }))

/** Calls each entity again and again. */
export const keepCalling = Effect.fnUntraced(function*(tag: "Call" | "Keep") {
  const probe = yield* Probe.client
  const answeredAt = new Map(ids.map((id) => [id, performance.now()]))
  let longest = 0
  for (const id of ids) {
    const answered = Effect.sync(() => {
      longest = Math.max(longest, performance.now() - answeredAt.get(id)!)
      answeredAt.set(id, performance.now())
    })
    // a persisted call fails if its connection breaks
    yield* probe(id)[tag]().pipe(
      Effect.andThen(answered),
      Effect.exit,
      Effect.delay(300),
      Effect.forever,
      Effect.forkScoped
    )
  }
  /** Waits for one more answer of each entity, and returns the longest time between two answers, in milliseconds. */
  const longestGap = Effect.suspend(() => {
    const askedAt = performance.now()
    return Effect.map(until(Effect.sync(() => Math.min(...answeredAt.values()) > askedAt)), () => longest)
  })
  return { longestGap }
})
