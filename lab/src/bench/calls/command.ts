/** `pnpm bench calls`: calls to two workers in a pool, beside Effect's RPC on a socket, gRPC and NATS. */
import { Effect, FileSystem, Number as Numbers, Option, Record } from "effect"
import { Command, Flag } from "effect/cli"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
import { canFindProcesses, isInstalled, startCommand, startWorker } from "../../../../tests/support/processes.ts"
import { freePort } from "../../../../tests/support/servers/freePort.ts"
import * as Builds from "../../shared/builds.ts"
import { allHold, alternate, type Check, checksTable, progress, report } from "../../shared/checks.ts"
import { int, json, oneOrAll } from "../../shared/flags.ts"
import { format, median, quantile } from "../../shared/statistics.ts"
import { table } from "../../shared/table.ts"
import { host, type Load, type Order, type Report, type Side, sides } from "./orders.ts"

/** `warmUp` counts calls and not time, so that a slow side gets as much compiled code as a quick one. */
const cases = {
  concurrent: { title: "100 B, 64 at once", lanes: 64, size: 100, warmUp: 30_000, count: 3000 },
  single: { title: "100 B, one at a time", lanes: 1, size: 100, warmUp: 3000, count: 400 },
  large: { title: "100 kB, 8 at once", lanes: 8, size: 100_000, warmUp: 300, count: 100 },
  stream: { title: "an element of a stream", lanes: 1, size: 100, warmUp: 5, count: 1, elements: 1000 }
} satisfies Record<string, Load & { readonly title: string; readonly warmUp: number }>

type Case = keyof typeof cases

/** The figures are for one call, or for one element of a stream. */
interface Row {
  readonly case: Case
  readonly side: string
  readonly perSecond: number
  readonly medianMicros: number
  readonly p99Micros: number
  readonly cpuMicros: number
}

/** Runs a NATS server until the scope closes. Returns an effect that reads its CPU time in milliseconds. */
const startNats = Effect.fnUntraced(function*(port: number) {
  const fs = yield* FileSystem.FileSystem
  const server = yield* startCommand("nats-server", ["--addr", host, "--port", `${port}`])
  yield* server.wrote(/Server is ready/)
  const [pid] = yield* server.living
  const nanosOf = (thread: string) => Effect.map(fs.readFileString(`/proc/${pid}/task/${thread}/schedstat`), parseFloat)
  const cpuMillis = fs.readDirectory(`/proc/${pid}/task`).pipe(
    Effect.flatMap(Effect.forEach(nanosOf)),
    Effect.map((nanos) => Numbers.sumAll(nanos) / 1e6),
    Effect.orDie
  )
  return { cpuMillis }
})

/** Starts two workers and their caller. Returns a function that runs a load, and adds up the CPU time of all processes. */
const startSide = Effect.fnUntraced(function*(side: Side, build: Builds.Build) {
  const program = yield* build.program(Path.join(import.meta.dirname, "process.ts"))
  const ports = [yield* freePort, yield* freePort]
  const broker = side === "nats" ? yield* startNats(ports[0]!) : undefined
  const env = { SIDE: side, PORTS: ports.join(","), GOSSIP_KEYS: randomBytes(32).toString("base64") }
  const workers = yield* Effect.forEach(
    ["0", "1"],
    (index) => startWorker<Order, Report>(program, { ...env, WORKER: index })
  )
  const caller = yield* startWorker<Order, Report>(program, env)
  const readCpu = Effect.gen(function*() {
    const reports = yield* Effect.forEach([caller, ...workers], (ask) => ask({}))
    return Numbers.sumAll(reports.map(({ cpuMillis }) => cpuMillis)) +
      (broker === undefined ? 0 : yield* broker.cpuMillis)
  })
  return Effect.fnUntraced(function*(load: Load) {
    const before = yield* readCpu
    const result = yield* caller({ load })
    return { ...result, cpuMillis: (yield* readCpu) - before } satisfies Report
  })
})

