/** `pnpm bench backup`: the built command `effect-gossip` imports, exports and backs up a map of three processes. */
import { Array, Effect, FileSystem } from "effect"
import { Command } from "effect/cli"
import * as Assert from "node:assert/strict"
import { availableParallelism, loadavg } from "node:os"
import * as Path from "node:path"
import { bundlePackage } from "../../../../scripts/release/bundle.ts"
import { root, run, startWorker } from "../../../../tests/support/processes.ts"
import * as Builds from "../../shared/builds.ts"
import { allHold, alternate, type Check, checksTable, report } from "../../shared/checks.ts"
import { int, json } from "../../shared/flags.ts"
import { format, median } from "../../shared/statistics.ts"
import { mapName, type Report } from "./orders.ts"

const processes = 3

interface Figures extends Omit<Report, "entries"> {
  readonly seconds: number
}

/** Adds the dashboard's server, which the command imports, to a build. Returns the path of the command. */
export const installCommand = Effect.fnUntraced(function*(build: Builds.Build) {
  const packages = Path.join(build.folder, "node_modules/@effect-gossip")
  const source = Path.join(root, "packages/dashboard")
  yield* Effect.promise(() => bundlePackage(source, Path.join(packages, "dashboard/dist")))
  Builds.writeManifest(source, Path.join(packages, "dashboard"))
  return Path.join(packages, "cli/dist/internal/main.js")
})

/** The fields of the value have the order in which an export writes them. */
const toLine = (index: number): string =>
  JSON.stringify({
    map: mapName,
    key: `route-${index}`,
    value: { weight: index % 100, upstream: `host-${index}` },
    expiresAt: null
  })

/** Starts an empty cluster, and runs each command once. */
const runRound = Effect.fnUntraced(function*(program: string, command: string, entries: number) {
  const fs = yield* FileSystem.FileSystem
  const cwd = yield* fs.makeTempDirectoryScoped()
  const env = { GOSSIP_LOCAL_DIRECTORY: Path.join(cwd, "local") }
  const lines = Array.makeBy(entries, toLine)
  yield* fs.writeFileString(Path.join(cwd, "entries.jsonl"), `${lines.join("\n")}\n`)
  const workers = yield* Effect.replicateEffect(startWorker<object, Report>(program, env), processes)
  const collectReports = Effect.forEach(workers, (ask) => ask({}), { concurrency: "unbounded" })

  const measure = Effect.fnUntraced(function*(...args: ReadonlyArray<string>) {
    yield* collectReports
    const startedAt = performance.now()
    const output = yield* run(process.execPath, [command, ...args], { cwd, env })
    const seconds = (performance.now() - startedAt) / 1000
    const reports = yield* collectReports
    const figures: Figures = {
      seconds,
      pauseMillis: Math.max(...reports.map(({ pauseMillis }) => pauseMillis)),
      busyMillis: Math.max(...reports.map(({ busyMillis }) => busyMillis))
    }
    return { figures, output, sizes: reports.map((report) => report.entries) }
  })

  const list = yield* measure("map", "list")
  const imported = yield* measure("map", "import", "entries.jsonl")
  Assert.deepEqual(imported.sizes, Array.replicate(entries, processes), "A process lacks entries after the import")
  const exported = yield* measure("map", "export", mapName)
  const exportedLines = exported.output.trimEnd().split("\n").toSorted()
  Assert.equal(exportedLines.length, entries, "The export has a wrong number of lines")
  lines.toSorted().forEach((line, index) => Assert.equal(exportedLines[index], line))
  const backup = yield* measure("backup", "backup.jsonl")
  return { list: list.figures, import: imported.figures, export: exported.figures, backup: backup.figures }
})

const summarize = (rounds: ReadonlyArray<Figures>): Figures => ({
  seconds: median(rounds.map(({ seconds }) => seconds)),
  pauseMillis: Math.max(...rounds.map(({ pauseMillis }) => pauseMillis)),
  busyMillis: Math.max(...rounds.map(({ busyMillis }) => busyMillis))
})

const checkPause = (during: string, { busyMillis, pauseMillis }: Figures): Check => ({
  title: `longest pause of a node during ${during}`,
  value: pauseMillis,
  unit: "ms",
  atMost: 100,
  note: `at most ${format(busyMillis)} ms of CPU time in one pause`
})

export const backupCommand = Command.make(
  "backup",
  {
    entries: int("entries", "Entries of the map. The targets stay the same", {
      min: 1,
      max: 100_000,
      default: 100_000
    }),
    rounds: int("rounds", "How many clusters are measured", { min: 1, max: 100, default: 3 }),
    json
  },
  Effect.fnUntraced(function*({ entries, json, rounds }) {
    const build = yield* Builds.ofWorkingTree
    const program = yield* build.program(Path.join(import.meta.dirname, "process.ts"))
    const command = yield* installCommand(build)
    const { commands: results } = yield* alternate("backup", rounds, { commands: runRound(program, command, entries) })
    const figures = {
      entries,
      list: summarize(results.map((round) => round.list)),
      import: summarize(results.map((round) => round.import)),
      export: summarize(results.map((round) => round.export)),
      backup: summarize(results.map((round) => round.backup)),
      loadAverage: loadavg()[0],
      cores: availableParallelism()
    }
    const checks: ReadonlyArray<Check> = [
      { title: "map list", value: figures.list.seconds, unit: "s", note: "what each command needs to start" },
      { title: "map import", value: figures.import.seconds, unit: "s", atMost: 5 },
      { title: "map export", value: figures.export.seconds, unit: "s", atMost: 1 },
      { title: "backup", value: figures.backup.seconds, unit: "s" },
      checkPause("its first command", figures.list),
      checkPause("an import", figures.import),
      checkPause("an export", figures.export),
      checkPause("a backup", figures.backup)
    ]
    const table = checksTable(
      `${format(entries)} entries on ${processes} processes`,
      checks,
      "A duration is the median of the rounds, from the start of the command to its exit. A pause is the longest of " +
        "all rounds and processes. If it is far above its CPU time, the node has waited for a core."
    )
    yield* report({ tables: [table], figures, holds: allHold(checks) }, json)
  }, Effect.scoped)
).pipe(
  Command.withDescription("Import, export and back up a map of 100,000 entries on three processes: about 1 minute")
)
