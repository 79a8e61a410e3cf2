/**
 * `pnpm test:consumer`: installs the library and its tools as a user does, and runs the programs in their READMEs.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, Fiber, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import * as Path from "node:path"
import { findFiles, hasAddOns } from "../support/layout.ts"
import { root, run } from "../support/processes.ts"
import { ignoreShellVariables } from "../support/shellVariables.ts"
import * as Backup from "./backup/check.ts"
import * as Bundle from "./bundle.ts"
import * as Cluster from "./cluster.ts"
import * as Command from "./command.ts"
import * as CommonJs from "./commonJs.ts"
import * as DynamicImports from "./dynamicImports.ts"
import * as ForgedCertificates from "./forgedCertificates.ts"
import { parseReadme } from "./readmes.ts"
import {
  checkProductionInstall,
  checkProject,
  checkRelease,
  checkWithPnpm,
  createProjects,
  followReadmes,
  type Project,
  step,
  tool
} from "./steps.ts"
import * as Typings from "./typings.ts"

ignoreShellVariables()

const mainReadme = parseReadme("README.md")
const readmes = findFiles("packages/*/README.md").map(parseReadme)

/** The first printed block must install only the library and its tools, and no driver for a database. */
const checkLibraryAlone = Effect.fnUntraced(function*(project: Project) {
  const fs = yield* FileSystem.FileSystem
  yield* followReadmes(project, [mainReadme])
  const ours = yield* fs.readDirectory(Path.join(project.folder, "node_modules/@effect-gossip"))
  Assert.deepEqual(ours.toSorted(), ["cli", "core", "dashboard", "node", "testkit", "transport-udp"])
  const ofEffect = yield* fs.readDirectory(Path.join(project.folder, "node_modules/@effect"))
  Assert.deepEqual(ofEffect.filter((name) => name.startsWith("sql")), [])
})

/** Installs all packages that the repository has, and loads each one that has an index. */
const checkAllLoad = Effect.fnUntraced(function*(project: Project) {
  const fs = yield* FileSystem.FileSystem
  yield* followReadmes(project, [mainReadme])
  const names = yield* fs.readDirectory(Path.join(project.folder, "node_modules/@effect-gossip"))
  const code = names.filter((name) => name !== "cli").map((name) => `import "@effect-gossip/${name}"`).join("\n")
  const load = run(process.execPath, ["--input-type=module", "--eval", code], { cwd: project.folder })
  yield* step("loaded all packages", load)
})

/** Runs the command `effect-gossip` of a project, which must come from the `expected` package. */
const checkCommand = Effect.fnUntraced(function*({ folder }: Project, expected: string) {
  const fs = yield* FileSystem.FileSystem
  const command = yield* fs.realPath(Path.join(folder, "node_modules/.bin/effect-gossip"))
  Assert.ok(command.includes(`@effect-gossip/${expected}/`), command)
  const help = yield* step(`ran the command of ${expected}`, run(command, ["--help"], { cwd: folder }))
  Assert.match(help, /members/)
})

const program = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  yield* Console.log("This takes about three minutes.")
  const runtimes = [
    { name: "oldest-node", command: tool("oldest-node/bin/node"), args: [] },
    { name: "node", command: process.execPath, args: [] },
    { name: "bun", command: tool(".bin/bun"), args: [] },
    // `.bin/deno` is a wrapper, which does not pass signals on
    { name: "deno", command: tool("deno/deno"), args: ["run", "-A"] }
  ]

  const { all, library, pnpm, promises, tools } = yield* createProjects(readmes, {
    library: 1,
    tools: 1,
    pnpm: 1,
    all: hasAddOns ? 2 : 1,
    promises: hasAddOns ? 3 : 1
  })
  yield* checkRelease(readmes)
  yield* step("compiled the samples of the guides against the built typings", Typings.checkSamples(root))
  const installs = [checkLibraryAlone(library), followReadmes(tools, [mainReadme, ...readmes]), checkAllLoad(all)]
  yield* Effect.all(installs, { concurrency: "unbounded" })
  yield* checkCommand(tools, "cli")
  if (hasAddOns) yield* Effect.andThen(followReadmes(promises, []), checkCommand(promises, "promises"))
  yield* checkProject(tools.folder)
  for (const [name, variables] of readmes.flatMap(({ scripts }) => [...scripts])) {
    const env = { ...Command.variables(tools.folder), ...variables }
    yield* step(`ran ${name} as its README says`, run(process.execPath, [name], { cwd: tools.folder, env }))
  }
  yield* checkProductionInstall(tools.folder)

  const page = Path.join(tools.folder, "page.mjs")
  yield* fs.copyFile(Path.join(import.meta.dirname, "page.mjs"), page)
  yield* step("served the dashboard without React", run(tool("oldest-node/bin/node"), [page], { cwd: tools.folder }))

  yield* step(
    `${runtimes.map(({ name }) => name).join(", ")} formed one cluster, and saw each other leave and return`,
    Cluster.run(Path.join(library.folder, "main.ts"), tools.folder, runtimes)
  )
  yield* step(
    "Node.js and Bun refused forged certificates, and TLS did not start on Deno",
    ForgedCertificates.check(library.folder, runtimes)
  )
  yield* step("the command effect-gossip ran a cluster with its dashboard", Command.checkDev(tools.folder, "main.ts"))
  // The backup runs beside the next steps, which leave a core idle.
  const backup = yield* Effect.forkScoped(step("restored a backup of three processes", Backup.check(tools.folder)))
  yield* step("tsx ran a program in a CommonJS project", CommonJs.check(library.folder))
  yield* step("each dynamic import worked in that project", DynamicImports.check(library.folder))
  yield* step("bundled a program with esbuild, and ran the bundle", Bundle.checkRecipe(library.folder))
  yield* step("a bundle without require named the remedy", Bundle.checkWithoutRequire(library.folder))
  yield* step("ran the steps of the guide's Dockerfile", Bundle.checkDockerfile(tools.folder))
  yield* checkWithPnpm(pnpm, mainReadme.programs.get("main.ts")!)
  yield* Fiber.join(backup)
})

program.pipe(
  Effect.scoped,
  Effect.timeout("20 minutes"),
  Effect.provide(NodeServices.layer),
  NodeRuntime.runMain
)
