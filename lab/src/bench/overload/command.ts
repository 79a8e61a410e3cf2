/** `pnpm bench overload`: starts and a deploy of processes that share one core, and a cluster of a hundred processes. */
import { Effect, FileSystem, Option, Record } from "effect"
import { Command, Flag } from "effect/cli"
import * as Path from "node:path"
import { run } from "../../../../tests/support/processes.ts"
import * as Builds from "../../shared/builds.ts"
import { alternate, report } from "../../shared/checks.ts"
import { BadArguments, int, json, oneOrAll } from "../../shared/flags.ts"
import { format } from "../../shared/statistics.ts"
import { table } from "../../shared/table.ts"
import type { Figures, Scenario } from "./scenario.ts"

const defaultProcesses = { start: 24, deploy: 16, ramp: 50, hundred: 100 }

interface Run extends Figures {
  readonly scenario: Scenario
  readonly processes: number
  /** The commit, or "now" for the working tree. */
  readonly build: string
}

/** Runs a scenario in a new network namespace. */
const runScenario = (scenario: Scenario, program: string, processes: number) => {
  const command = [process.execPath, Path.join(import.meta.dirname, "scenario.ts"), scenario, program, `${processes}`]
  return Effect.map(run("unshare", ["--map-root-user", "--net", ...command]), (output) => JSON.parse(output) as Figures)
}

const describeWarnings = ({ warnings }: Run): string =>
  Object.entries(warnings).map(([kind, count]) => `${count} × ${kind}`).join("; ")

const tableOf = (runs: ReadonlyArray<Run>) =>
  table({
    title: "Starts and deploys",
    rows: runs,
    columns: [
      { name: "scenario", words: (row) => `${row.scenario} of ${row.processes}` },
      { name: "build", words: (row) => row.build },
      {
        name: "ready after",
        unit: "s",
        figure: (row) => row.readySeconds === null ? "never" : format(row.readySeconds)
      },
      { name: "false deaths", unit: "processes", figure: (row) => row.falseDeaths },
      { name: "CPU time", unit: "s", figure: (row) => format(row.cpuSeconds) },
      { name: "connections", unit: "mean", figure: (row) => format(row.connections) },
      { name: "connections", unit: "most", figure: (row) => row.maxConnections },
      { name: "warnings", words: describeWarnings }
    ],
    howToRead: "Each row is one run, and lower is better. The CPU time and the connections are those of a new process."
  })

const quietTableOf = (runs: ReadonlyArray<Run>) =>
  table({
    title: "After the start",
    rows: runs.flatMap((run) => run.quiet === undefined ? [] : [{ ...run, ...run.quiet }]),
    columns: [
      { name: "scenario", words: (row) => `${row.processes} processes` },
      { name: "build", words: (row) => row.build },
      { name: "idle CPU time", unit: "ms/s", figure: (row) => format(row.idleCpu) },
      { name: "a message reaches all", unit: "ms", figure: (row) => row.messageMillis },
      { name: "all know of a kill", unit: "ms", figure: (row) => row.killMillis }
    ],
    howToRead: "The CPU time is that of one process. The time of a message is the median of nine."
  })

/** All test hosts share one table of ARP entries in the kernel. If it overflows, the network loses packets. */
const checkNeighbourLimit = Effect.fnUntraced(function*(processes: number) {
  const setting = "net.ipv4.neigh.default.gc_thresh3"
  const fs = yield* FileSystem.FileSystem
  // A container may not show the setting.
  const text = yield* Effect.orElseSucceed(
    fs.readFileString(`/proc/sys/${setting.replaceAll(".", "/")}`),
    () => "Infinity"
  )
  const needed = processes * processes
  if (Number(text) >= needed) return
  return yield* new BadArguments({
    problem: `${processes} test hosts need ${needed} ARP entries, but Linux allows ${Number(text)}. ` +
      `Run: sudo sysctl ${setting}=${2 * needed}`
  })
})

export const overloadCommand = Command.make(
  "overload",
  {
    against: Flag.String("against").pipe(
      Flag.withDescription("Also run this commit, in turn with the working tree"),
      Flag.optional
    ),
    only: oneOrAll("only", "Run only these scenarios", Record.keys(defaultProcesses)),
    rounds: int("rounds", "How often each build runs each scenario", { min: 1, max: 100, default: 1 }),
    processes: int("processes", "Processes of the cluster. With 0, the scenarios have 24, 16, 50 and 100", {
      min: 0,
      max: 250,
      default: 0
    }),
    json
  },
  Effect.fnUntraced(function*({ against, json, only, rounds, ...options }) {
    const processesOf = (scenario: Scenario) => options.processes || defaultProcesses[scenario]
    yield* checkNeighbourLimit(Math.max(...only.map(processesOf)))
    const builds: Record<string, Builds.Build> = { now: yield* Builds.ofWorkingTree }
    if (Option.isSome(against)) builds[against.value] = yield* Builds.ofCommit(against.value)
    const runs: Array<Run> = []
    for (const scenario of only) {
      const processes = processesOf(scenario)
      const runBuild = Effect.fnUntraced(function*(build: Builds.Build, name: string) {
        const program = yield* build.program(Path.join(import.meta.dirname, "process.ts"))
        const figures = yield* runScenario(scenario, program, processes)
        return { scenario, processes, build: name, ...figures }
      })
      const results = yield* alternate(scenario, rounds, Record.map(builds, runBuild))
      runs.push(...Object.values(results).flat())
    }
    const hasQuietFigures = runs.some(({ quiet }) => quiet !== undefined)
    const tables = hasQuietFigures ? [tableOf(runs), quietTableOf(runs)] : [tableOf(runs)]
    yield* report({ tables, figures: { runs } }, json)
  }, Effect.scoped)
).pipe(
  Command.withDescription(`Start and deploy processes that lack CPU time, and run a hundred processes.

  Each process has its own test host, a key, three seeds, a topic, two maps and presence.
  In the first three scenarios, all processes share one core:

  "start" starts all processes at once.
  "deploy" replaces a quarter of them at a time, while each publishes two messages a second.
  "ramp" starts one process each second. Its time counts from the last start, until all are
    ready and none is suspected.
  "hundred" uses all cores, and starts each process when the one before it is ready. It then
    measures the idle CPU time, a message to all, and a kill. It needs 12 GB of memory.

  The figures include the 10 s after the last process is ready. The command needs Linux with
  user namespaces, \`ip\` and \`taskset\`. Above 32 processes, it may ask you to raise a
  limit of the kernel with \`sysctl\`.`),
  Command.withShortDescription("Start and deploy processes that lack CPU time, and run a hundred: about 25 minutes")
)
