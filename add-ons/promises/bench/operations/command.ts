/** `pnpm add-ons bench operations`: times each operation through each interface, beside Redis. */
import { ConfigProvider, Effect, FileSystem, Record, References } from "effect"
import { Command } from "effect/cli"
import { installCommand } from "../../../../lab/src/bench/backup/command.ts"
import * as Builds from "../../../../lab/src/shared/builds.ts"
import { allHold, type Check, checksTable, progress, report } from "../../../../lab/src/shared/checks.ts"
import { int, json, oneOrAll } from "../../../../lab/src/shared/flags.ts"
import { format } from "../../../../lab/src/shared/statistics.ts"
import { table } from "../../../../lab/src/shared/table.ts"
import { startRedis } from "../../../../tests/support/servers/redis.ts"
import { describeSize, type Name, type Operations, type Scale, scales, sizes, sizesWithPeers } from "./inputs.ts"
import { measureMisses } from "./misses.ts"
import { compare, type Turns } from "./timing.ts"
import { withCommand } from "./withCommand.ts"
import { withEffect } from "./withEffect.ts"
import { withPeers } from "./withPeers.ts"
import { withPromises } from "./withPromises.ts"
import { withRedis } from "./withRedis.ts"

const interfaces = ["effect", "promises", "redis", "command"] as const
type Interface = typeof interfaces[number]

/** The microseconds of one call through each interface that has the operation. */
type Row = { readonly name: Name; readonly scale: Scale } & { readonly [name in Interface]?: number }

type Setup = { readonly [name in Interface]?: Operations }

const prepare = Effect.fnUntraced(function*(scale: Scale, url: string, command: string | undefined) {
  const cluster = `operations-${scale}`
  const operations: Setup = {
    effect: yield* withEffect(scale, cluster),
    promises: yield* withPromises(scale, `${cluster}-promises`),
    // The path selects a database of Redis.
    redis: yield* withRedis(scale, `${url}/${scale}`),
    command: command === undefined ? {} : withCommand(scale, cluster, command)
  }
  return operations
})

/** Both scales of an operation take turns too, so that the noise of the machine does not look like growth. */
const measureRows = Effect.fnUntraced(
  function*<E, R>(names: ReadonlyArray<Name>, setUp: (scale: Scale) => Effect.Effect<Setup, E, R>, turns: Turns) {
    if (names.length === 0) return []
    const setups = yield* Effect.forEach(
      scales,
      (scale) => Effect.map(setUp(scale), (operations) => ({ scale, operations }))
    )
    const rows: Array<Row> = []
    for (const name of names) {
      yield* progress(name)
      const measured = setups.filter(({ scale }) => scale === 1 || sizes[name] !== "nothing")
      const variants = measured.flatMap(({ operations, scale }) =>
        interfaces.map((by) => [`${by} ${scale}`, operations[by]?.[name]] as const)
      )
      const micros = yield* compare(Record.fromEntries(variants), turns)
      for (const { scale } of measured) {
        rows.push({ name, scale, ...Record.fromEntries(interfaces.map((by) => [by, micros[`${by} ${scale}`]])) })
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
  const micros = (name: Name, scale: Scale, by: Interface = "effect"): number =>
    rows.find((row) => row.name === name && row.scale === scale)?.[by] ?? NaN
  const speed = (name: Name, by: Interface, atLeast: number, scale: Scale = 1): Check => ({
    title: scale === 1 ? `${name}, with ${by}` : `${name}, at ${describeSize(name, scale)}`,
    value: micros(name, scale, "redis") / micros(name, scale, by),
    unit: "× as fast as Redis",
    atLeast
  })
  const growth = (name: Name, work = 1): Check => ({
    title: `${name}, from ${describeSize(name, 1)} to ${describeSize(name, 10)}`,
    value: micros(name, 10) / micros(name, 1),
    unit: "× the time",
    atMost: 1.5 * work
  })
  const checks: ReadonlyArray<Check> = [
    speed("get", "effect", 2),
    speed("get of 10 kB with 200 objects", "effect", 2),
    speed("get", "promises", 1),
    speed("get of 10 kB with 200 objects", "promises", 1),
    { title: "reads that fit no cache", value: misses ?? NaN, unit: "× an uncached read", atMost: 1.2 },
    growth("has"),
    speed("add to a set and remove", "effect", 2, 10),
    growth("add to a set and remove"),
    speed("add to a counter in a map", "effect", 2, 10),
    growth("add to a counter in a map"),
    { title: "value of a set of 10,000", value: micros("value of a set", 10), unit: "µs", atMost: 10 },
    growth("clear of an empty store"),
    // A commit writes the whole row of an entity, so its state and its timers count as work.
    ...Record.toEntries(sizesWithPeers).map(([name, size]) => growth(name, size === "entries" ? 1 : 10))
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
    rounds: int("rounds", "Rounds of an operation. Each interface has one turn in a round", {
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
      const names = Record.keys(sizes).filter((name) => only.includes(name))
      const command = only.includes("command") ? yield* installCommand(yield* Builds.ofWorkingTree) : undefined
      const hasPeers = (name: Name): boolean => name in sizesWithPeers
      const prepareWithPeers = (scale: Scale) =>
        Effect.map(withPeers(scale, `operations-${scale}`), (effect) => ({ effect }))
      const rows = [
        ...yield* measureRows(names.filter((name) => !hasPeers(name)), (scale) => prepare(scale, url, command), turns),
        ...yield* measureRows(names.filter(hasPeers), prepareWithPeers, turns)
      ]
      const misses = only.includes("misses") ? yield* measureMisses("misses") : undefined
      const checks = checksOf(rows, misses)
      const tables = [rowsTable(rows), ...checks.length > 0 ? [checksTable("The targets", checks)] : []]
      yield* report({ tables, figures: { rows, misses }, holds: allHold(checks) }, json)
    },
    isolated,
    Effect.scoped,
    Effect.provideService(References.MinimumLogLevel, "Error")
  )
).pipe(
  Command.withDescription("Time each operation through each interface, beside Redis: 4 minutes, with redis-server")
)
