/** `pnpm add-ons bench operations`: times each operation through each interface, beside Redis. */
import { ConfigProvider, Effect, FileSystem, Number as Numbers, Record, References } from "effect"
import { Command } from "effect/cli"
import { installCommand } from "../../../../lab/src/bench/backup/command.ts"
import * as Builds from "../../../../lab/src/shared/builds.ts"
import { allHold, type Check, checksTable, progress, report } from "../../../../lab/src/shared/checks.ts"
import { int, json, oneOrAll } from "../../../../lab/src/shared/flags.ts"
import { format } from "../../../../lab/src/shared/statistics.ts"
import { table } from "../../../../lab/src/shared/table.ts"
import { startRedis, startRedisWith } from "../../../../tests/support/servers/redis.ts"
import {
  describeSize,
  type Name,
  type Operations,
  type Scale,
  scales,
  sizes,
  sizesWithPeers,
  sizesWithPool
} from "./inputs.ts"
import { measureMisses } from "./misses.ts"
import { type Interface, interfaces, isComparedWithRedis, type Row, targets } from "./targets.ts"
import { compare, type Turns, type Variant } from "./timing.ts"
import { withCommand } from "./withCommand.ts"
import { withEffect } from "./withEffect.ts"
import { withPeers } from "./withPeers.ts"
import { withPool } from "./withPool.ts"
import { withPromises } from "./withPromises.ts"
import { serverCpuClock, withRedis } from "./withRedis.ts"

type Setup = { readonly [name in Interface]?: Operations }

interface Servers {
  readonly url: string
  readonly durableUrl: string
}

/**
 * An operation whose target is a ratio to Redis gets this many times the rounds and the warm-up. The first read and the
 * first write are among them, and so V8 has compiled the code that the later rows share with them.
 */
const targetEffort = 5

const prepare = Effect.fnUntraced(function*(scale: Scale, { durableUrl, url }: Servers, command: string | undefined) {
  const cluster = `operations-${scale}`
  const operations: Setup = {
    effect: yield* withEffect(scale, cluster),
    promises: yield* withPromises(scale, `${cluster}-promises`),
    // The path selects a database of Redis.
    redis: yield* withRedis(scale, `${url}/${scale}`, durableUrl),
    command: command === undefined ? {} : withCommand(scale, cluster, command)
  }
  return operations
})

/** Both scales of an operation take turns too, so that the noise of the machine does not look like growth. */
const measureRows = Effect.fnUntraced(
  function*<E, R>(
    names: ReadonlyArray<Name>,
    setUp: (scale: Scale) => Effect.Effect<Setup, E, R>,
    redisCpu: Effect.Effect<number>,
    { millis, rounds }: Turns
  ) {
    if (names.length === 0) return []
    const setups = yield* Effect.forEach(
      scales,
      (scale) => Effect.map(setUp(scale), (operations) => ({ scale, operations }))
    )
    const rows: Array<Row> = []
    for (const name of names) {
      yield* progress(name)
      const measured = setups.filter(({ scale }) => scale === 1 || sizes[name] !== "nothing")
      const variants: Record<string, Variant> = {}
      for (const { operations, scale } of measured) {
        for (const by of interfaces) {
          const repeat = operations[by]?.[name]
          if (repeat === undefined) continue
          variants[`${by} ${scale}`] = { repeat, serverCpu: by === "redis" ? redisCpu : undefined }
        }
      }
      const effort = isComparedWithRedis(name) ? targetEffort : 1
      const costs = yield* compare(variants, { millis, rounds: effort * rounds })
      for (const { scale } of measured) {
        const elapsed = Record.fromEntries(interfaces.map((by) => [by, costs[`${by} ${scale}`]?.elapsed]))
        const cpu = Record.fromEntries(interfaces.map((by) => [by, costs[`${by} ${scale}`]?.cpu]))
        rows.push({ name, scale, ...elapsed, cpu })
      }
    }
    return rows
  },
  Effect.scoped
)

/** How many times as long as Redis the slower one of Effect and promises takes. */
const toRedis = ({ effect, promises, redis }: Row): number | undefined =>
  redis && Math.max(effect ?? 0, promises ?? 0) / redis

const cell = (value: number | undefined): string => value === undefined ? "" : format(value)

