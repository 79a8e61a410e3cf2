/** The CPU time of nodes that share one process. */
import { Effect } from "effect"
import * as Path from "node:path"
import type { Build } from "../../shared/builds.ts"
import { figures, type Name, names } from "../workloads.ts"
import * as Experiment from "./experiment.ts"

const workloads = Path.join(import.meta.dirname, "../workloads.ts")

/** Measures a workload in a new process with these environment variables. */
export const measureAlone = (build: Build, name: Name, env?: Record<string, string>) =>
  Effect.flatMap(build.program(workloads), (program) => Experiment.resultOf<number>([program, name], env))

export const sharedProcess = names.map((name) =>
  Experiment.make({
    rows: { [name]: { title: figures[name].title, unit: figures[name].unit } },
    measure: ({ build }) => Effect.map(measureAlone(build, name), (now) => ({ [name]: { now } }))
  })
)
