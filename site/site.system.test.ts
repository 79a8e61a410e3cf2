/** Checks the site in `build/site`. `pnpm test:site` builds it first. */
import axe from "axe-core"
import { Effect, Exit, Scope } from "effect"
import { once } from "node:events"
import * as fs from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import * as path from "node:path"
import { afterAll, assert, beforeAll, describe, it } from "vitest"
import { hasBrowser, launchBrowser } from "../tests/support/browser.ts"
import { hasAddOns } from "./addOns.ts"
import { addressOf, base, repository } from "./navigation.ts"
import { checkNavigation, root } from "./pages.ts"
import { modules } from "./reference/modules.ts"
import { keywords } from "./search.ts"

const folder = path.join(root, "build/site")

/** Returns the file that GitHub Pages serves for a path. */
const fileOf = (pathname: string): string | undefined => {
  if (!pathname.startsWith(base)) return undefined
  const file = path.join(folder, decodeURIComponent(pathname.slice(base.length)))
  return [file, `${file}.html`, path.join(file, "index.html")]
    .find((file) => fs.statSync(file, { throwIfNoEntry: false })?.isFile())
}

const read = (page: string): string => fs.readFileSync(path.join(folder, page), "utf8")

describe("the files of the site", () => {
  const pages = fs.globSync("**/*.html", { cwd: folder }).filter((page) => !page.startsWith("play/"))
  const links = pages.flatMap((page) =>
    [...read(page).matchAll(/<(?:a|img|source|iframe|link|script)\b[^>]*? (?:href|src|srcset)="([^"]+)"/g)]
      .map(([, link = ""]) => ({ page, url: new URL(link, `http://site${base}${page}`) }))
  )
  const print = ({ page, url }: typeof links[number]) => `${page}: ${url}`

  it("link only to existing pages, pictures and anchors", () => {
    const ids = new Map(pages.map((page) => [path.join(folder, page), read(page).match(/(?<= id=")[^"]+/g)]))
    const internal = links.filter(({ url }) => url.host === "site")
    const dead = internal.filter(({ url }) => {
      const file = fileOf(url.pathname)
      return file === undefined || url.hash !== "" && !ids.get(file)?.includes(decodeURIComponent(url.hash.slice(1)))
    })
    assert.isAbove(internal.length, 1000)
    assert.deepStrictEqual(dead.map(print), [])
  })

  it("link to the repository for files outside of the site", () => {
    const prefix = `${repository}/blob/main/`
    const sources = links.filter(({ url }) => url.href.startsWith(prefix))
    const dead = sources.filter(({ url }) => {
      const file = url.href.slice(prefix.length).split("#")[0]!
      const isRemoved = !hasAddOns && file.startsWith("add-ons")
      return !isRemoved && !fs.existsSync(path.join(root, file))
    })
    assert.include(sources.map(print), `architecture.html: ${prefix}packages/core/src/node/README.md`)
    assert.deepStrictEqual(dead.map(print), [])
  })

  it("link to the reference instead of the source of a public module", () => {
    assert.include(links.map(print), `concepts.html: http://site${base}reference/DirectMail`)
  })

  it("link to the place of an export within the reference", () => {
    assert.include(links.map(print), `details/topics.html: http://site${base}reference/Topic#api-options`)
  })

  it("link from the reference of each module to its guide", () => {
    const guidesOf = (name: string) => {
      const line = /<p>Guides?: .*?<\/p>/.exec(read(`reference/${name}.html`))?.[0] ?? ""
      return Array.from(line.matchAll(/href="\.\/\.\.\/([^"]+)"/g), ([, address]) => address)
    }
    assert.deepStrictEqual(modules.filter(({ name }) => guidesOf(name).length === 0), [])
    assert.deepStrictEqual(guidesOf("Presence"), ["presence"])
    assert.deepStrictEqual(guidesOf("Readiness"), ["starts-and-deploys#readiness"])
    if (hasAddOns) assert.include(guidesOf("Lease"), "add-ons/lease/leases")
  })

  it("embed the playground in the explanation of epidemics", () => {
    assert.include(read("concepts.html"), `<iframe src="${base}play/index.html"`)
  })

  it("list each module in exactly one part of the reference", () => {
    const listedIn = (part: string) => [...read(`reference/${part}.html`).match(/(?<=<td><a href="[^"]+">)\w+/g) ?? []]
    const namesIn = (folder: string) => modules.filter(({ file }) => file.startsWith(folder)).map(({ name }) => name)
    assert.includeMembers(listedIn("index"), ["NodeGossip", "Gossip", "Topic"])
    assert.sameMembers([...listedIn("index"), ...listedIn("extensions")], namesIn("packages/"))
    if (hasAddOns) assert.sameMembers(listedIn("add-ons"), namesIn("add-ons/"))
  })

  it("have a reference for each add-on", () => {
    const sources = fs.globSync("add-ons/*/src", { cwd: root })
    assert.deepStrictEqual(sources.filter((source) => !modules.some(({ file }) => file.startsWith(source))), [])
  })

  it("are not built if the navigation lacks a document", () => {
    assert.throws(() => checkNavigation(["docs/topics.md", "docs/new.md"]), "The navigation lacks docs/new.md.")
  })
})

describe.runIf(hasBrowser)("the site in a browser", () => {
  const types: Record<string, string> = {
    ".html": "text/html",
    ".js": "text/javascript",
    ".css": "text/css",
    ".svg": "image/svg+xml"
  }
  const server = createServer((request, response) => {
    const file = fileOf(new URL(request.url!, "http://site").pathname)
    if (file === undefined) response.writeHead(404).end()
    else response.setHeader("content-type", types[path.extname(file)] ?? "").end(fs.readFileSync(file))
  })
  const scope = Scope.makeUnsafe()
  let browser: Effect.Success<typeof launchBrowser>
  type Page = Awaited<ReturnType<typeof browser.newPage>>

  beforeAll(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening")
    browser = await Effect.runPromise(Scope.provide(launchBrowser, scope))
  })
  afterAll(async () => {
    await Effect.runPromise(Scope.close(scope, Exit.void))
    server.close()
  })

  /** Opens a page. Fails if it logs an error, which includes a failed request and each request to another host. */
  const visit = async (address: string, use: (page: Page) => Promise<void>) => {
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" })
    page.setDefaultTimeout(90_000)
    const errors: Array<string> = []
    page.on("pageerror", (error) => errors.push(String(error)))
    page.on("console", (line) => line.type() === "error" && errors.push(`${line.text()} ${line.location().url}`))
    try {
      await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}${base}${address}`)
      await page.waitForFunction(() => "__vue_app__" in document.querySelector("#app")!)
      await use(page)
      assert.deepStrictEqual(errors, [])
    } finally {
      await page.close()
    }
  }

  const violationsOf = (page: Page, options: axe.RunOptions = {}) =>
    page.evaluate(async (options) => {
      // the playground has its own test
      const all: axe.RunOptions = { ...options, iframes: false, resultTypes: ["violations"] }
      const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run(all)
      return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`))
    }, options)

  it("finds a guide and a module, and opens a result", () =>
    visit("", async (page) => {
      await page.getByRole("button", { name: "Search" }).click()
      await page.getByRole("searchbox").fill("tombstone")
      await page.locator(`a.result[href^="${base}details/replication#"]`).first().waitFor()
      await page.getByRole("searchbox").fill("NodeGossip layer")
      await page.locator(`a.result[href="${base}reference/NodeGossip#layer"]`).click()
      await page.getByRole("heading", { level: 1, name: "NodeGossip" }).waitFor()
    }))

  /** Returns the addresses of the first three results. The search must be open. */
  const search = async (page: Page, query: string) => {
    const results = page.locator("a.result")
    await page.getByRole("searchbox").fill("")
    await results.first().waitFor({ state: "detached" })
    await page.getByRole("searchbox").fill(query)
    await results.first().waitFor({ timeout: 20_000 }).catch(() => assert.fail(`"${query}" has no result`))
    return results.evaluateAll((links) => links.slice(0, 3).map((link) => link.getAttribute("href")))
  }

  it("finds the words of a newcomer", () =>
    visit("", async (page) => {
      await page.getByRole("button", { name: "Search" }).click()
      const firstResults = {
        "custom transport": "write-a-protocol#write-a-transport",
        "split brain": "replication#know-what-happens-in-a-partition",
        "readiness probe": "operations#add-health-checks",
        "log level": "operations#set-the-log-level",
        GOSSIP_SEEDS: "details/configuration#discovery-and-membership",
        // the add-ons also have sections with the next four titles
        kubernetes: "deploying#kubernetes",
        "docker compose": "deploying#docker-compose",
        deploy: "deploying#deploying",
        troubleshooting: "troubleshooting#troubleshooting",
        "save map to disk": "replication#keep-the-data-on-disk",
        "ReplicatedMap API": "reference/ReplicatedMap#replicatedmap",
        "back up": "operations#backup-and-restore",
        backups: "operations#backup-and-restore",
        ttl: "replication#let-entries-expire",
        "how do I rotate my key": "security#rotate-the-key",
        ...(hasAddOns && {
          tasks: "add-ons/cluster/actors#send-the-mail-from-a-task",
          timer: "add-ons/cluster/actors#accept-a-bid-and-set-a-deadline",
          timers: "add-ons/cluster/actors#accept-a-bid-and-set-a-deadline"
        })
      }
      for (const [query, section] of Object.entries(firstResults)) {
        const [first] = await search(page, query)
        assert.strictEqual(first, base + section, query)
      }
      assert.include(await search(page, "GOSSIP_HTTP_PORT"), `${base}details/configuration#health-checks-and-status`)
    }))

  const featuresByGuide: Record<string, ReadonlyArray<string>> = {
    membership: ["membership", "members", "metadata"],
    topics: ["topic", "topics", "publish", "subscribe", "broadcast"],
    replication: ["replication", "map", "maps", "replicated map", "crdt", "crdts", "counter", "counters", "flags"],
    presence: ["presence", "update presence", "online"],
    rpc: ["rpc", "call", "calls", "pool", "pools"],
    testing: ["test", "testing", "simulation", "simulator", "testkit"],
    "fault-search": ["fault search", "invariant"],
    deploying: ["discovery"],
    "starts-and-deploys": ["readiness", "graceful shutdown"],
    security: ["security", "cluster key", "tls"],
    operations: ["health checks", "backup"],
    status: ["status", "dashboard", "cli", "doctor"],
    "changing-schemas": ["schema"],
    "write-a-protocol": ["protocol", "transport"],
    ...(hasAddOns && {
      "add-ons/lease/leases": ["lease", "leases", "lock", "locks", "cron", "cron job"],
      "add-ons/cluster/actors": ["actor", "actors", "durable entity"],
      "add-ons/cluster/cluster": ["effect cluster", "sharding", "workflow", "workflows"],
      "add-ons/services/rate-limits": ["rate limit", "rate limits", "rate limiter"],
      "add-ons/services/caches": ["caches", "live queries"],
      "add-ons/promises/existing-applications": ["promises", "socket.io"]
    })
  }

  it("finds the guide first for the plain name of each feature", () =>
    visit("", async (page) => {
      await page.getByRole("button", { name: "Search" }).click()
      const missed: Array<string> = []
      for (const [guide, names] of Object.entries(featuresByGuide)) {
        for (const name of names) {
          const [first] = await search(page, name)
          if (!first?.startsWith(`${base}${guide}#`)) missed.push(`"${name}" finds ${first}`)
        }
      }
      assert.deepStrictEqual(missed, [])
    }), 180_000)

  // this test also notices if the heading of such a section changes
  it("finds each section that has keywords", () =>
    visit("", async (page) => {
      await page.getByRole("button", { name: "Search" }).click()
      const missed: Array<string> = []
      for (const [section, [keyword = ""]] of Object.entries(keywords)) {
        const results = await search(page, keyword)
        if (!results.includes(addressOf(section))) missed.push(`"${keyword}" does not find ${section}`)
      }
      assert.deepStrictEqual(missed, [])
    }), 180_000)

  for (const [module, methods] of Object.entries({ ReplicatedMap: ["get", "set"], Membership: ["members", "join"] })) {
    it(`lists the methods of ${module} in the outline`, () =>
      visit(`reference/${module}`, async (page) => {
        const outline = page.getByRole("navigation", { name: "On this page" }).getByRole("link")
        await outline.first().waitFor()
        const titles = await outline.allInnerTexts()
        assert.includeMembers(titles, methods)
        for (const title of ["Properties", "Type Parameters", "_tag"]) assert.notInclude(titles, title)
      }))
  }

  it("shows the playground below one header, with all its buttons", () =>
    visit("playground", async (page) => {
      const playground = page.frameLocator("iframe")
      for (const name of ["Publish a message", "Replay", "Reset", "Copy link"]) {
        await playground.getByRole("button", { name }).waitFor()
      }
      assert.strictEqual(await page.getByRole("banner").count(), 1)
      assert.strictEqual(await playground.getByRole("banner").count(), 0)
    }))

  const pagesWithPictures = [
    { address: "", pictures: ["The playground", "The dashboard"] },
    { address: "introduction", pictures: ["The dashboard"] }
  ]
  for (const { address, pictures } of pagesWithPictures) {
    it(`/${address} shows its pictures`, () =>
      visit(address, async (page) => {
        for (const name of pictures) {
          await page.getByRole("img", { name }).evaluate((picture: HTMLImageElement) => picture.decode())
        }
      }))
  }

  it("draws the diagrams", () =>
    visit("concepts", (page) => page.locator(".diagram svg text", { hasText: "MEET" }).first().waitFor()))

  it("darkens a plot when the system turns dark", () =>
    visit("performance", async (page) => {
      const filter = () => page.locator("main img[src$='.svg']").first().evaluate((img) => getComputedStyle(img).filter)
      assert.strictEqual(await filter(), "none")
      await page.emulateMedia({ colorScheme: "dark" })
      await page.locator("html.dark").waitFor()
      assert.include(await filter(), "invert")
    }))

  // one page of each kind
  for (const address of ["", "concepts", "details/topics", "reference/", "reference/Topic"]) {
    it(`/${address} passes axe in light and dark, and fits a phone`, () =>
      visit(address, async (page) => {
        await page.evaluate(axe.source)
        assert.deepStrictEqual(await violationsOf(page), [])
        await page.emulateMedia({ colorScheme: "dark" })
        await page.locator("html.dark").waitFor()
        assert.deepStrictEqual(await violationsOf(page, { runOnly: ["color-contrast", "link-in-text-block"] }), [])
        await page.setViewportSize({ width: 390, height: 800 })
        assert.strictEqual(await page.evaluate(() => document.documentElement.scrollWidth), 390)
      }))
  }
})
