/**
 * `pnpm test:consumer`: installs the packages as a user does, and runs the programs in the READMEs.
 *
 * The script takes the commands from the READMEs. It packs the packages, and runs the printed install line in a folder
 * outside this repository.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Clock, Console, Effect, Fiber, FileSystem } from "effect"
import * as Path from "node:path"
import { release } from "../release/packages.ts"
import { run } from "../release/run.ts"
import * as Cluster from "./cluster.ts"
import * as Command from "./command.ts"
import { readmes } from "./readmes.ts"

const tools = {
  // the oldest Node that the packages support
  node22: "npm:node@22.19.0",
  node24: "npm:node@24.21.0",
  bun: "1.5.0",
  deno: "2.9.6",
  typescript5: "npm:typescript@5.9.3",
  typescript6: "npm:typescript@6.0.3",
  typescript7: "npm:typescript@7.0.2"
}

/** Runs an effect and, if it succeeds, prints how long it took. */
const step = <A, E, R>(title: string, effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function*() {
    const start = yield* Clock.currentTimeMillis
    const result = yield* effect
    const end = yield* Clock.currentTimeMillis
    yield* Console.log(`✓ ${title} (${((end - start) / 1000).toFixed(0)} s)`)
    return result
  })

const program = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const temporary = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-consumer-" })
  const toolbox = Path.join(temporary, "tools")
  const project = Path.join(temporary, "project")
  const write = (folder: string, name: string, text: string) =>
    Effect.andThen(fs.makeDirectory(folder, { recursive: true }), fs.writeFileString(Path.join(folder, name), text))

  yield* Console.log("This takes about five minutes.")
  const installing = yield* Effect.gen(function*() {
    const allowScripts = { bun: true, deno: true, node: true }
    yield* write(toolbox, "package.json", JSON.stringify({ private: true, dependencies: tools, allowScripts }))
    yield* run("npm", ["install"], { cwd: toolbox })
  }).pipe((install) => step("installed Node, Bun, Deno and TypeScript", install), Effect.forkScoped)

  yield* step("checked the packages for a release", release({ to: Path.join(temporary, "tarballs") }))

  const installLines = new Map<string, string>()
  for (const pack of new Set(readmes.map(({ pack }) => pack))) {
    const output = yield* step(`ran ${pack.trim()}`, run("sh", ["-ec", pack]))
    installLines.set(pack, output.trim().split("\n").at(-1)!)
  }

  yield* fs.makeDirectory(project)
  for (const { pack, path, prepare, programs } of readmes) {
    const install = prepare + installLines.get(pack)
    yield* step(`installed the packages as ${path} says`, run("sh", ["-ec", install], { cwd: project }))
    for (const [name, code] of programs) yield* write(project, name, code)
  }
  const installed = Path.join(project, "node_modules/@effect-gossip")
  const packages = yield* fs.readDirectory(installed)
  yield* step(
    "found AGENTS.md in each package",
    Effect.forEach(packages, (name) => fs.access(Path.join(installed, name, "AGENTS.md")))
  )
  yield* Fiber.join(installing)

  const compilerOptions = { module: "nodenext", strict: true, noEmit: true, skipLibCheck: false }
  yield* write(project, "tsconfig.json", JSON.stringify({ compilerOptions }))
  yield* Effect.forEach(["typescript5", "typescript6", "typescript7"] as const, (compiler) => {
    const tsc = Path.join(toolbox, "node_modules", compiler, "bin/tsc")
    return step(`checked the types with ${tools[compiler].slice(4)}`, run(process.execPath, [tsc], { cwd: project }))
  }, { concurrency: 2, discard: true })

  const node = (name: "node22" | "node24") => Path.join(toolbox, "node_modules", name, "bin/node")
  const vitest = Path.join(project, "node_modules/vitest/vitest.mjs")
  yield* step("ran the tests of the READMEs", run(node("node24"), [vitest, "run"], { cwd: project }))

  const page = Path.join(project, "page.mjs")
  yield* fs.copyFile(Path.join(import.meta.dirname, "page.mjs"), page)
  yield* step("served the dashboard without React", run(node("node22"), [page], { cwd: project }))

  const runtimes = [
    { name: "node22", command: node("node22"), args: [] },
    { name: "node24", command: node("node24"), args: [] },
    { name: "bun", command: Path.join(toolbox, "node_modules/.bin/bun"), args: [] },
    { name: "deno", command: Path.join(toolbox, "node_modules/.bin/deno"), args: ["run", "-A"] }
  ]
  yield* step(
    `${runtimes.map(({ name }) => name).join(", ")} formed one cluster, and saw each other leave and return`,
    Cluster.run(project, runtimes)
  )
  yield* step("npx effect-gossip ran a cluster with its dashboard", Command.checkDev(project))
})

program.pipe(
  Effect.scoped,
  Effect.timeout("20 minutes"),
  Effect.provide(NodeServices.layer),
  NodeRuntime.runMain
)
