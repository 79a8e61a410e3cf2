/**
 * `pnpm pictures` takes the pictures of the playground and the dashboard, which the documents and the home page show. It
 * needs Chromium, and writes to `docs/images`.
 */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect } from "effect"
import * as fs from "node:fs"
import * as path from "node:path"
import { pathToFileURL } from "node:url"
import type { Locator, Page } from "playwright-core"
import { launchBrowser } from "../tests/support/browser.ts"
import { startDevCluster } from "../tests/support/devCluster.ts"
import { root, run } from "../tests/support/processes.ts"

const desktop = { width: 1220, height: 1400 }
/** The playground fills the height of its window. */
const laptop = { width: 1340, height: 680 }
const phone = { width: 390, height: 1400 }

/** The font of the site. With it, the pictures do not depend on the fonts of the machine. */
const font = path.join(root, "site/node_modules/vitepress/dist/client/theme-default/fonts/inter-roman-latin.woff2")

const openPage = Effect.gen(function*() {
  const browser = yield* launchBrowser
  const page = yield* Effect.promise(() =>
    browser.newPage({ viewport: desktop, deviceScaleFactor: 2, reducedMotion: "reduce", locale: "en-GB" })
  )
  yield* Effect.promise(() =>
    page.addInitScript((base64) => {
      const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0))
      document.fonts.add(new FontFace("Inter", bytes, { weight: "100 900" }))
    }, fs.readFileSync(font, "base64"))
  )
  page.setDefaultTimeout(90_000)
  return page
})

const region = (page: Page, name: string) => page.getByRole("region", { name, exact: true })

/** Clicks without the mouse, so that the pictures show no highlighted button. */
const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).dispatchEvent("click")

/** Saves the part of the page from the element `first` to the element `last`, in light and in dark colours. */
const save = async (page: Page, name: string, screen: typeof desktop, first: Locator, last: Locator) => {
  const margin = 12
  await page.setViewportSize(screen)
  for (const [colorScheme, suffix] of [["light", ""], ["dark", "-dark"]] as const) {
    await page.emulateMedia({ colorScheme })
    // the charts draw themselves again after a change of the size or the colours
    await page.waitForTimeout(500)
    const firstBox = (await first.boundingBox())!
    const lastBox = (await last.boundingBox())!
    const top = Math.max(0, firstBox.y - margin)
    const clip = { x: 0, y: top, width: screen.width, height: lastBox.y + lastBox.height + margin - top }
    await page.screenshot({ path: path.join(root, `docs/images/${name}${suffix}.png`), fullPage: true, clip })
  }
}

/** Shows a rumor among 50 nodes, in its sixth round. */
const playground = Effect.gen(function*() {
  const file = path.join(root, "build/playground/index.html")
  yield* run(process.execPath, ["site/playground/scripts/main.ts", "--no-open", "--out", file])
  const page = yield* openPage
  yield* Effect.promise(async () => {
    // with a stopped clock, only the button advances the run, so the picture is the same each time
    await page.addInitScript("performance.now = () => 0")
    await page.goto(`${pathToFileURL(file)}#nodes=50&seed=2&steps=0.publish.0`)
    await page.getByRole("toolbar").waitFor()
    const cluster = region(page, "Cluster")
    const clock = cluster.locator("time")
    for (let round = 0; round <= 6; round++) {
      const before = await clock.innerText()
      await press(page, "Next round")
      await clock.filter({ hasNotText: before }).waitFor()
    }
    await save(page, "playground", laptop, page.getByRole("banner"), cluster)
    await save(page, "playground-phone", phone, cluster, cluster)
  })
})

/** Shows the program of the README in five real processes, after one of them was killed. */
const dashboard = Effect.gen(function*() {
  const cluster = yield* startDevCluster(path.join(root, "examples/quickstart/main.ts"), 5)
  const page = yield* openPage
  yield* Effect.promise(async () => {
    await page.goto(cluster.dashboard)
    for (let measurement = 0; measurement < 8; measurement++) {
      await page.waitForTimeout(3000)
      await press(page, "Measure")
    }
    await page.getByText("No problems").waitFor()
    await page.waitForTimeout(2000)

    process.kill(cluster.nodes[3]!.pid, "SIGKILL")
    await page.getByText("has died without leaving").first().waitFor()
    // wait until the other nodes have reported the death too
    await page.waitForTimeout(5000)
    await save(page, "dashboard", desktop, page.getByRole("banner"), region(page, "Events"))
    await save(page, "dashboard-phone", phone, page.getByRole("banner"), region(page, "Members"))
  })
})

Effect.gen(function*() {
  yield* Console.log("Writing docs/images/playground*.png")
  yield* Effect.scoped(playground)
  yield* Console.log("Writing docs/images/dashboard*.png. This takes about a minute")
  yield* Effect.scoped(dashboard)
}).pipe(Effect.provide(NodeServices.layer), NodeRuntime.runMain)
