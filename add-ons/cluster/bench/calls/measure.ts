/**
 * `pnpm add-ons bench calls`: compares calls between two gossip nodes with calls over Effect's own sockets.
 *
 * Each set-up has a server process and a client process. The set-ups take short turns, so that other load on the machine
 * affects all of them. Each figure is the median of the turns.
 */
import { Effect, FileSystem, Record } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import { allHold, alternate, type Check, checksTable } from "../../../../lab/src/shared/checks.ts"
import { format, geometricMean, median } from "../../../../lab/src/shared/statistics.ts"
import { type Column, count, table } from "../../../../lab/src/shared/table.ts"
import { startWorker } from "../../../../tests/support/processes.ts"
import { makeAuthority } from "../../../../tests/support/servers/certificates.ts"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import { type Case, type Order, type Report, type Setup, setups } from "./cases.ts"

/** Lower bounds for the geometric mean of the rates, relative to Effect's sockets. */
const targets = { plain: 0.8, sealed: 0.5, tls: 0.6 }

export interface Options {
  readonly cases: ReadonlyArray<Case>
  readonly turns: number
  /** Duration of a turn, in milliseconds. */
  readonly millis: number
}

interface Figures {
  readonly callsPerSecond: number
  /** The sum for both processes, in microseconds. */
  readonly cpuPerCall: number
}

const start = (env: Record<string, string>) =>
  startWorker<Order, Report>(Path.join(import.meta.dirname, "process.ts"), env)

const certificateVariables = Effect.map(makeAuthority, ({ issue }) => {
  const { ca, cert, key } = issue("bench")
  return { TLS_CA: ca, TLS_CERT: cert, TLS_KEY: key }
})

/** Starts both processes of a set-up. Returns a function that measures one turn. */
const startSetup = Effect.fnUntraced(function*(setup: Setup) {
  const env = {
    ...setup === "tls" && (yield* certificateVariables),
    SETUP: setup,
    PORT: String(yield* freePort),
    RUNNER_PORT: String(yield* freePort),
    KEY: randomBytes(32).toString("base64"),
    LEASE_FILE: Path.join(yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped(), "leases.sqlite")
  }
  const server = yield* start({ ...env, ROLE: "server" })
  const client = yield* start({ ...env, ROLE: "client" })
  return Effect.fnUntraced(function*(which: Case, millis: number) {
    yield* Effect.all([server({}), client({})])
    const { calls, cpuMicros, seconds } = yield* client({ run: { ...which, millis } })
    return { callsPerSecond: calls / seconds, cpuPerCall: (cpuMicros + (yield* server({})).cpuMicros) / calls }
  })
})

const bySetup = <A>(make: (setup: Setup) => A) => ({
  sockets: make("sockets"),
  plain: make("plain"),
  sealed: make("sealed"),
  tls: make("tls")
})

/** Returns the geometric means of a figure, relative to Effect's sockets. */
const relative = (results: ReadonlyArray<Record<Setup, Figures>>, figure: keyof Figures) =>
  Record.map(
    targets,
    (_, setup) => geometricMean(results.map((result) => result[setup][figure] / result.sockets[figure]))
  )

type Result = Case & Record<Setup, Figures>

const titleOf = ({ callers, kind, payload }: Case) => `${kind}, ${payload}, ${count(callers, "caller")}`

const columnsOf = (figure: keyof Figures, unit: string): ReadonlyArray<Column<Result>> => [
  { name: "sockets", unit, figure: (result) => format(result.sockets[figure]) },
  ...Record.keys(targets).map((setup): Column<Result> => ({
    name: setup,
    unit: "×",
    figure: (result) => relative([result], figure)[setup].toFixed(2)
  }))
]

export const measure = Effect.fnUntraced(function*({ cases, millis, turns }: Options) {
  const takeTurn = yield* Effect.all(bySetup(startSetup), { concurrency: "unbounded" })
  const results: Array<Result> = []
  for (const which of cases) {
    // the first calls open connections and start entities, and the next ones warm up the compiler
    for (const setup of setups) yield* Effect.andThen(takeTurn[setup](which, 0), takeTurn[setup](which, 2 * millis))
    const samples = yield* alternate(titleOf(which), turns, bySetup((setup) => takeTurn[setup](which, millis)))
    const result = bySetup((setup) => ({
      callsPerSecond: median(samples[setup].map(({ callsPerSecond }) => callsPerSecond)),
      cpuPerCall: median(samples[setup].map(({ cpuPerCall }) => cpuPerCall))
    }))
    results.push({ ...which, ...result })
  }

  const [rate, cpu] = [relative(results, "callsPerSecond"), relative(results, "cpuPerCall")]
  const byCase = table({
    title: "Calls between two processes",
    rows: results,
    columns: [
      { name: "case", words: titleOf },
      ...columnsOf("callsPerSecond", "calls/s"),
      ...columnsOf("cpuPerCall", "µs of CPU")
    ],
    howToRead: "Each factor compares a set-up on gossip with the figure for Effect's sockets on its left."
  })
  const checks = Record.keys(targets).map((setup): Check => ({
    title: setup,
    value: rate[setup],
    unit: "× the rate of sockets",
    atLeast: targets[setup],
    note: `${format(cpu[setup])} × their CPU time`
  }))
  return {
    tables: [byCase, checksTable("The geometric means of all cases", checks)],
    figures: { cases: results, ...rate, cpu, targets },
    holds: allHold(checks)
  }
}, Effect.scoped)
