/** `pnpm bench overload`: a cold start and a rolling deploy of processes that share one core. */
import { Console, Effect } from "effect"
import * as Path from "node:path"
import { run } from "../../../../tests/support/processes.ts"
import * as Builds from "../../shared/builds.ts"
import type { Figures, Scenario } from "./scenario.ts"

export const scenarios: ReadonlyArray<Scenario> = ["start", "deploy"]

const defaultProcesses = { start: 24, deploy: 16 }

export interface Options {
  readonly only: ReadonlyArray<Scenario>
  readonly rounds: number
  /** The commit that runs in turn with the working tree. */
  readonly against: string | undefined
  /** Overrides the number of processes of each scenario. */
  readonly processes: number | undefined
}

/** Runs a scenario in a new network namespace. */
const runScenario = (scenario: Scenario, program: string, processes: number) => {
  const command = [process.execPath, Path.join(import.meta.dirname, "scenario.ts"), scenario, program, `${processes}`]
  return Effect.map(run("unshare", ["--map-root-user", "--net", ...command]), (output) => JSON.parse(output) as Figures)
}

const describe = (title: string, figures: Figures): string => {
  const { connections, cpuSeconds, falseDeaths, maxConnections, readySeconds, warnings } = figures
  const ready = readySeconds === null ? "not ready within the time limit" : `ready after ${readySeconds.toFixed(1)} s`
  return [
    `${title}: ${ready}, ${falseDeaths} false deaths`,
    `  each new process: ${cpuSeconds.toFixed(1)} s of CPU time, ` +
    `${connections.toFixed(0)} connections (at most ${maxConnections})`,
    ...Object.entries(warnings).map(([kind, count]) => `  ${String(count).padStart(4)} × ${kind}`)
  ].join("\n")
}

/** Runs the scenarios, and prints the figures of each run. */
export const measure = Effect.fnUntraced(function*({ against, only, processes, rounds }: Options) {
  const source = Path.join(import.meta.dirname, "process.ts")
  const builds = [{ build: "now", program: yield* (yield* Builds.ofWorkingTree).program(source) }]
  if (against !== undefined) {
    builds.unshift({ build: against, program: yield* (yield* Builds.ofCommit(against)).program(source) })
  }
  const runs = []
  for (const scenario of only) {
    const size = processes ?? defaultProcesses[scenario]
    for (let round = 0; round < rounds; round++) {
      // The order alternates, so that a machine that slows down favours neither build.
      for (const { build, program } of round % 2 === 0 ? builds : builds.toReversed()) {
        const figures = yield* runScenario(scenario, program, size)
        yield* Console.log(describe(`${scenario} of ${size}, ${build}`, figures))
        runs.push({ scenario, processes: size, build, ...figures })
      }
    }
  }
  return { runs }
}, Effect.scoped)
