/**
 * Runs the mutation test of the last commit, and fails if the score is below the threshold in `stryker.config.json`.
 * All arguments go to `stryker run`.
 *
 * Stryker rewrites the sources that it mutates, and cannot restore them if it is killed. So it runs in a temporary
 * clone, and only its report is copied back.
 */
import { NodeRuntime, NodeServices } from "@effect/platform-node"
import { Effect, FileSystem } from "effect"
import { ChildProcess } from "effect/process"
import * as Path from "node:path"
import { root, run } from "../tests/support/processes.ts"
import { fromTool } from "./tools/fromTool.ts"

const report = "build/mutation"

const main = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const stryker = fromTool("mutation", ".bin/stryker")
  yield* fs.remove(Path.join(root, report), { recursive: true, force: true })

  const changes = yield* run("git", ["status", "--porcelain"])
  if (changes !== "") yield* Effect.logWarning("the mutation test ignores your uncommitted changes: commit them first")

  const folder = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-mutation-" })
  const clone = Path.join(folder, "clone")
  const { packageManager } = JSON.parse(yield* fs.readFileString(Path.join(root, "package.json")))
  yield* run("git", ["clone", root, clone])
  yield* run("npx", ["--yes", packageManager, "install", "--frozen-lockfile"], { cwd: clone })

  const child = yield* ChildProcess.make(stryker, ["run", ...process.argv.slice(2)], {
    cwd: clone,
    // the tests load all modules again for each mutant
    env: { NODE_COMPILE_CACHE: Path.join(folder, "compile-cache") },
    extendEnv: true,
    stdin: "ignore",
    stdout: "inherit",
    stderr: "inherit"
  })
  process.exitCode = yield* child.exitCode

  if (yield* fs.exists(Path.join(clone, report))) {
    yield* fs.copy(Path.join(clone, report), Path.join(root, report))
    yield* Effect.log(`copied the report to ${report}/index.html`)
  }
})

main.pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
