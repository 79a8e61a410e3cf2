/** Runs the scenario of the commands `backup` and `map import` in the project of a user. The scenario needs Vitest. */
import * as Path from "node:path"
import { root, run } from "../../support/processes.ts"

export const check = (project: string) =>
  run(process.execPath, [Path.join(root, "node_modules/vitest/vitest.mjs"), "run"], {
    cwd: import.meta.dirname,
    env: { CONSUMER_PROJECT: project }
  })
