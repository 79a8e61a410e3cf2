/** Writes the first page of each part of the reference: a table of its modules. */
import * as fs from "node:fs"
import * as path from "node:path"
import type { ProjectReflection } from "typedoc"
import { hasAddOns } from "../addOns.ts"
import { forApplications, forExtensions, type ModuleGroup, ofAddOns } from "./modules.ts"

export const writeOverviews = (project: ProjectReflection, folder: string): void => {
  const purposeOf = (name: string): string => {
    const summary = project.getChildByName([name])?.comment?.getShortSummary(true) ?? []
    const [firstSentence = ""] = summary.map(({ text }) => text).join("").replaceAll("\n", " ").split(/(?<=\.) /)
    return firstSentence.replaceAll("|", "\\|")
  }
  const table = ({ modules, title }: ModuleGroup): string =>
    [
      `## ${title}\n`,
      "| module | purpose |",
      "| --- | --- |",
      ...modules.map(({ name }) => `| [${name}](${name}.md) | ${purposeOf(name)} |`)
    ].join("\n")
  const write = (file: string, title: string, introduction: string, groups: ReadonlyArray<ModuleGroup>): void =>
    fs.writeFileSync(
      path.join(folder, file),
      ["---\npageClass: overview\n---", `# ${title}`, introduction, ...groups.map(table)].join("\n\n")
    )

  write(
    "index.md",
    "Reference for applications",
    "Most applications need only these modules. [The second part](extensions.md) has the rest of the library.",
    forApplications
  )
  write(
    "extensions.md",
    "Reference for extensions",
    "Use these modules to replace a part of the node, to write a protocol or to build a tool. The errors and metrics " +
      "are here too. For an application, begin with [the first part](index.md).",
    forExtensions
  )
  if (hasAddOns) {
    write(
      "add-ons.md",
      "Reference of the add-ons",
      "[The add-ons](../add-ons/index.md) are separate packages, which build on [the library](index.md).",
      ofAddOns
    )
  }
}
