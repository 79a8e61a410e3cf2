/** Starts the processes of `pnpm add-ons bench durable`, and gives them orders. */
import { Effect, FileSystem, Number, Schedule } from "effect"
import { ShardingConfig } from "effect/cluster"
import * as Path from "node:path"
import { startWorker } from "../../../../tests/support/processes.ts"
import type { Orders } from "./process.ts"

export interface Order {
  readonly name?: keyof Orders
  readonly argument?: unknown
}

const start = Effect.fnUntraced(function*(database: string, folder: string) {
  const send = yield* startWorker<Order, { readonly result: unknown }>(Path.join(import.meta.dirname, "process.ts"), {
    SETUP: "durable",
    ROLE: "runner",
    DATABASE: database,
    GOSSIP_LOCAL_DIRECTORY: folder,
    NODE_OPTIONS: "--expose-gc"
  })
  return <K extends keyof Orders>(name: K, ...[argument]: Parameters<Orders[K]>) =>
    Effect.map(send({ name, argument }), ({ result }) => result as Effect.Success<ReturnType<Orders[K]>>)
})

/** Starts a cluster, and waits until its runners share all shards. They end when the scope closes. */
export const startRunners = Effect.fnUntraced(function*(database: string, count: number) {
  const folder = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  const runners = yield* Effect.replicateEffect(start(database, folder), count, { concurrency: "unbounded" })
  yield* Effect.forEach(runners, (ask) => ask("countShards")).pipe(
    Effect.repeat({
      until: (shards) => !shards.includes(0) && Number.sumAll(shards) === ShardingConfig.defaults.shardsPerGroup,
      schedule: Schedule.spaced("100 millis")
    }),
    Effect.timeout("1 minute")
  )
  return runners
})

export const startRunner = (database: string) => Effect.map(startRunners(database, 1), (runners) => runners[0]!)

export type Runner = Effect.Success<ReturnType<typeof startRunner>>
