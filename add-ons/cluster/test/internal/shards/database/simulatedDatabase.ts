/** A model of a database for `storage: "byo"`. Its rows and locks expire as those of Effect's SQL storage do. */
import { Simulation } from "@effect-gossip/testkit"
import { Clock, Context, Effect, Layer } from "effect"
import { ClusterError, MachineId, MessageStorage, type Runner, RunnerStorage } from "effect/cluster"

const expiration = 35_000

/** The state that all nodes share. Tests change it to inject faults. */
export class Database extends Context.Service<Database>()(
  "@effect-gossip/cluster/test/internal/shards/database/simulatedDatabase/Database",
  {
    make: Effect.sync(() => ({
      runners: new Map<string, { runner: Runner.Runner; isHealthy: boolean; seenAt: number }>(),
      /** The name of the runner that has locked each shard. */
      locks: new Map<string, string>(),
      resetShards: new Set<string>(),
      registrations: 0,
      latency: 1,
      /** A further delay for the list of runners. */
      listLatency: 0,
      isStalled: false,
      failsResets: false,
      blocksReads: false,
      reads: 0,
      failingReads: 0
    }))
  }
) {}

export const shardsOf = ({ locks }: Database["Service"], name: string) =>
  [...locks].flatMap(([shard, owner]) => owner === name ? [shard] : [])

export const endSession = (database: Database["Service"], name: string) => {
  for (const shard of shardsOf(database, name)) database.locks.delete(shard)
}

const make = Effect.gen(function*() {
  const database = yield* Database
  const { locks, runners } = database

  const query = Effect.fnUntraced(function*<A>(run: (now: number) => A) {
    yield* Effect.sleep(database.latency)
    while (database.isStalled) yield* Effect.sleep("100 millis")
    const now = yield* Clock.currentTimeMillis
    for (const [name, { seenAt }] of runners) {
      if (now - seenAt < expiration) continue
      runners.delete(name)
      endSession(database, name)
    }
    return run(now)
  })
  // as in SQL storage, an interrupted call ends the session
  const inSession = <A>(name: string, run: (now: number) => A) =>
    Effect.onInterrupt(query(run), () => Effect.sync(() => endSession(database, name)))
  const update = (name: string, change: object) => void Object.assign(runners.get(name) ?? {}, change)

  return Context.make(RunnerStorage.RunnerStorage, {
    register: (runner, isHealthy) =>
      query((seenAt) => {
        runners.set(runner.address.host, { runner, isHealthy, seenAt })
        return MachineId.make(database.registrations++)
      }),
    unregister: ({ host }) => query(() => void runners.delete(host)),
    getRunners: Effect.andThen(
      Effect.suspend(() => database.listLatency > 0 ? Effect.sleep(database.listLatency) : Effect.void),
      query(() => Array.from(runners.values(), ({ isHealthy, runner }) => [runner, isHealthy] as const))
    ),
    setRunnerHealth: ({ host }, isHealthy) => query(() => update(host, { isHealthy })),
    acquire: ({ host }, shards) =>
      inSession(
        host,
        () => [...shards].filter((id) => (locks.get(`${id}`) ?? host) === host && locks.set(`${id}`, host))
      ),
    refresh: ({ host }, shards) =>
      inSession(host, (seenAt) => {
        update(host, { seenAt })
        return [...shards].filter((id) => locks.get(`${id}`) === host)
      }),
    release: ({ host }, id) => inSession(host, () => void (locks.get(`${id}`) === host && locks.delete(`${id}`))),
    releaseAll: ({ host }) => query(() => endSession(database, host))
  }).pipe(Context.add(MessageStorage.MessageStorage, {
    ...MessageStorage.noop,
    unprocessedMessages: Effect.fnUntraced(function*() {
      database.reads++
      if (database.failingReads-- > 0) return yield* new ClusterError.PersistenceError({ cause: "connection lost" })
      return database.blocksReads ? yield* Effect.never : []
    }),
    resetShards: Effect.fnUntraced(function*(shards) {
      if (database.failsResets) return yield* new ClusterError.PersistenceError({ cause: "lock timeout" })
      yield* query(() => [...shards].forEach((id) => database.resetShards.add(`${id}`)))
    })
  }))
})

export const layer = Layer.provideMerge(
  Layer.effectContext(make),
  Simulation.shared(Layer.effect(Database, Database.make))
)
