/** All experiments of `pnpm bench costs`, in the order of its output. */
import type { Experiment } from "./experiment.ts"
import { idle } from "./idle.ts"
import { maps } from "./maps.ts"
import { sharedProcess } from "./sharedProcess.ts"
import { startup } from "./startup.ts"
import { topics } from "./topics.ts"

export const experiments: ReadonlyArray<Experiment> = [
  ...idle,
  startup,
  ...topics,
  ...maps,
  ...sharedProcess
]
