/**
 * Keeps `exports.txt` current, so that each new export shows in a review. After an intended change, run
 * `pnpm test exportList --update`.
 *
 * The add-ons have their own list. A list has one line for each name that a user can import, such as `core/Topic:
 * Service`. It leaves out the paths with `internal`, which only our own packages use.
 */
import * as fs from "node:fs"
import * as path from "node:path"
import { type ESTree, parseSync } from "rolldown/utils"
import { assert, expect, it } from "vitest"
import { hasAddOns, packageFolders, read } from "../support/layout.ts"
import { root } from "../support/processes.ts"

/** Returns the import paths of a package, such as `core/Topic`, each with its file. */
const entriesOf = (folder: string): ReadonlyArray<{ readonly specifier: string; readonly file: string }> => {
  const name = path.basename(folder)
  const exports: Record<string, string | null> = JSON.parse(read(`${folder}/package.json`)).exports
  return Object.entries(exports).flatMap(([subpath, target]) => {
    if (!target?.endsWith(".ts") || subpath.includes("internal")) return []
    if (subpath !== "./*") return [{ specifier: path.posix.join(name, subpath), file: path.posix.join(folder, target) }]
    return fs.globSync("**/*.ts", { cwd: path.join(root, folder, "src"), exclude: ["internal/**", "index.ts"] })
      .map((file) => file.replaceAll(path.sep, "/"))
      .map((file) => ({ specifier: `${name}/${file.replace(/\.ts$/, "")}`, file: `${folder}/src/${file}` }))
  })
}

const entries = packageFolders.flatMap(entriesOf)

const nameOf = (node: ESTree.Node | null): string => {
  if (node?.type !== "Identifier") throw new Error(`The list needs a plain name for each export, but got ${node?.type}`)
  return node.name
}

/** Returns the exports of a file. A name that is only a type ends with ` (type)`. */
const exportsOf = (file: string): ReadonlyArray<string> => {
  const names = new Set(parseSync(file, read(file)).program.body.flatMap((statement) => exportedBy(statement, file)))
  // A schema and its type share their name, and count as one export.
  for (const name of names) names.delete(`${name} (type)`)
  return [...names]
}

const exportedBy = (statement: ESTree.Node, file: string): ReadonlyArray<string> => {
  if (statement.type === "ExportDefaultDeclaration") return ["default"]
  if (statement.type === "ExportAllDeclaration") {
    const source = path.posix.join(path.posix.dirname(file), statement.source.value)
    if (statement.exported === null) return exportsOf(source)
    const namespace = nameOf(statement.exported)
    const hasOwnLines = entries.some((entry) => entry.file === source)
    return hasOwnLines ? [`${namespace} (module)`] : exportsOf(source).map((name) => `${namespace}.${name}`)
  }
  if (statement.type !== "ExportNamedDeclaration") return []
  const { declaration, exportKind, specifiers } = statement
  if (declaration?.type === "VariableDeclaration") return declaration.declarations.map(({ id }) => nameOf(id))
  if (declaration?.type === "TSModuleDeclaration") {
    const members = declaration.body?.body.flatMap((member) => exportedBy(member, file)) ?? []
    const namespace = nameOf(declaration.id)
    return [`${namespace} (namespace)`, ...members.map((name) => `${namespace}.${name}`)]
  }
  const named = declaration === null ? specifiers : [{ exported: declaration.id, exportKind }]
  return named.map((each) => {
    const isType = exportKind === "type" || each.exportKind === "type"
    return isType ? `${nameOf(each.exported)} (type)` : nameOf(each.exported)
  })
}

const listOf = (folder: string): string =>
  entries.filter(({ file }) => file.startsWith(folder))
    .flatMap(({ file, specifier }) => exportsOf(file).map((name) => `${specifier}: ${name}\n`))
    .toSorted().join("")

it("exports.txt lists all exports. If a change is intended, run `pnpm test exportList --update`", async () => {
  await expect(listOf("packages/")).toMatchFileSnapshot("exports.txt")
  if (hasAddOns) await expect(listOf("add-ons/")).toMatchFileSnapshot("../../add-ons/tests/exports.txt")
})

it("each module is either stable according to the changelog, or has the tag `@stability unstable`", () => {
  const [, table = ""] = /\| the centre +\|([^]*?)\n\n/.exec(read("CHANGELOG.md")) ?? []
  const [, leases = ""] = /\nLeases are an add-on,([^]*?)\n\n/.exec(read("CHANGELOG.md")) ?? []
  const lists = hasAddOns ? table + leases : table
  const promised = Array.from(lists.matchAll(/`(\w+)`/g), ([, name]) => name)
  const firstComment = (file: string) => read(file).split("*/")[0]!
  const untagged = entries
    .filter(({ file }) => !file.endsWith("/index.ts") && !firstComment(file).includes("@stability unstable"))
    .map(({ file }) => path.basename(file, ".ts"))
  assert.deepStrictEqual(untagged.toSorted(), promised.toSorted())
})
