/** Collects the licences of the code that our bundles contain from other projects. */
import * as Fs from "node:fs"
import * as Path from "node:path"
import type { RolldownOutput } from "rolldown"

/** Returns a section with the licence of each package of another project from which the bundles contain code. */
export const licencesOf = (bundles: ReadonlyArray<RolldownOutput>): ReadonlyArray<string> => {
  const modules = bundles.flatMap(({ output }) => output).flatMap((file) => file.type === "chunk" ? file.moduleIds : [])
  const packageFolder = /^.*node_modules\/(@[^/]+\/)?[^/]+/
  const folders = modules.flatMap((id) => packageFolder.exec(id.replaceAll(Path.sep, "/"))?.[0] ?? [])
  return [...new Set(folders)].toSorted().map((folder) => {
    const { license, name, version } = JSON.parse(Fs.readFileSync(Path.join(folder, "package.json"), "utf8"))
    const file = Fs.readdirSync(folder).find((file) => /^licen[cs]e/i.test(file))
    if (file === undefined) throw new Error(`Cannot bundle ${name}, because it has no licence. Make it a dependency`)
    const text = Fs.readFileSync(Path.join(folder, file), "utf8")
    // The Apache License requires a copy of its terms, but the file of `cborg` only links to them.
    const terms = license === "Apache-2.0"
      ? Fs.readFileSync(Path.join(import.meta.dirname, "Apache-2.0.txt"), "utf8")
      : ""
    return `## ${name} ${version} (${license})\n\n${text}${terms}`
  })
}

/** Writes the sections into one file in the folder `to`. The package must list that file in its `files`. */
export const writeLicences = (to: string, sections: ReadonlyArray<string>): void => {
  const text = ["# Licences of the bundled code\n", ...sections].join("\n")
  Fs.writeFileSync(Path.join(to, "THIRD-PARTY-LICENSES.md"), text)
}
