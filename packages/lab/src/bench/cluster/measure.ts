/**
 * `pnpm bench cluster`: measures how long entities are unavailable after their runner is killed or frozen.
 *
 * Three processes host 60 entities. When a runner is killed, 20 of its entities are handling calls. The result is the
 * time until other runners have answered all of these calls.
 */
import { Clock, Console, Effect, Schedule } from "effect"
import { HttpClient } from "effect/http"
import { cpus } from "node:os"
import * as Path from "node:path"
import { Worker } from "node:worker_threads"
import { type Example, start } from "../../../../../examples/processes.ts"
import * as Postgres from "../../../../../scripts/servers/postgres.ts"
import type { Setup } from "./runner.ts"

const names = ["r0", "r1", "r2"]
const entities = Array.from({ length: 60 }, (_, index) => `e${index}`)
const main = Path.join(import.meta.dirname, "runner.ts")

interface Runner extends Example {
  readonly url: string
}

/** Starts three runners with the same setup. */
const cluster = Effect.fnUntraced(function*(setup: Setup, database: string, firstPort: number) {
  const ports = names.map((_, index) => firstPort + index)
  const runners = new Map<string, Runner>()

  const launch = Effect.fnUntraced(function*(name: string) {
    const process = yield* start(main, [], {
      SETUP: setup,
      NAME: name,
      GOSSIP_PORT: String(ports[names.indexOf(name)]),
      GOSSIP_SEEDS: ports.map((port) => `127.0.0.1:${port}`).join(","),
      VOTERS: names.join(","),
      DATABASE_URL: database
    })
    const [, url] = yield* process.wrote(/Listening on (http:\S+)/)
    runners.set(name, { ...process, url: url! })
  })

  /** Calls an entity through a runner, and returns the name of the runner that hosts it. */
  const call = Effect.fnUntraced(
    function*(from: string, entity: string, kind: "where" | "instance" | "work" = "where") {
      const client = yield* HttpClient.HttpClient
      const response = yield* client.get(`${runners.get(from)!.url}/${kind}/${entity}`)
      return yield* response.text
    }
  )

  /** The runner of each entity. */
  const owners = Effect.gen(function*() {
    const pairs = yield* Effect.forEach(entities, (id) => Effect.map(call("r0", id), (owner) => [id, owner] as const), {
      concurrency: 10
    })
    return new Map(pairs)
  })

  /** Waits until all runners host entities, and no entity moves for 3 s. */
  const settled = Effect.gen(function*() {
    let before = yield* owners
    while (true) {
      yield* Effect.sleep("3 seconds")
      const now = yield* owners
      if (new Set(now.values()).size === 3 && entities.every((id) => now.get(id) === before.get(id))) return now
      before = now
    }
  }).pipe(Effect.timeout("2 minutes"))

  yield* Effect.forEach(names, launch, { concurrency: "unbounded" })
  yield* settled

  return {
    settled,
    call,
    /** A string that changes whenever an entity restarts, on the same runner or on another one. */
    instances: Effect.map(Effect.forEach(entities, (id) => call("r0", id, "instance")), String),
    /**
     * Kills or freezes a runner, and waits until its entities respond from other runners. Then restarts or resumes the
     * runner. Returns the waiting time in seconds.
     */
    outage: Effect.fnUntraced(function*(victim: string, signal: "SIGKILL" | "SIGSTOP") {
      const hosted = [...yield* settled].flatMap(([id, owner]) => owner === victim ? [id] : []).slice(0, 20)
      const others = names.filter((name) => name !== victim)
      const startedAt = yield* Clock.currentTimeMillis
      const failure = Effect.andThen(Effect.sleep("150 millis"), runners.get(victim)!.signal(signal))
      const answers = Effect.forEach(
        hosted,
        (id, index) =>
          call(others[index % 2]!, id, "work").pipe(
            Effect.repeat({ until: (owner) => owner !== victim, schedule: Schedule.spaced("10 millis") })
          ),
        { concurrency: "unbounded" }
      )
      yield* Effect.all([failure, answers], { concurrency: 2 })
      const seconds = ((yield* Clock.currentTimeMillis) - startedAt - 150) / 1000
      if (signal === "SIGSTOP") yield* runners.get(victim)!.signal("SIGCONT")
      else yield* launch(victim)
      return Number(seconds.toFixed(1))
    })
  }
})

type Cluster = Effect.Success<ReturnType<typeof cluster>>

const median = (values: ReadonlyArray<number>): number => {
  const sorted = values.toSorted((a, b) => a - b)
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2
}

/** Keeps all cores busy until the scope closes. */
const load = Effect.forEach(cpus(), () =>
  Effect.acquireRelease(
    Effect.sync(() => new Worker("while (true) {}", { eval: true })),
    (worker) => Effect.promise(() => worker.terminate())
  ), { discard: true })

