/**
 * Checks that users do not see the members with the tag `@internal`, and that no guide needs one. All other tests compile
 * against the sources, which have these members.
 */
import { Effect, FileSystem } from "effect"
import * as Assert from "node:assert/strict"
import * as Fs from "node:fs"
import * as Path from "node:path"
import { extract } from "../support/doctest.ts"
import { findInPackages, findSampleFiles, packageFolders } from "../support/layout.ts"
import { root, run } from "../support/processes.ts"

const read = (folder: string, file: string) => Fs.readFileSync(Path.join(folder, file), "utf8")

const typingsOf = (source: string) => source.replace("/src/", "/dist/").replace(/\.ts$/, ".d.ts")

/** Matches the tag, the rest of its comment, and the name of the member or the export after that comment. */
const hiddenName = /@internal\b[^]*?\*\/\s*(?:readonly |export \w+ |interface |type |const |class )?(\w*)/g

/**
 * Fails if the typings of a package still declare a hidden member. This happens if the member is in a type literal in an
 * `extends` clause, such as that of `Context.Service`. The check looks for the member's name, because the compiler can
 * drop the comment with the tag. So a hidden member must not share its name with a public one in the same file.
 *
 * @param installed the folder that contains our packages
 */
export const checkHiddenMembers = (installed: string) =>
  Effect.sync(() => {
    const hidden = Fs.globSync("*/src/**/*.ts", { cwd: installed }).flatMap((source) => {
      const typings = typingsOf(source)
      return Array.from(read(installed, source).matchAll(hiddenName), ([, name]) => ({ typings, name }))
    })
    Assert.ok(hidden.length > 0, `Found no tag @internal in ${installed}`)
    const visible = hidden.filter(({ name, typings }) => {
      const text = read(installed, typings)
      // a call signature has no name, so only its tag can show it
      if (name === "") return text.includes("@internal")
      const declaration = "readonly |export (declare )?\\w+ |(declare )?(interface|type|const|class) "
      return new RegExp(`^\\s*(${declaration})?${name}\\b`, "m").test(text)
    })
    Assert.deepEqual(visible, [], "The typings contain members with the tag @internal")
  })

/**
 * Fails if the typings of a public module lack the comment of that module. The compiler drops this comment together with
 * an unused first import, unless an empty line separates the two.
 */
export const checkModuleComments = (installed: string) =>
  Effect.sync(() => {
    const modules = Fs.globSync("*/src/**/*.ts", { cwd: installed }).filter((source) => /\/[A-Z]\w*\.ts$/.test(source))
    Assert.ok(modules.length > 0, `Found no public module in ${installed}`)
    const firstComment = (file: string) => /\/\*\*.*?\*\//su.exec(read(installed, file))?.[0]
    const lacking = modules.filter((source) => firstComment(source) !== firstComment(typingsOf(source)))
    Assert.deepEqual(lacking, [], "Add an empty line after the first comment of these modules")
  })

/**
 * Compiles the samples of the guides and of the public modules against the built typings. Build the packages first.
 *
 * @param home the root of the repository for the samples of the library, or its folder `add-ons`
 */
export const checkSamples = Effect.fnUntraced(function*(home: string) {
  const fs = yield* FileSystem.FileSystem
  yield* fs.makeDirectory(Path.join(home, "build"), { recursive: true })
  // the folder is in the repository, because the samples also import its other dependencies, such as Fastify
  const folder = yield* fs.makeTempDirectoryScoped({ directory: Path.join(home, "build"), prefix: "samples-" })
  const { files } = findSampleFiles(...findInPackages("src/**/[A-Z]*.ts")).find(({ project }) => project === home)!
  for (const file of files) {
    for (const { code, line } of extract(file, read(root, file))) {
      yield* fs.writeFileString(Path.join(folder, `${file.replaceAll(/[/.]/g, "_")}_${line}.ts`), code)
    }
  }
  // A reference makes the compiler read the typings in `dist` instead of the sources. A package that is published as
  // CommonJS has its typings where a reference does not look for them. So the samples use its sources.
  const references = packageFolders
    .filter((path) => JSON.parse(read(root, `${path}/package.json`)).publishConfig.type !== "commonjs")
    .map((path) => ({ path: Path.join(root, path, "tsconfig.build.json") }))
  const compilerOptions = {
    composite: false,
    incremental: false,
    noEmit: true,
    noUnusedLocals: false,
    rootDir: root,
    types: ["node"],
    // The samples of the add-ons import the sources of the CommonJS package, which need a newer `lib`.
    lib: [home === root ? "ES2024" : "ES2026"]
  }
  const project = { extends: Path.join(root, "tsconfig.base.json"), include: ["."], references, compilerOptions }
  yield* fs.writeFileString(Path.join(folder, "tsconfig.json"), JSON.stringify(project))
  yield* run(Path.join(root, "node_modules/.bin/tsc"), ["-p", folder])
}, Effect.scoped)
