/**
 * Writes the API reference as Markdown into `site/build/reference`, with one page for each module.
 *
 * TypeDoc reads the docstrings of all public modules. The command fails if a link is invalid, if an export has no
 * documentation, or if a public type names a private one.
 */
import * as path from "node:path"
import { Application, OptionDefaults } from "typedoc"
import { repository } from "../navigation.ts"
import { markdownOptions, useMarkdown } from "./markdown.ts"
import { simplifyModel } from "./model.ts"
import { modules } from "./modules.ts"
import { writeOverviews } from "./overviews.ts"

const root = path.join(import.meta.dirname, "../..")
const out = path.join(root, "site/build/reference")

/** Category of exports without the tag `@category`. */
const defaultCategory = "other"

/**
 * The content of opaque services and CRDTs, a type that only words the errors of the compiler, and a few types that only
 * add-ons meet.
 */
const unlisted = [
  "map/model.ts:Inner",
  "map/model.ts:ValueReads",
  "presenceLists.ts:Running",
  "dotStore.ts:Entry",
  "dotMap.ts:Child",
  "sortedMap.ts:SortedMap",
  "codec.ts:Unreadable",
  "synchronous.ts:Finished",
  "deployment.ts:Deployment",
  "ownServices.ts:AsOwner"
]

const app = await Application.bootstrapWithPlugins({
  ...markdownOptions,
  name: "effect-gossip",
  entryPoints: modules.map(({ file }) => path.join(root, file)),
  tsconfig: path.join(import.meta.dirname, "tsconfig.json"),
  basePath: root,
  out,
  // `pnpm check` reports type errors
  skipErrorChecking: true,
  excludeExternals: true,
  excludeInternal: true,
  readme: "none",
  disableGit: true,
  displayBasePath: root,
  sourceLinkTemplate: `${repository}/blob/main/{path}#L{line}`,
  sort: ["source-order"],
  categoryOrder: ["services", "layers", "constructors", "options", "models", "*", "errors"],
  categorizeByGroup: false,
  defaultCategory,
  useFirstParagraphOfCommentAsSummary: true,
  blockTags: [...OptionDefaults.blockTags, "@stability"],
  excludeTags: ["@since"],
  validation: { notDocumented: false, notExported: true, invalidLink: true, invalidPath: true, rewrittenLink: true }
})

simplifyModel(app)
useMarkdown(app)

const project = await app.convert()
if (project !== undefined) {
  // TypeDoc reports a private type in a public signature only if it belongs to the package of the project
  for (const name of new Set(modules.map(({ packageName }) => packageName))) {
    app.options.setValue("intentionallyNotExported", name === "@effect-gossip/core" ? unlisted : [])
    app.validate(Object.assign(project, { packageName: name }))
  }
  for (const module of project.children ?? []) {
    for (const member of [module, ...module.children ?? []]) {
      const comment = member.comment ?? member.signatures?.[0]?.comment
      if (!comment?.hasVisibleComponent(["@category"])) app.logger.warn(`${member.getFullName()} has no documentation`)
    }
    for (const member of module.categories?.find(({ title }) => title === defaultCategory)?.children ?? []) {
      app.logger.warn(`${member.getFullName()} has no @category`)
    }
  }
  await app.generateOutputs(project)
  writeOverviews(project, out)
}
if (project === undefined || app.logger.hasErrors() || app.logger.hasWarnings()) process.exitCode = 1
