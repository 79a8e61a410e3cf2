/** The steps that the consumer tests of the library and of the add-ons have in common. */
import { Clock, Console, Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import { globSync } from "node:fs"
import * as Path from "node:path"
import { release } from "../../scripts/release/packages.ts"
import { fromTool } from "../../scripts/tools/fromTool.ts"
import { read } from "../support/layout.ts"
import { root, run } from "../support/processes.ts"
import * as Command from "./command.ts"
import * as Install from "./install.ts"
import { parseReadme, type Readme } from "./readmes.ts"
import * as Typings from "./typings.ts"

export const tool = (file: string) => fromTool("consumer", file)

export const shell = (cwd: string, command: string) => run("sh", ["-ec", command], { cwd })

/** Runs an effect and, if it succeeds, prints how long it took. */
export const step = <A, E, R>(title: string, effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function*() {
    const start = yield* Clock.currentTimeMillis
    const result = yield* effect
    const end = yield* Clock.currentTimeMillis
    yield* Console.log(`✓ ${title} (${((end - start) / 1000).toFixed(0)} s)`)
    return result
  })

export const write = (folder: string, name: string, text: string) =>
  FileSystem.FileSystem.use((fs) => fs.writeFileString(Path.join(folder, name), text))

/** The folder of a user's project, which has copies of tarballs, and the arguments of the commands that install them. */
export interface Project {
  readonly folder: string
  readonly installs: ReadonlyArray<string>
}

/**
 * Packs the packages once, and creates projects outside of this repository. It then deletes the original tarballs, because the
 * other machines of a user do not have them. The install from git packs in the same way, and has a test of its own.
 *
 * @param commands for the name of each project, the number of the printed block that it follows
 */
export const createProjects = Effect.fnUntraced(
  function*<Name extends string>(readmes: ReadonlyArray<Readme>, commands: Record<Name, number>) {
    const fs = yield* FileSystem.FileSystem
    const temporary = yield* fs.makeTempDirectoryScoped({ prefix: "effect-gossip-consumer-" })
    const expected = parseReadme("README.md").install.trim()
    for (const { install, path } of readmes) {
      Assert.equal(install.trim().replace(/ (all|promises)$/, ""), expected, `${path} must install as README.md does`)
    }
    const output = yield* step("packed the packages", shell(root, `${Install.pnpm} tarballs`))
    const projects = {} as Record<Name, Project>
    for (const [name, number] of Object.entries<number>(commands)) {
      const { copy, installs } = Install.parse(output)[number - 1] ?? Assert.fail(`No block ${number} in:\n${output}`)
      const folder = Path.join(temporary, name)
      yield* fs.makeDirectory(folder)
      yield* shell(folder, copy)
      projects[name as Name] = { folder, installs }
    }
    yield* fs.remove(Path.join(root, "build/tarballs"), { recursive: true })
    return projects
  }
)

/** Checks the built packages of these READMEs as a release does. */
export const checkRelease = Effect.fnUntraced(function*(readmes: ReadonlyArray<Readme>) {
  const to = yield* (yield* FileSystem.FileSystem).makeTempDirectoryScoped()
  const names = readmes.map(({ path }) => JSON.parse(read(Path.join(Path.dirname(path), "package.json"))).name)
  yield* step("checked the packages for a release", release({ to, names }))
})

/** Saves the programs of the READMEs in a project, and installs the packages with npm. */
export const followReadmes = Effect.fnUntraced(
  function*({ folder, installs }: Project, readmes: ReadonlyArray<Readme>) {
    for (const { programs } of readmes) {
      for (const [name, code] of programs) yield* write(folder, name, code)
    }
    yield* write(folder, "package.json", JSON.stringify({ private: true, type: "module" }))
    const prepare = [...new Set(readmes.map((readme) => readme.prepare))].join("")
    const title = `installed the project "${Path.basename(folder)}" as the READMEs say`
    yield* step(title, shell(folder, prepare + Install.commandFor("npm", installs)))
  }
)

/** Checks the files of the installed packages, and compiles and tests the programs of the project. */
export const checkProject = Effect.fnUntraced(function*(project: string) {
  const fs = yield* FileSystem.FileSystem
  const installed = Path.join(project, "node_modules/@effect-gossip")
  const packages = yield* fs.readDirectory(installed)
  yield* step(
    "found AGENTS.md in each package",
    Effect.forEach(packages, (name) => fs.access(Path.join(installed, name, "AGENTS.md")))
  )

  yield* step("found no hidden member in the typings", Typings.checkHiddenMembers(installed))
  yield* step("found the comment of each module in its typings", Typings.checkModuleComments(installed))

  const compilerOptions = { module: "nodenext", strict: true, noEmit: true, skipLibCheck: false }
  yield* write(project, "tsconfig.json", JSON.stringify({ compilerOptions }))
  // The index leaves this module out, so no other file makes the compiler check its typings.
  yield* write(project, "addOnTypings.mts", `export * from "@effect-gossip/core/AddOn"`)
  yield* Effect.forEach([5, 6, 7], (version) => {
    const tsc = tool(`typescript${version}/bin/tsc`)
    return step(`checked the types with TypeScript ${version}`, run(process.execPath, [tsc], { cwd: project }))
  }, { concurrency: 2, discard: true })

  const vitest = Path.join(project, "node_modules/vitest/vitest.mjs")
  yield* step("ran the tests of the READMEs", run(process.execPath, [vitest, "run"], { cwd: project }))
})

/** Matches the folder of a package that only tests need. */
const testTool = /^(@effect-gossip\/testkit|@effect\/vitest|vitest|vite|rolldown|@(vitest|rolldown)\/.+)$/

/**
 * Installs a copy of a project as the Dockerfile in `docs/deploying.md` does. Checks that the copy has the command
 * `effect-gossip`, and none of the test tools that the project has.
 */
export const checkProductionInstall = Effect.fnUntraced(function*(project: string) {
  const fs = yield* FileSystem.FileSystem
  const image = yield* fs.makeTempDirectoryScoped()
  for (const name of ["package.json", "package-lock.json", "vendor"]) {
    yield* fs.copy(Path.join(project, name), Path.join(image, name))
  }
  const [install] = /(?<=^RUN )npm ci.*/m.exec(read("docs/deploying.md"))!
  yield* shell(image, install)

  const testToolsIn = (folder: string) =>
    globSync(["[!@]*", "@*/*"], { cwd: Path.join(folder, "node_modules") }).filter((name) => testTool.test(name))
  Assert.ok(testToolsIn(project).includes("vitest"), "The project must have Vitest, or this check proves nothing")
  Assert.deepEqual(testToolsIn(image), [])
  yield* shell(image, "npx --no effect-gossip keygen")
}, (check) => step("found no test tool in a production install", Effect.scoped(check)))

/** Installs the packages with pnpm, and runs a program in that project. */
export const checkWithPnpm = Effect.fnUntraced(function*({ folder, installs }: Project, program: string) {
  yield* write(folder, "package.json", JSON.stringify({ type: "module" }))
  yield* write(folder, "main.ts", program)
  yield* step("installed the packages with pnpm", shell(folder, Install.commandFor("pnpm", installs)))
  yield* step("ran a cluster in that project", Command.checkDev(folder, "main.ts"))
})
