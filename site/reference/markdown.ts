/** Configures `typedoc-plugin-markdown`, and leaves out the sections that only repeat a signature. */
import { type Application, PageEvent, type Reflection, ReflectionKind } from "typedoc"
import { load, type MarkdownPageEvent, MarkdownTheme, type PluginOptions } from "typedoc-plugin-markdown"
import { guideLineOf } from "./guides.ts"
import { modules } from "./modules.ts"

export const markdownOptions = {
  plugin: [load],
  router: "module",
  theme: "compact",
  entryFileName: "index",
  hidePageHeader: true,
  hideBreadcrumbs: true,
  // a heading is not a safe target, because an export can have the name of its module or of a category
  useHTMLAnchors: true,
  anchorPrefix: "api-",
  parametersFormat: "none",
  expandParameters: true,
  expandObjects: true,
  useHTMLEncodedBrackets: true,
  sanitizeComments: true
} satisfies PluginOptions & Record<string, unknown>

/** Constructors of services, and the messages of errors, tell the reader nothing. */
const isGenerated = (member: Reflection): boolean =>
  member.kindOf(ReflectionKind.Constructor) || member.kindOf(ReflectionKind.Accessor) && member.name === "message"

class CompactTheme extends MarkdownTheme {
  override getRenderContext(page: MarkdownPageEvent<Reflection>) {
    const context = super.getRenderContext(page)
    const { helpers, partials } = context
    partials.signatureReturns =
      partials.inheritance =
      partials.hierarchy =
      partials.sources =
        () => ""
    helpers.getReflectionFlags = (flags) => flags.isStatic ? "`static`" : ""
    const { member } = partials
    partials.member = (model, options) => {
      model.groups &&= model.groups.filter(({ children }) => !children.every(isGenerated))
      // an export begins with the link to its source
      const url = model.parent?.kindOf(ReflectionKind.Module) ? model.sources?.[0]?.url : undefined
      return (url === undefined ? "" : `<a class="source" href="${url}">source</a>\n\n`) + member(model, options)
    }
    return context
  }
}

/**
 * Removes the headings "Properties" and "Methods", and raises the headings below them by one level. The outline can then
 * show `get` directly below `ReplicatedMap`.
 */
const raiseMembers = (page: string): string =>
  page.split(/^(?=#{1,4} )/m).map((section) => {
    const members = /^#### (?:Properties|Methods)\n([^]*)/.exec(section)?.[1]
    return members?.replaceAll(/^#####/gm, "####") ?? section
  }).join("")

export const useMarkdown = ({ renderer }: Application): void => {
  renderer.defineTheme("compact", CompactTheme)
  renderer.on(PageEvent.END, (page) => {
    const module = modules.find(({ name }) => name === page.model.name)
    if (module === undefined) return
    const opening = `${guideLineOf(module)}\n\n\`\`\`ts\n${module.statement}\n\`\`\``
    page.contents = raiseMembers(page.contents!).replace("\n", `\n\n${opening}\n`)
  })
}