/** Returns whether all entities stay at their runners while all cores are busy. */
const stays = Effect.fnUntraced(function*(clusters: ReadonlyArray<Cluster>, minutes: number) {
  const before = yield* Effect.forEach(clusters, ({ instances, settled }) => Effect.andThen(settled, instances))
  yield* Effect.scoped(Effect.andThen(load, Effect.sleep(`${minutes * 60} seconds`)))
  return String(before) === String(yield* Effect.forEach(clusters, ({ instances }) => instances))
})

/** Runs all measurements. `trials` is the number of times that each runner is killed and frozen. */
export const measure = Effect.fnUntraced(function*({ trials }: { readonly trials: number }) {
  const postgres = yield* Postgres.start
  const report = (name: string, value: number | boolean, unit = "") =>
    Console.log(`${name.padEnd(56)} ${value} ${unit}`)

  /** Returns the number of transactions per second while the cluster is idle. */
  const rate = Effect.fnUntraced(function*(database: string) {
    // an idle session reports its transactions up to 10 s late, so wait until the startup transactions are counted
    yield* Effect.sleep("12 seconds")
    const before = yield* postgres.transactions(database)
    yield* Effect.sleep("20 seconds")
    return Number((((yield* postgres.transactions(database)) - before) / 20).toFixed(1))
  })

  const outages = Effect.fnUntraced(
    function*(cluster: Cluster, signals: ReadonlyArray<"SIGKILL" | "SIGSTOP">, victims = names) {
      const seconds: Array<number> = []
      for (let trial = 0; trial < trials; trial++) {
        for (const victim of victims) {
          for (const signal of signals) seconds.push(yield* cluster.outage(victim, signal))
        }
      }
      return seconds
    }
  )

  const defaults = yield* Effect.scoped(Effect.gen(function*() {
    const it = yield* cluster("defaults", yield* postgres.create("defaults"), 21_100)
    const transactions = yield* rate("defaults")
    yield* report("Effect's defaults: transactions", transactions, "per second")
    const seconds = median(yield* outages(it, ["SIGKILL"], ["r1"]))
    yield* report("Effect's defaults: killed", seconds, "s")
    return { seconds, transactions }
  }))
  const tuned = yield* Effect.scoped(Effect.gen(function*() {
    const it = yield* cluster("tuned", yield* postgres.create("tuned"), 21_200)
    const transactions = yield* rate("tuned")
    yield* report("tuned SQL: transactions", transactions, "per second")
    const seconds = median(yield* outages(it, ["SIGKILL"], ["r1"]))
    yield* report("tuned SQL: killed", seconds, "s")
    return { seconds, transactions }
  }))

  const sql = yield* cluster("sql", yield* postgres.create("sql"), 21_300)
  const transactions = yield* rate("sql")
  yield* report("gossip with locks in SQL: transactions", transactions, "per second")
  const sqlSeconds = yield* outages(sql, ["SIGKILL", "SIGSTOP"])
  yield* report("gossip with locks in SQL: killed or frozen, at most", Math.max(...sqlSeconds), "s")

  // entities must keep responding while the database is stalled
  yield* sql.settled
  const beforeStall = yield* sql.instances
  const pauses: Array<number> = []
  yield* Effect.race(
    Effect.andThen(postgres.stall("5 seconds"), Effect.sleep("5 seconds")),
    Effect.forever(Effect.gen(function*() {
      const startedAt = yield* Clock.currentTimeMillis
      yield* Effect.forEach(entities, (id) => sql.call("r1", id), { concurrency: 10 })
      pauses.push((yield* Clock.currentTimeMillis) - startedAt)
      yield* Effect.sleep("100 millis")
    }))
  )
  const survivesStall = Math.max(...pauses) < 1000 && beforeStall === (yield* sql.instances)
  yield* report("gossip with locks in SQL: answers during a stall of 5 s", survivesStall)

  const none = yield* cluster("none", "", 21_400)
  const noneSeconds = yield* outages(none, ["SIGKILL", "SIGSTOP"])
  yield* report("gossip without a database: killed or frozen, median", median(noneSeconds), "s")
  yield* report("gossip without a database: killed or frozen, at most", Math.max(...noneSeconds), "s")

  const hasStayed = yield* stays([sql, none], 2)
  yield* report("no shard moves in 2 minutes with busy cores", hasStayed)

  return {
    defaults,
    tuned,
    sql: { seconds: sqlSeconds, transactions, survivesStall },
    none: { seconds: noneSeconds },
    hasStayed,
    holds: Math.max(...sqlSeconds) <= 4 && median(noneSeconds) <= 4 && Math.max(...noneSeconds) <= 6 &&
      transactions <= defaults.transactions && survivesStall && hasStayed
  }
}, Effect.scoped)