const toRow = (name: Case, side: string, rounds: ReadonlyArray<Report>): Row => {
  const { count, elements = 1 }: Load = cases[name]
  const micros = rounds.flatMap(({ latencies }) => latencies.map((millis) => 1000 * millis / elements))
  return {
    case: name,
    side,
    perSecond: median(rounds.map(({ millis }) => 1000 * count * elements / millis)),
    medianMicros: median(micros),
    p99Micros: quantile(micros, 0.99),
    cpuMicros: median(rounds.map(({ cpuMillis }) => 1000 * cpuMillis / count / elements))
  }
}

const checksOf = (name: Case, rows: ReadonlyArray<Row>, commit: string | undefined): ReadonlyArray<Check> => {
  const cpuOf = (side: string): number => rows.find((row) => row.case === name && row.side === side)!.cpuMicros
  const check = (side: string, atMost?: number): Check => ({
    title: cases[name].title,
    value: cpuOf("pool") / cpuOf(side),
    unit: `× ${side}`,
    atMost
  })
  return [
    check("effect"),
    check("grpc", name === "concurrent" ? 1 : undefined),
    ...commit === undefined ? [] : [check(commit, 1 + Builds.tolerance)]
  ]
}

const tableOf = (rows: ReadonlyArray<Row>) =>
  table({
    title: "Calls from one process to two workers",
    rows,
    columns: [
      { name: "case", words: (row) => cases[row.case].title },
      { name: "side", words: (row) => row.side },
      { name: "rate", unit: "per second", figure: (row) => format(row.perSecond) },
      { name: "latency", unit: "median, µs", figure: (row) => format(row.medianMicros) },
      { name: "latency", unit: "p99, µs", figure: (row) => format(row.p99Micros) },
      { name: "CPU time", unit: "µs", figure: (row) => format(row.cpuMicros) }
    ],
    howToRead:
      "Only the pool encrypts. gRPC and NATS send JSON, and check no schema. The CPU time is that of all processes, " +
      "with the server of NATS. A stream of NATS has no back-pressure."
  })

export const callsCommand = Command.make(
  "calls",
  {
    against: Flag.String("against").pipe(Flag.withDescription("Also run the pool of this commit"), Flag.optional),
    only: oneOrAll("only", "Run only these cases", Record.keys(cases)),
    rounds: int("rounds", "How often each side runs each case", { min: 1, max: 100, default: 9 }),
    json
  },
  Effect.fnUntraced(function*({ against, json, only, rounds }) {
    const commit = Option.getOrUndefined(against)
    const build = yield* Builds.ofWorkingTree
    const hasNats = isInstalled("nats-server") && canFindProcesses
    if (!hasNats) yield* progress("Leaving out NATS, which needs Linux and `nats-server` on the PATH")
    const running: Record<string, Effect.Success<ReturnType<typeof startSide>>> = {}
    for (const side of sides) {
      if (side !== "nats" || hasNats) running[side] = yield* startSide(side, build)
    }
    if (commit !== undefined) running[commit] = yield* startSide("pool", yield* Builds.ofCommit(commit))

    const rows: Array<Row> = []
    for (const name of only) {
      const load = cases[name]
      yield* progress(`${name}: warming up`)
      for (const run of Object.values(running)) yield* run({ ...load, count: load.warmUp })
      const results = yield* alternate(name, rounds, Record.map(running, (run) => run(load)))
      rows.push(...Object.entries(results).map(([side, reports]) => toRow(name, side, reports)))
    }
    const checks = only.flatMap((name) => checksOf(name, rows, commit))
    yield* report({
      tables: [tableOf(rows), checksTable("The CPU time of the pool", checks)],
      figures: { rows },
      holds: allHold(checks)
    }, json)
  }, Effect.scoped)
).pipe(
  Command.withDescription(`Compare calls to a pool of two real workers with Effect's RPC on a socket, gRPC and NATS.

  All sides run at once, and take turns after a warm-up. Only the pool encrypts. NATS runs as a
  queue group, if \`nats-server\` is installed.`),
  Command.withShortDescription("Compare calls to a pool with Effect's RPC, gRPC and NATS: about 2 minutes")
)
