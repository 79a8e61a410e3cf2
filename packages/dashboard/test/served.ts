/** Serves the dashboard on loopback, and brings its page into each of its states. */
import type * as Overview from "@effect-gossip/core/Overview"
import { Dashboard } from "@effect-gossip/dashboard"
import * as NodeHttpServer from "@effect/platform-node/NodeHttpServer"
import axe from "axe-core"
import { Context, Effect, Layer } from "effect"
import { HttpRouter, HttpServer } from "effect/http"
import { createServer } from "node:http"
import type { Browser, BrowserContextOptions, Page } from "playwright-core"
import { overviews } from "./overviews.ts"

export const token = "a-token-for-the-tests"

/** Returns the URL of the page. */
export const serve = Effect.fnUntraced(function*(source: Dashboard.Source, options: Dashboard.Options = {}) {
  const context = yield* HttpRouter.serve(Dashboard.layerFrom(source, options), {
    disableLogger: true,
    disableListenLog: true
  }).pipe(
    Layer.provideMerge(NodeHttpServer.layer(createServer, { host: "127.0.0.1", port: 0, gracefulShutdownTimeout: 0 })),
    Layer.build
  )
  return HttpServer.formatAddress(Context.get(context, HttpServer.HttpServer).address) +
    (options.prefix ?? "/dashboard")
})

/** Returns the next overview for each request. After `limit` overviews, it fails. */
export const ticking = (overviewAt: (tick: number) => Overview.Document, limit = Infinity): Dashboard.Source => {
  let tick = 0
  return {
    overview: Effect.suspend(() =>
      tick < limit ? Effect.succeed(overviewAt(tick++)) : Effect.fail({ message: "No node is running." })
    ),
    measure: Effect.void
  }
}

/** A source that repeats its answer until the test sets another one. */
export class Scripted implements Dashboard.Source {
  #answer: Dashboard.Source["overview"]
  readonly overview: Dashboard.Source["overview"] = Effect.suspend(() => this.#answer)
  readonly measure: Dashboard.Source["measure"] = Effect.suspend(() => this.#answer)

  constructor(first: Overview.Document) {
    this.#answer = Effect.succeed(first)
  }

  /** Answers with this overview, and waits until the page shows its time. */
  async show(page: Page, overview: Overview.Document): Promise<void> {
    this.#answer = Effect.succeed(overview)
    const time = new Date(overview.reports[0]!.receivedAt).toISOString().slice(11, 19)
    await page.locator(".bar time", { hasText: time }).waitFor({ state: "attached" })
  }

  /** Answers with this overview, and waits until the former one has left the cache of the server. */
  async prepare(page: Page, overview: Overview.Document): Promise<void> {
    this.#answer = Effect.succeed(overview)
    const time = `"receivedAt":${overview.reports[0]!.receivedAt}`
    const served = () => fetch(`${page.url()}/api/overview`).then((response) => response.text())
    while (!(await served()).includes(time)) await page.waitForTimeout(100)
  }

  /** Fails each request, and waits until the page says so. */
  async stop(page: Page): Promise<void> {
    this.#answer = Effect.fail({ message: "No node is running." })
    await page.getByRole("banner").getByText("No node is running.").waitFor()
  }
}

/** Opens a tab until the scope closes. `complaints` collects its exceptions, dialogs and violations of the policy. */
export const openTab = Effect.fnUntraced(function*(browser: Browser, options: BrowserContextOptions = {}) {
  const page = yield* Effect.acquireRelease(
    Effect.promise(() => browser.newPage({ timezoneId: "UTC", ...options })),
    (page) => Effect.promise(() => page.close())
  )
  page.setDefaultTimeout(90_000)
  const complaints: Array<string> = []
  page.on("pageerror", (error) => complaints.push(String(error)))
  page.on("dialog", (dialog) => complaints.push(`a dialog: ${dialog.message()}`))
  page.on("console", (line) => /Security Policy|Trusted/.test(line.text()) && complaints.push(line.text()))
  return { page, complaints }
})

/** Returns the violations of the rules for accessibility. */
export const violationsOf = async (page: Page) => {
  await page.evaluate(axe.source)
  return page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run({
      resultTypes: ["violations"],
      rules: { "target-size": { enabled: true } }
    })
    return violations.flatMap(({ id, nodes }) => nodes.map(({ failureSummary, html }) => [id, html, failureSummary]))
  })
}

interface State {
  readonly source: () => Dashboard.Source
  readonly options?: Dashboard.Options
  /** Waits until the page is in this state. */
  readonly reach: (page: Page) => Promise<unknown>
}

const text = (text: string) => (page: Page) => page.getByText(text).first().waitFor()

const charts = (page: Page) => page.getByRole("img", { name: "Messages per second" }).waitFor()

export const states: Record<string, State> = {
  loading: { source: () => ({ overview: Effect.never }), reach: text("Asking the nodes") },
  failed: { source: () => ticking(overviews.healthy, 0), reach: text("No data yet") },
  token: {
    source: () => ticking(overviews.healthy),
    options: { token },
    reach: async (page) => {
      await page.getByLabel("Token").fill("wrong")
      await page.keyboard.press("Enter")
      await page.getByRole("alert").waitFor()
    }
  },
  healthy: { source: () => ticking(overviews.healthy), reach: charts },
  problems: { source: () => ticking(overviews.problems), reach: charts },
  pools: { source: () => ticking(overviews.pools), reach: charts },
  details: {
    source: () => ticking(overviews.problems),
    reach: (page) => page.getByRole("button", { name: "shop-3" }).first().click()
  },
  metadata: {
    source: () => ticking(overviews.manyPools),
    reach: (page) => page.getByRole("button", { name: "shop-2" }).first().click()
  },
  split: { source: () => ticking(overviews.split), reach: charts },
  stale: { source: () => ticking(overviews.healthy, 3), reach: text("This data is") },
  staleDetails: {
    source: () => ticking(overviews.healthy, 3),
    reach: async (page) => {
      await text("This data is")(page)
      await page.getByRole("button", { name: "shop-2" }).click()
    }
  },
  empty: { source: () => ticking(overviews.empty), reach: text("No problems") },
  unresponsive: { source: () => ticking(overviews.unresponsive), reach: text("No node answers") },
  large: { source: () => ticking(overviews.large), reach: text("Unresponsive for") },
  hostile: { source: () => ticking(overviews.hostile), reach: charts }
}

export const screens = {
  desktop: { width: 1360, height: 800 },
  laptop: { width: 1366, height: 680 },
  phone: { width: 375, height: 700 }
}