const rowsTable = (rows: ReadonlyArray<Row>) =>
  table({
    title:
      "The elapsed time of one call, with Redis on loopback. Unless a row says otherwise, it has one node, and maps in memory",
    rows,
    columns: [
      { name: "operation", words: ({ name }) => name },
      { name: "size", words: ({ name, scale }) => describeSize(name, scale) },
      { name: "Effect", unit: "µs", figure: ({ effect }) => cell(effect) },
      { name: "promises", unit: "µs", figure: ({ promises }) => cell(promises) },
      { name: "Redis", unit: "µs", figure: ({ redis }) => cell(redis) },
      { name: "ours by Redis", unit: "×", figure: (row) => cell(toRedis(row)) },
      { name: "command", unit: "ms", figure: ({ command }) => cell(command && command / 1000) }
    ],
    howToRead: "A ratio above 1 means that Effect or promises take longer than node-redis with its client-side cache."
  })

/** Returns the checks of the rows that were measured. */
const checksOf = (rows: ReadonlyArray<Row>, misses: number | undefined): ReadonlyArray<Check> => {
  const checks: ReadonlyArray<Check> = [
    ...targets.map((target) => target.check(rows)),
    { title: "reads that fit no cache", value: misses ?? NaN, unit: "× an uncached read", atMost: 1.2 }
  ]
  return checks.filter(({ value }) => !Number.isNaN(value))
}

/** Keeps the nodes, their sockets and their leases apart from those of other programs on this machine. */
const isolated = Effect.fnUntraced(function*<A, E, R>(effect: Effect.Effect<A, E, R>) {
  const fs = yield* FileSystem.FileSystem
  process.env["GOSSIP_LOCAL_DIRECTORY"] = yield* fs.makeTempDirectoryScoped()
  return yield* Effect.provideService(effect, ConfigProvider.ConfigProvider, ConfigProvider.fromEnv())
})

export const operationsCommand = Command.make(
  "operations",
  {
    only: oneOrAll("only", "Measure only these operations", [...Record.keys(sizes), "misses", "command"]),
    rounds: int("rounds", "Rounds of an operation, and five times as many for a ratio to Redis with a target", {
      min: 1,
      max: 100,
      default: 7
    }),
    millis: int("millis", "Least milliseconds of a turn", { min: 1, max: 10_000, default: 30 }),
    json
  },
  Effect.fnUntraced(
    function*({ json, only, ...turns }) {
      const { url } = yield* startRedis
      const directory = yield* FileSystem.FileSystem.use((fs) => fs.makeTempDirectoryScoped())
      const durable = yield* startRedisWith(["--dir", directory, "--appendonly", "yes", "--appendfsync", "always"])
      const clocks = yield* Effect.forEach([url, durable.url], serverCpuClock)
      const redisCpu = Effect.map(Effect.forEach(clocks, ({ read }) => read), Numbers.sumAll)
      const names = Record.keys(sizes).filter((name) => only.includes(name))
      const command = only.includes("command") ? yield* installCommand(yield* Builds.ofWorkingTree) : undefined
      const hasPeers = (name: Name): boolean => name in sizesWithPeers
      const hasPool = (name: Name): boolean => name in sizesWithPool
      const prepareAlone = (scale: Scale) => prepare(scale, { url, durableUrl: durable.url }, command)
      const prepareWithPeers = (scale: Scale) =>
        Effect.map(withPeers(scale, `operations-${scale}`), (effect) => ({ effect }))
      const prepareWithPool = (scale: Scale) =>
        scale === 1 ? Effect.map(withPool("operations-pool"), (effect) => ({ effect })) : Effect.succeed<Setup>({})
      const rows = [
        ...yield* measureRows(names.filter((name) => !hasPeers(name) && !hasPool(name)), prepareAlone, redisCpu, turns),
        ...yield* measureRows(names.filter(hasPeers), prepareWithPeers, redisCpu, turns),
        ...yield* measureRows(names.filter(hasPool), prepareWithPool, redisCpu, turns)
      ]
      const misses = only.includes("misses") ? yield* measureMisses("misses") : undefined
      const checks = checksOf(rows, misses)
      const tables = [rowsTable(rows), ...checks.length > 0 ? [checksTable("The targets", checks)] : []]
      yield* report({ tables, figures: { rows, misses, checks }, holds: allHold(checks) }, json)
    },
    isolated,
    Effect.scoped,
    Effect.provideService(References.MinimumLogLevel, "Error")
  )
).pipe(
  Command.withDescription("Time each operation through each interface, beside Redis: 6 minutes, with redis-server")
)
