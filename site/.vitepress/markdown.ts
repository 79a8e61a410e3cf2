/** Makes VitePress read Markdown as GitHub does. */
import { renderMermaidSVG } from "beautiful-mermaid"
import type { MarkdownOptions } from "vitepress"

/** Draws a diagram during the build, in the colours of the page. */
const drawDiagram = (source: string): string => {
  const svg = renderMermaidSVG(source, {
    bg: "var(--vp-c-bg)",
    fg: "var(--vp-c-text-1)",
    line: "var(--vp-c-text-3)",
    muted: "var(--vp-c-text-2)",
    accent: "var(--vp-c-brand-1)",
    surface: "color-mix(in srgb, var(--vp-c-brand-1) 10%, var(--vp-c-bg))",
    border: "var(--vp-c-brand-1)",
    padding: 16
  })
  // the style of the diagram would request a font from another host
  const html = svg.replaceAll(/@import url\(.*?\);|text \{ font-family.*?\}/g, "")
  // Vue removes `style` elements from a template, but not from a string
  const attribute = JSON.stringify(html).replaceAll("&", "&amp;").replaceAll("'", "&#39;")
  return `<figure class="diagram" tabindex="0" v-html='${attribute}'></figure>`
}

/** Returns the anchor of a heading. */
export const slugify = (heading: string): string =>
  heading.toLowerCase().replaceAll(/[^\p{L}\p{N}_ -]/gu, "").replaceAll(" ", "-")

/** Whether a signature in the API reference belongs to a function, an effect or a stream, as opposed to plain data. */
const isMethod = (signature: string): boolean => /=(&gt;|\\?>)|\*\*\??(\(|&lt;)|\b(Effect|Stream)`/.test(signature)

export const markdown: MarkdownOptions = {
  theme: { light: "github-light-high-contrast", dark: "github-dark-default" },
  attrs: { disable: true },
  anchor: { slugify },
  config: ({ core, renderer: { rules } }) => {
    // of the members of an export, the outline lists only the methods, because the fields would push them out of sight
    core.ruler.push("outline", ({ tokens }) => {
      for (const [index, token] of tokens.entries()) {
        if (token.type !== "heading_open" || token.tag !== "h4") continue
        // a heading has three tokens, and the signature is the first text after them
        const signature = tokens.slice(index + 3, index + 9).find(({ type }) => type === "inline")?.content ?? ""
        const isMember = !/^[A-Z]/.test(tokens[index + 1]!.content)
        const isListed = isMember && (isMethod(signature) || signature === "Call Signature")
        if (isMember) token.attrJoin("class", "member")
        if (!isListed) token.attrJoin("class", "ignore-header")
      }
    })

    const { code_inline: code, fence } = rules
    rules.fence = (tokens, index, ...rest) => {
      const token = tokens[index]!
      // the words after the language are for the tests of the samples
      token.info = token.info.split(" ")[0]!
      return token.info === "mermaid" ? drawDiagram(token.content) : fence!(tokens, index, ...rest)
    }
    // `{{` in code is not an expression of Vue
    rules.code_inline = (...args) => code!(...args).replace("<code", "<code v-pre")
  }
}
