/** `pnpm bench topics`: compares a topic with default options to Redis pub/sub. */
import { Effect, Record } from "effect"
import { Command } from "effect/cli"
import * as Builds from "../../shared/builds.ts"
import { allHold, checksTable, report } from "../../shared/checks.ts"
import { int, json, oneOrAll } from "../../shared/flags.ts"
import { formatSummary } from "../../shared/statistics.ts"
import { count, table } from "../../shared/table.ts"
import { cases, type Outcome, type Row } from "./cases.ts"
import { processes } from "./orders.ts"

const comparisonTable = (rows: ReadonlyArray<Row>, rounds: number) =>
  table({
    title: `A topic and Redis pub/sub, with ${processes} subscribing processes on the loopback interface`,
    rows,
    columns: [
      { name: "", words: (row) => row.title },
      { name: "effect-gossip", words: (row) => formatSummary(row.gossip) },
      { name: "plain Redis", words: (row) => formatSummary(row.redis) },
      { name: "Redis with TLS, Effect and a schema", words: (row) => formatSummary(row.effectRedis) }
    ],
    howToRead: `Each cell has the median and the range of ${count(rounds, "round")}. A latency counts from the time ` +
      "at which the message was due, so each column includes the wait for the publisher's timer of 1 ms."
  })

export const topicsCommand = Command.make(
  "topics",
  {
    only: oneOrAll("only", "Measure only these cases", Record.keys(cases)),
    rounds: int("rounds", "How often each set-up runs in each comparison", { min: 1, max: 100, default: 3 }),
    seconds: int("seconds", "Seconds of each measurement", { min: 1, max: 60, default: 4 }),
    warmUp: int("warm-up", "Seconds of the same load before each measurement", { min: 1, max: 60, default: 5 }),
    fill: int("fill", "Seconds of load that fill the stores of our nodes before their latency is measured", {
      min: 1,
      max: 100,
      default: 60
    }),
    json
  },
  Effect.fnUntraced(function*({ json, only, ...flags }) {
    const options = { ...flags, build: yield* Builds.ofWorkingTree }
    const outcomes: Record<string, Outcome> = {}
    for (const name of only) outcomes[name] = yield* cases[name](options)

    const rows = Object.values(outcomes).flatMap((outcome) => outcome.rows)
    const checks = Object.values(outcomes).flatMap((outcome) => outcome.checks)
    const tables = [checksTable("The targets of a topic", checks)]
    if (rows.length > 0) tables.unshift(comparisonTable(rows, options.rounds))
    const figures = Record.map(outcomes, (outcome) => ({ ...outcome.figures, holds: allHold(outcome.checks) }))
    yield* report({ tables, figures, holds: allHold(checks) }, json)
  }, Effect.scoped)
).pipe(
  Command.withDescription(
    "Compare the rate and the latency of a topic with Redis pub/sub: about 11 minutes, with redis-server and openssl"
  )
)
