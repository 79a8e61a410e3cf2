/** `pnpm bench overload`: a cold start and a rolling deploy of processes that share one core. */
import { Effect, Option, Record } from "effect"
import { Command, Flag } from "effect/cli"
import * as Path from "node:path"
import { run } from "../../../../tests/support/processes.ts"
import * as Builds from "../../shared/builds.ts"
import { alternate, report } from "../../shared/checks.ts"
import { int, json, oneOrAll } from "../../shared/flags.ts"
import { format } from "../../shared/statistics.ts"
import { table } from "../../shared/table.ts"
import type { Figures, Scenario } from "./scenario.ts"

const defaultProcesses = { start: 24, deploy: 16 }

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
    title: "Processes that share one core",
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

export const overloadCommand = Command.make(
  "overload",
  {
    against: Flag.String("against").pipe(
      Flag.withDescription("Also run this commit, in turn with the working tree"),
      Flag.optional
    ),
    only: oneOrAll("only", "Run only these scenarios", Record.keys(defaultProcesses)),
    rounds: int("rounds", "How often each build runs each scenario", { min: 1, max: 100, default: 1 }),
    processes: int("processes", "Processes of the cluster. With 0, a start has 24, and a deploy has 16", {
      min: 0,
      max: 250,
      default: 0
    }),
    json
  },
  Effect.fnUntraced(function*({ against, json, only, rounds, ...options }) {
    const builds: Record<string, Builds.Build> = { now: yield* Builds.ofWorkingTree }
    if (Option.isSome(against)) builds[against.value] = yield* Builds.ofCommit(against.value)
    const runs: Array<Run> = []
    for (const scenario of only) {
      const processes = options.processes || defaultProcesses[scenario]
      const runBuild = Effect.fnUntraced(function*(build: Builds.Build, name: string) {
        const program = yield* build.program(Path.join(import.meta.dirname, "process.ts"))
        const figures = yield* runScenario(scenario, program, processes)
        return { scenario, processes, build: name, ...figures }
      })
      const results = yield* alternate(scenario, rounds, Record.map(builds, runBuild))
      runs.push(...Object.values(results).flat())
    }
    yield* report({ tables: [tableOf(runs)], figures: { runs } }, json)
  }, Effect.scoped)
).pipe(
  Command.withDescription(`Start and deploy processes that share one core, and so lack CPU time.

  Each process has its own test host, a key, three seeds, a topic, two maps and presence.
  "start" starts all processes at once. "deploy" replaces a quarter of them at a time,
  while each process publishes two messages a second. The figures include the 10 s after
  the last process is ready. It needs Linux with user namespaces, \`ip\` and \`taskset\`.`),
  Command.withShortDescription("Start and deploy processes that share one core: about 6 minutes")
)
