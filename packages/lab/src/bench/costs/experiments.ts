/** All experiments of `pnpm bench costs`, in the order of its output. */
import type { Experiment } from "./experiment.ts"
import { sharedProcess } from "./sharedProcess.ts"

export const experiments: ReadonlyArray<Experiment> = [
  ...sharedProcess
]
