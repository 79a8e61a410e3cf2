/** Copies the documents of the repository into one folder, from which VitePress builds the site. */
import * as fs from "node:fs"
import * as path from "node:path"
import { hasAddOns } from "./addOns.ts"
import { pageOf, repository, sections } from "./navigation.ts"
import { modules, type PublicModule } from "./reference/modules.ts"

export const root = path.dirname(import.meta.dirname)
export const sourceFolder = path.join(root, "site/build/pages")
export const referenceFolder = path.join(root, "site/build/reference")

export const documents = ["site/pages/index.md", ...sections.flatMap(({ pages }) => Object.keys(pages))]

/** Returns the files that match a pattern within the folders `docs` of the library and of the add-ons. */
const findInDocs = (pattern: string): ReadonlyArray<string> =>
  fs.globSync(`{.,add-ons,add-ons/*}/docs/${pattern}`, { cwd: root }).map((file) => file.replaceAll("\\", "/"))

export const pictures = findInDocs("images/*")

/**
 * Returns the anchor of the export that the text of a link names, such as `#api-options` for "`Topic.Options`". If the
 * text names no export, such as "`Topic`" or "the module", the result is empty, and the link leads to the top of the page.
 */
const anchorOfExport = (document: string, module: PublicModule, text: string): string => {
  const qualified = new RegExp(`^\`${module.name}\\.(\\w+)\`$`).exec(text)?.[1]
  // the package `promises` exports names instead of modules
  const name = qualified ?? /^`(\w+)`$/.exec(text)?.[1]
  const namesModule = text === `\`${module.name}\`` || text === `\`${module.name}.ts\``
  if (name === undefined || namesModule) return ""

  const page = fs.readFileSync(path.join(referenceFolder, `${module.name}.md`), "utf8")
  const anchor = new RegExp(`<a id="([^"]+)"></a>\\s+### ${name}\\b`).exec(page)?.[1]
  if (anchor !== undefined) return `#${anchor}`
  if (qualified !== undefined) throw new Error(`${document} links to ${text}, but the API reference has no such export`)
  return ""
}

/** Returns the target of a link: a page of the site, the reference of a public module, or else the repository. */
const retarget = (document: string, link: string, text: string): string => {
  if (/^(\w+:|#|\/)/.test(link)) return link
  const [, target = "", anchor = ""] = /^([^#]*)(.*)$/.exec(link)!
  const file = path.posix.join(path.posix.dirname(document), target)
  const inRepository = `${repository}/blob/main/${file}${anchor}`
  if (!hasAddOns && file.startsWith("add-ons")) return inRepository
  if (!fs.existsSync(path.join(root, file))) throw new Error(`${document} links to ${link}, which does not exist`)
  const relative = (page: string) => `./${path.posix.relative(path.posix.dirname(pageOf(document)), page)}`
  if (documents.includes(file) || pictures.includes(file)) return relative(pageOf(file)) + anchor
  const module = anchor === "" ? modules.find((module) => module.file === file) : undefined
  if (module === undefined) return inRepository
  return relative(`reference/${module.name}.md`) + anchorOfExport(document, module, text)
}

/** Matches code, which stays as it is, or else the target of a link or of a picture. It also captures a link's text. */
const codeOrLink = /^ *```[^]*?^ *```|`[^`\n]*`|(?<=(`[\w.]+`)?\]\()([^)\s]+)|(?<= (?:src|srcset)=")([^"]+)/gm

export const copyDocument = (document: string): void => {
  const text = fs.readFileSync(path.join(root, document), "utf8")
    .replaceAll(
      codeOrLink,
      (match, label, link, picture) => link ?? picture ? retarget(document, match, label ?? "") : match
    )
    // the site shows the playground itself instead of its picture
    .replace(/^\[?!\[[^\]]*\]\(\S*images\/playground\.png\).*$/m, "<Playground />")
  const file = path.join(sourceFolder, pageOf(document))
  fs.mkdirSync(path.dirname(file), { recursive: true })
  fs.writeFileSync(file, text)
}

/** Fails if the navigation leaves out one of the documents. */
export const checkNavigation = (files = findInDocs("**/*.md")): void => {
  const missing = files.filter((file) => !documents.includes(file))
  if (missing.length === 0) return
  throw new Error(`The navigation lacks ${missing.join(", ")}. Add it to site/navigation.ts or to add-ons/site.json`)
}

export const collectPages = (): void => {
  fs.rmSync(sourceFolder, { recursive: true, force: true })
  for (const document of documents) copyDocument(document)
  for (const picture of pictures) fs.cpSync(path.join(root, picture), path.join(sourceFolder, pageOf(picture)))
  fs.cpSync(path.join(root, "site/pages/public"), path.join(sourceFolder, "public"), { recursive: true })
  fs.cpSync(referenceFolder, path.join(sourceFolder, "reference"), { recursive: true })
}
