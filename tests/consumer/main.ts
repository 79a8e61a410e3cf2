/**
 * `pnpm test:consumer`: installs the packages as a user does, and runs the programs in the READMEs.
 *
 * The script takes the commands from the READMEs. It packs the packages, and runs the printed install line in a folder
 * outside this repository. It deletes the original tarballs before it installs their copies, because the other machines
 * of a user do not have the originals.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Clock, Console, Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import * as Path from "node:path"
import * as Promises from "../../add-ons/tests/consumer/promises.ts"
import * as Postgres from "../../add-ons/tests/servers/postgres.ts"
import { release } from "../../scripts/release/packages.ts"
import { fromTool } from "../../scripts/tools/fromTool.ts"
import { root, run } from "../support/processes.ts"
import * as Cluster from "./cluster.ts"
import * as Command from "./command.ts"
import * as Install from "./install.ts"
import { readmes } from "./readmes.ts"
import * as Typings from "./typings.ts"

const tool = (file: string) => fromTool("consumer", file)

const shell = (cwd: string, command: string) => run("sh", ["-ec", command], { cwd })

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
  const project = Path.join(temporary, "project")
  const write = (folder: string, name: string, text: string) =>
    Effect.andThen(fs.makeDirectory(folder, { recursive: true }), fs.writeFileString(Path.join(folder, name), text))

  yield* Console.log("This takes about four minutes.")
  const runtimes = [
    { name: "node22", command: tool("node22/bin/node"), args: [] },
    { name: "node24", command: process.execPath, args: [] },
    { name: "bun", command: tool(".bin/bun"), args: [] },
    // `.bin/deno` is a wrapper, which does not pass signals on
    { name: "deno", command: tool("deno/deno"), args: ["run", "-A"] }
  ]

  const { pack } = readmes[0]!
  for (const readme of readmes) Assert.equal(readme.pack, pack, `${readme.path} must pack as README.md does`)
  const { all, promises } = Install.parse(yield* step(`ran ${pack.trim()}`, shell(root, pack)))

  const pnpmProject = Path.join(temporary, "project-pnpm")
  const promisesProjects = { npm: Path.join(temporary, "promises"), pnpm: Path.join(temporary, "promises-pnpm") }
  const create = (folder: string, copy: string) => Effect.andThen(fs.makeDirectory(folder), shell(folder, copy))
  for (const folder of [project, pnpmProject]) yield* create(folder, all.copy)
  for (const folder of Object.values(promisesProjects)) yield* create(folder, promises.copy)
  yield* fs.remove(Path.join(root, "build/tarballs"), { recursive: true })

  // the command of the READMEs has built the packages
  yield* step("checked the packages for a release", release({ to: Path.join(temporary, "tarballs") }))

  const installs = new Set<string>()
  for (const { path, prepare, programs } of readmes) {
    const install = `${prepare}${Install.managers.npm} ${all.packages}`
    for (const [name, code] of programs) yield* write(project, name, code)
    if (installs.has(install)) continue
    installs.add(install)
    yield* step(`installed the packages as ${path} says`, shell(project, install))
  }
  const installed = Path.join(project, "node_modules/@effect-gossip")
  const packages = yield* fs.readDirectory(installed)
  yield* step(
    "found AGENTS.md in each package",
    Effect.forEach(packages, (name) => fs.access(Path.join(installed, name, "AGENTS.md")))
  )

  yield* step("found no hidden member in the typings", Typings.checkHiddenMembers(installed))
  yield* step("compiled the samples of the guides against these typings", Typings.checkSamples)

  const compilerOptions = { module: "nodenext", strict: true, noEmit: true, skipLibCheck: false }
  yield* write(project, "tsconfig.json", JSON.stringify({ compilerOptions }))
  yield* Effect.forEach([5, 6, 7], (version) => {
    const tsc = tool(`typescript${version}/bin/tsc`)
    return step(`checked the types with TypeScript ${version}`, run(process.execPath, [tsc], { cwd: project }))
  }, { concurrency: 2, discard: true })

  const vitest = Path.join(project, "node_modules/vitest/vitest.mjs")
  yield* step("ran the tests of the READMEs", run(process.execPath, [vitest, "run"], { cwd: project }))

  const page = Path.join(project, "page.mjs")
  yield* fs.copyFile(Path.join(import.meta.dirname, "page.mjs"), page)
  yield* step("served the dashboard without React", run(tool("node22/bin/node"), [page], { cwd: project }))

  yield* step(
    `${runtimes.map(({ name }) => name).join(", ")} formed one cluster, and saw each other leave and return`,
    Cluster.run(project, runtimes)
  )
  // `promises` has a command of the same name, which the projects below run
  Assert.match(yield* fs.realPath(Path.join(project, "node_modules/.bin/effect-gossip")), /@effect-gossip\/cli\//)
  yield* step("npx effect-gossip ran a cluster with its dashboard", Command.checkDev(project, "main.ts"))

  yield* write(pnpmProject, "package.json", JSON.stringify({ type: "module" }))
  yield* fs.copyFile(Path.join(project, "main.ts"), Path.join(pnpmProject, "main.ts"))
  yield* step("installed the packages with pnpm", shell(pnpmProject, `${Install.managers.pnpm} ${all.packages}`))
  yield* step("ran a cluster in that project", Command.checkDev(pnpmProject, "main.ts"))

  const postgres = yield* Postgres.start
  const checkPromises = Effect.fnUntraced(function*(manager: Install.Manager) {
    const databaseUrl = yield* postgres.create(manager)
    yield* step(
      `installed only @effect-gossip/promises with ${manager}, and used it beside Effect 3`,
      Promises.check({ project: promisesProjects[manager], tarball: promises.packages, manager, databaseUrl })
    )
  })
  yield* Effect.all([checkPromises("npm"), checkPromises("pnpm")], { concurrency: 2 })
})

program.pipe(
  Effect.scoped,
  Effect.timeout("20 minutes"),
  Effect.provide(NodeServices.layer),
  NodeRuntime.runMain
)
