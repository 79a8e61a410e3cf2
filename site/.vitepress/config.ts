import * as fs from "node:fs"
import * as path from "node:path"
import { type DefaultTheme, defineConfig } from "vitepress"
import { addOns, hasAddOns } from "../addOns.ts"
import { base, librarySections, pageOf, repository, type Section } from "../navigation.ts"
import { documents, pictures, root, sourceFolder } from "../pages.ts"
import { forApplications, forExtensions, type ModuleGroup, ofAddOns } from "../reference/modules.ts"
import { searchOptions } from "../search.ts"
import { markdown, slugify } from "./markdown.ts"

type Item = DefaultTheme.SidebarItem

// A group that can collapse needs a link. Otherwise VitePress nests two buttons, which confuses screen readers.
const sectionLinks = ({ link, pages, title }: Section): Item => ({
  ...link === undefined ? {} : { link, collapsed: true },
  text: title,
  items: Object.entries(pages).map(([document, text]) => ({ text, link: `/${pageOf(document)}` }))
})

/** The add-ons have a sidebar of their own, so the library's navigation has only this link to them. */
const linkToAddOns = hasAddOns ? [{ text: "Add-ons", link: "/add-ons/", activeMatch: "^/add-ons/" }] : []

const moduleLinks = ({ modules }: ModuleGroup) =>
  modules.map(({ name }): Item => ({ text: name, link: `/reference/${name}` }))

const collapsed = (page: string, group: ModuleGroup): Item => ({
  text: group.title,
  link: `${page}#${slugify(group.title)}`,
  collapsed: true,
  items: moduleLinks(group)
})

const reference: Array<Item> = [
  {
    text: "For applications",
    link: "/reference/",
    items: forApplications.flatMap(moduleLinks)
  },
  {
    text: "For extensions",
    link: "/reference/extensions",
    items: forExtensions.map((group) => collapsed("/reference/extensions", group))
  }
]
if (hasAddOns) {
  const link = "/reference/add-ons"
  reference.push({ text: "Add-ons", link, items: ofAddOns.map((group) => collapsed(link, group)) })
}

/** Selects the drawings that have no dark colours of their own. */
const lightDrawings = pictures
  .filter((file) => file.endsWith(".svg"))
  .filter((file) => !fs.readFileSync(path.join(root, file), "utf8").includes("prefers-color-scheme"))
  .map((file) => `[src*="/${path.basename(file, "svg")}"]`)

export default defineConfig({
  title: "effect-gossip",
  description: "Gossip for Effect: membership, broadcast and replicated state, without another server",
  lang: "en",
  base,
  srcDir: sourceFolder,
  outDir: path.join(root, "build/site"),
  cacheDir: path.join(root, "site/build/cache"),
  cleanUrls: true,
  metaChunk: true,
  // the playground and some pictures follow the colour scheme of the system, so the site has no switch
  appearance: "force-auto",
  // the guides link to servers that the reader starts
  ignoreDeadLinks: "localhostLinks",
  head: [
    ["link", { rel: "icon", href: `${base}logo.svg` }],
    // inverts the lightness and keeps the hue, so that "the blue line" stays blue
    ["style", {}, `.dark img:is(${lightDrawings.join()}) { filter: invert(0.94) hue-rotate(180deg) }`]
  ],
  markdown,
  vite: { build: { assetsInlineLimit: 0, chunkSizeWarningLimit: 4000, reportCompressedSize: false } },
  transformPageData: (page) => {
    const document = documents.find((document) => pageOf(document) === page.relativePath)
    page.frontmatter["document"] = document
    if (document !== undefined) return
    // in the API reference, the headings of level 4 are the members of an export
    page.frontmatter = { pageClass: "reference", editLink: false, outline: [2, 4], ...page.frontmatter }
  },
  themeConfig: {
    logo: { src: "/logo.svg", alt: "" },
    nav: [
      { text: "Tutorial", link: "/tutorial" },
      { text: "Guides", link: "/guides" },
      { text: "How it works", link: "/how-it-works" },
      { text: "Playground", link: "/playground" },
      { text: "API", link: "/reference/", activeMatch: "^/reference/" },
      ...linkToAddOns,
      { text: "GitHub", link: repository }
    ],
    sidebar: {
      "/reference/": reference,
      "/add-ons/": addOns.sections.map(sectionLinks),
      "/": [...librarySections.map(sectionLinks), ...linkToAddOns.map((link) => ({ ...link, items: [] }))]
    },
    outline: [2, 3],
    // the browser gets the text of this function, so it cannot use `repository`
    editLink: {
      pattern: ({ frontmatter }) =>
        `https://github.com/effect-gossip/effect-gossip/edit/main/${frontmatter["document"]}`
    },
    footer: { message: "MIT licensed" },
    search: { provider: "local", options: searchOptions }
  }
})
