/**
 * `pnpm test:soak`: runs `examples/shortener` from the packed packages for a long time, through deploys, crashes and splits.
 *
 * This file installs the example as a user does, which needs the network. It then starts `run.ts` in a network namespace
 * of its own.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Effect, FileSystem } from "effect"
import { Command, Flag } from "effect/cli"
import { ChildProcess } from "effect/process"
import * as Path from "node:path"
import { fromTool } from "../../../scripts/tools/fromTool.ts"
import { parseReadme } from "../../consumer/readmes.ts"
import { createProjects, followReadmes } from "../../consumer/steps.ts"
import { root } from "../../support/processes.ts"
import { ignoreShellVariables } from "../../support/shellVariables.ts"
import { OpsFailed } from "../machines.ts"

ignoreShellVariables()

/** Returns the folder of a project with the packed library and the files of the example. */
const install = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const readme = parseReadme("README.md")
  const { shortener } = yield* createProjects([readme], { shortener: 1 })
  yield* followReadmes(shortener, [readme])
  for (const file of ["main.ts", "routes.ts", "Shortener.ts"]) {
    yield* fs.copyFile(Path.join(root, "examples/shortener", file), Path.join(shortener.folder, file))
  }
  return shortener.folder
})

const minutes = Flag.Int("minutes").pipe(
  Flag.withDescription("The duration. Up to 20 minutes are a rehearsal with one split. Default: 120"),
  Flag.filter(
    (value) => value >= 6 && (value <= 20 ? value % 2 === 0 : value % 20 === 0),
    () => "Expected an even number from 6 to 20, or a multiple of 20."
  ),
  Flag.withDefault(120)
)

const soak = Command.make(
  "test:soak",
  { minutes },
  Effect.fnUntraced(function*({ minutes }) {
    const project = yield* install
    // Install the tool that draws the chart now, because the run has no network.
    fromTool("plots", ".bin/vl2svg")
    const run = [process.execPath, Path.join(import.meta.dirname, "run.ts"), project, String(minutes)]
    const child = yield* ChildProcess.make("unshare", ["--map-root-user", "--net", ...run], {
      stdout: "inherit",
      stderr: "inherit"
    })
    if ((yield* child.exitCode) !== 0) return yield* new OpsFailed({ message: "The run has not held." })
  }, Effect.scoped)
).pipe(Command.withDescription("Run the link shortener through deploys, crashes and splits, and check its links"))

Command.run(soak, { version: "0" }).pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
