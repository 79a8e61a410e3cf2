/**
 * `pnpm add-ons bench calls`: compares calls between two gossip nodes with calls over Effect's own sockets.
 *
 * Each set-up has a server process and a client process. The set-ups take short turns, so that other load on the machine
 * affects all of them. Each figure is the median of the turns.
 */
import { Console, Effect, FileSystem, Record } from "effect"
import { randomBytes } from "node:crypto"
import * as Path from "node:path"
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

const median = (values: ReadonlyArray<number>): number => values.toSorted((a, b) => a - b)[values.length >> 1]!

const round = (value: number): number => Number(value.toPrecision(4))

/** Returns the geometric means of a figure, relative to Effect's sockets. */
const relative = (results: ReadonlyArray<Record<Setup, Figures>>, figure: keyof Figures) =>
  Record.map(targets, (_, setup) => {
    const product = results.reduce((product, result) => product * result[setup][figure] / result.sockets[figure], 1)
    return round(product ** (1 / results.length))
  })

const printRow = (title: string, cells: ReadonlyArray<string>) =>
  Console.log(title.padEnd(26) + cells.map((cell) => cell.padStart(9)).join(""))

const ratioCells = (ratios: typeof targets) => Object.values(ratios).map((ratio) => `${ratio.toFixed(2)}×`)

const figures = ["callsPerSecond", "cpuPerCall"] as const

export const measure = Effect.fnUntraced(function*({ cases, millis, turns }: Options) {
  const takeTurn = yield* Effect.all(bySetup(startSetup), { concurrency: "unbounded" })
  yield* printRow("", ["calls per second".padStart(36), "CPU per call (µs)".padStart(36)])
  yield* printRow("", [...setups, ...setups])

  const results: Array<Case & Record<Setup, Figures>> = []
  for (const which of cases) {
    // the first calls open connections and start entities, and the next ones warm up the compiler
    for (const setup of setups) yield* Effect.andThen(takeTurn[setup](which, 0), takeTurn[setup](which, 2 * millis))
    const samples = bySetup((): Array<Figures> => [])
    for (let turn = 0; turn < turns; turn++) {
      for (const setup of turn % 2 === 0 ? setups : setups.toReversed()) {
        samples[setup].push(yield* takeTurn[setup](which, millis))
      }
    }
    const result = bySetup((setup) => ({
      callsPerSecond: round(median(samples[setup].map(({ callsPerSecond }) => callsPerSecond))),
      cpuPerCall: round(median(samples[setup].map(({ cpuPerCall }) => cpuPerCall)))
    }))
    results.push({ ...which, ...result })
    yield* printRow(
      `${which.kind.padEnd(7)}${which.payload.padEnd(7)}${which.callers} ${which.callers === 1 ? "caller" : "callers"}`,
      figures.flatMap((figure) => [result.sockets[figure].toFixed(0), ...ratioCells(relative([result], figure))])
    )
  }

  const [rate, cpu] = [relative(results, "callsPerSecond"), relative(results, "cpuPerCall")]
  const holds = rate.plain >= targets.plain && rate.sealed >= targets.sealed && rate.tls >= targets.tls
  yield* printRow("geometric mean", ["", ...ratioCells(rate), "", ...ratioCells(cpu)])
  yield* printRow(`${holds ? "✓" : "✗"} target: at least`, ["", ...ratioCells(targets)])
  return { cases: results, ...rate, cpu, targets, holds }
}, Effect.scoped)
