/**
 * `pnpm add-ons bench deploys`: measures how long entities stall during deploys and faults.
 *
 * Each measurement has new runner processes and an empty database. A client in this process calls the entities all the
 * time, and never repeats a call. With gossip, it also has an open stream to each entity.
 */
import { Console, Effect, Option, Random, Record } from "effect"
import * as Path from "node:path"
import * as Builds from "../../../../lab/src/shared/builds.ts"
import { mark, progress, verdict } from "../../../../lab/src/shared/checks.ts"
import { table } from "../../../../lab/src/shared/table.ts"
import * as Postgres from "../../../tests/servers/postgres.ts"
import * as Cluster from "./cluster.ts"
import { type Figures, type Name, type Row, rows, seconds } from "./rows.ts"
import { blockTime, hasStreams, type Setup } from "./setups.ts"

/** How much longer than with plain Effect Cluster an entity may stall with `storage: "sql"`, in seconds. */
const allowance = 1

const runEvent = Effect.fnUntraced(function*(row: Row, cluster: Cluster.Cluster) {
  yield* cluster.add(row.runners)
  yield* cluster.settle
  // start the event at a random point between two renewals
  yield* Effect.sleep(yield* Random.nextIntBetween(0, 1000))
  yield* cluster.callers.takeCounts
  const ownFigures = (yield* row.event(cluster)) ?? {}
  yield* cluster.settle
  const { longestCall, ...counts } = yield* cluster.callers.takeCounts
  const streams = yield* cluster.streamFigures
  const abortedTransactions = (yield* cluster.logs).join().split("transaction aborted").length - 1
  return { stallSeconds: seconds(longestCall), ...counts, ...streams, abortedTransactions, ...ownFigures }
})

const exceeded = (figures: Figures, bounds: Figures) =>
  Record.toEntries(bounds as Required<Figures>).flatMap(([name, bound]) =>
    verdict(figures[name] ?? NaN, { atMost: bound }) ? [] : [`${name} is ${figures[name]}, expected at most ${bound}`]
  )

const measureOne = Effect.fnUntraced(function*(main: string, row: Row, setup: Setup, postgres: Postgres.Server) {
  const cluster = yield* Cluster.start(main, setup, postgres)
  const result = yield* Effect.timeoutOption(runEvent(row, cluster), setup === "plain" ? "5 minutes" : "90 seconds")
  const figures: Figures = Option.getOrElse(result, () => ({}))
  const misses = Option.isSome(result)
    ? exceeded(figures, { abortedTransactions: 0, ...hasStreams(setup) && { lostStreams: 0 }, ...row.bounds[setup] })
    : ["the entities did not settle"]
  if (misses.length > 0) yield* Console.error((yield* cluster.logs).join("\n"))
  return { figures, misses }
}, Effect.scoped)

/** A line of the printed table. */
interface Line {
  readonly name: Name
  readonly setup: Setup
  readonly holds: boolean
  readonly text: string
}

const tableOf = (lines: ReadonlyArray<Line>) => table({
  title: "Entities during deploys and faults",
  rows: lines,
  section: (line) => line.name,
  columns: [
    { name: "", words: (line) => mark(line.holds) },
    { name: "set-up", words: (line) => line.setup },
    { name: "figures", words: (line) => line.text }
  ],
  howToRead:
    `The set-ups get different faults in blocked-loop: a runner blocks for ${seconds(blockTime("leases"))} s ` +
    `with leases, and for ${seconds(blockTime("sql"))} s otherwise. Only the set-ups with gossip have open streams.`
})

const tableOfMisses = (misses: ReadonlyArray<string>) => table({
  title: "Missed targets",
  rows: misses,
  columns: [{ name: "problem", words: (miss) => miss }],
  howToRead: "Use --only and --setup to repeat one measurement."
})

/** Measures each of the rows with each of the set-ups that it applies to. */
export const measure = Effect.fnUntraced(function*(names: ReadonlyArray<Name>, setups: ReadonlyArray<Setup>) {
  // a runner that loads TypeScript takes the processors from the other runners for several seconds
  const main = yield* (yield* Builds.ofWorkingTree).program(Path.join(import.meta.dirname, "runner.ts"))
  const postgres = yield* Postgres.start
  const results: { [name in Name]?: { [setup in Setup]?: Figures } } = {}
  const misses: Array<string> = []
  const lines: Array<Line> = []
  for (const name of names) {
    const row: Row = rows[name]
    for (const setup of setups.filter((setup) => setup in row.bounds)) {
      yield* progress(`${name}: ${setup}`)
      const { figures, misses: missed } = yield* measureOne(main, row, setup, postgres)
      results[name] = { ...results[name], [setup]: figures }
      misses.push(...missed.map((miss) => `${name}, ${setup}: ${miss}`))
      const text = Object.entries(figures).map((figure) => figure.join(" ")).join(", ")
      lines.push({ name, setup, holds: missed.length === 0, text })
    }
    const { plain, sql } = results[name] ?? {}
    if ((sql?.stallSeconds ?? 0) > (plain?.stallSeconds ?? Infinity) + allowance) {
      misses.push(`${name}, sql: more than ${allowance} s slower than plain Effect Cluster`)
    }
  }
  if (Object.keys(results).length === 0) misses.push("this row does not apply to this set-up")
  const holds = misses.length === 0
  const tables = holds ? [tableOf(lines)] : [tableOf(lines), tableOfMisses(misses)]
  return { tables, figures: { rows: results, misses }, holds }
}, Effect.scoped)
