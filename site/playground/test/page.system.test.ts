import { assert, describe, layer } from "@effect/vitest"
import { Context, Effect, Layer } from "effect"
import type { Locator, Page } from "playwright-core"
import { openTab, screens, violationsOf } from "../../../packages/dashboard/test/served.ts"
import { hasBrowser, launchBrowser } from "../../../tests/support/browser.ts"
import { build } from "../scripts/build.ts"
import { parse, ticksPerRound } from "../src/run/scenario.ts"
import * as Session from "../src/run/session.ts"

class Site extends Context.Service<Site>()("Site", {
  make: Effect.all({ browser: launchBrowser, html: Effect.promise(build) })
}) {}

const url = "http://localhost/any/folder/"

/** Opens the page. Fails if it throws, violates its policy, or requests anything but itself. */
const visit = Effect.fnUntraced(function*<A>(fragment: string, use: (page: Page) => Promise<A>, script = "") {
  const { browser, html } = yield* Site
  const { complaints, page } = yield* openTab(browser, { viewport: screens.desktop })
  const result = yield* Effect.promise(async () => {
    await page.route(/^http/, (route) => {
      if (route.request().url() !== url) complaints.push(route.request().url())
      return route.fulfill({ contentType: "text/html", body: html })
    })
    await page.addInitScript(script)
    await page.goto(`${url}#${fragment}`)
    await page.getByRole("toolbar").waitFor()
    return use(page)
  })
  assert.deepStrictEqual(complaints, [])
  return result
})

const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true })

const figure = async (page: Page, name: string) => page.locator(`dt:text-is("${name}") + dd`).innerText()

/** Returns the distance from the top of the page to the lowest edge of these elements. */
const bottomOf = async (elements: Locator) => {
  await elements.first().waitFor()
  return elements.evaluateAll((all) => scrollY + Math.max(...all.map((each) => each.getBoundingClientRect().bottom)))
}

describe.runIf(hasBrowser)("the playground", () => {
  layer(Layer.effect(Site, Site.make), { excludeTestServices: true, timeout: "2 minutes" })((it) => {
    it.effect("shows an epidemic as soon as its nodes run, without a click", () =>
      visit("", async (page) => {
        const informed = page.getByRole("button", { name: "has the message" })
        await informed.nth(3).waitFor()
        await page.evaluate("time = 250")
        await informed.nth(5).waitFor()
        assert.strictEqual(await figure(page, "Reached"), "6 of 14")
        // the test sets the time of the page, so the speed of the machine does not matter
      }, "time = 0; performance.now = () => time"))

    it.effect("spreads a rumor, and its URL gives the same run in Node", () =>
      Effect.gen(function*() {
        const shown = yield* visit("nodes=12&k=2&loss=10", async (page) => {
          await button(page, "4×").click()
          await button(page, "Kill node 7 (running)").click()
          await button(page, "Publish a message").click()
          await page.getByText(/All running nodes have the message|The message has stopped/).waitFor()
          const informed = await page.getByRole("button", { name: "has the message" }).allInnerTexts()
          return { informed: informed.map(Number), fragment: new URL(page.url()).hash }
        })
        const scenario = parse(shown.fragment)
        assert.deepStrictEqual(scenario.steps.map(({ kind }) => kind), ["kill", "publish"])
        const session = yield* Session.make(scenario)
        yield* session.advance(scenario.steps.at(-1)!.tick + 30 * ticksPerRound)
        const informed = session.frame().nodes.flatMap((state, node) => state === "Informed" ? [node] : [])
        assert.isAbove(informed.length, 1)
        assert.deepStrictEqual(shown.informed, informed)
      }))

    it.effect("replays the steps of a link with 100 nodes", () =>
      visit("nodes=100&method=mail&steps=10.cut.50_12.publish.0", async (page) => {
        await page.getByText("The message has stopped, and has missed 50 nodes.").waitFor()
        assert.deepStrictEqual([await figure(page, "Reached"), await figure(page, "Copies")], ["50 of 100", "99"])
      }))

    it.effect("explains the residue of a rumor, and repairs it", () =>
      visit("nodes=20&k=1&steps=0.publish.0", async (page) => {
        await button(page, "4×").click()
        await page.getByText("The missed nodes are the residue.").waitFor()
        assert.match(await page.locator(".residue").innerText(), /theory expects \d\.\d missed nodes on average/)
        const missed = await page.getByRole("button", { name: "(missed)" }).count()
        assert.strictEqual(await figure(page, "Reached"), `${20 - missed} of 20`)
        await button(page, "Repair with anti-entropy").click()
        await page.getByText("Anti-entropy has repaired the residue").waitFor()
        assert.strictEqual(await figure(page, "Reached"), "20 of 20")
      }))

    it.effect("ends a repair after a restart, and says that the restarted node does not count", () =>
      visit("nodes=8&method=mail&steps=0.kill.1_0.cut.6_0.publish.0_40.heal.0_41.start.1", async (page) => {
        await button(page, "4×").click()
        await page.getByText("has missed 2 nodes. A restarted node does not count for an earlier message.").waitFor()
        await button(page, "Repair with anti-entropy").click()
        await page.getByText(/has repaired the residue.*A restarted node does not count/).waitFor()
        assert.strictEqual(await figure(page, "Reached"), "7 of 7")
        assert.notInclude(await page.locator(".outcome").innerText(), "no residue")
      }))

    it.effect("shows one count in the marks, the figure and the chart after two kills", () =>
      visit("nodes=8&method=mail&steps=0.publish.0", async (page) => {
        await page.getByText("All running nodes have the message").waitFor()
        for (const node of [1, 2]) await button(page, `Kill node ${node} (has the message)`).click()
        await button(page, "Restart node 2 (killed)").waitFor()
        assert.strictEqual(await page.getByRole("button", { name: "has the message" }).count(), 6)
        assert.strictEqual(await figure(page, "Reached"), "6 of 6")
        await page.locator(".u-series", { hasText: "this run" }).getByText("6", { exact: true }).waitFor()
      }))

    it.effect("says how to get a residue if a run has none, and that advice works", () =>
      visit("nodes=5&method=anti-entropy&mode=pushPull&steps=0.publish.0", async (page) => {
        await button(page, "4×").click()
        await page.getByText("All running nodes have the message").waitFor()
        assert.include(await page.locator(".outcome").innerText(), "Rumor mongering with Push, k = 1 and 50 nodes")
        for (const name of ["Rumor mongering", "Push"]) await button(page, name).click()
        await page.getByLabel("Counter k").selectOption("1")
        await page.getByLabel("Nodes", { exact: true }).selectOption("50")
        await page.getByText("The missed nodes are the residue.").waitFor()
      }))

    it.effect("does not blame a cut that the rumor has crossed", () =>
      visit("nodes=20&k=1&steps=0.cut.10_0.publish.0_30.heal.0", async (page) => {
        await button(page, "4×").click()
        await page.getByText("The message has stopped").waitFor()
        const informed = await page.getByRole("button", { name: "has the message" }).allInnerTexts()
        const behindCut = informed.filter((node) => Number(node) >= 10).length
        assert.isAbove(behindCut, 0)
        assert.isBelow(behindCut, 10)
        assert.include(await page.locator(".residue").innerText(), "its peers already had the rumor")
      }))

    it.effect("gives restarted nodes a look of their own", () =>
      visit("nodes=8&method=mail&steps=0.publish.0_10.kill.3_11.start.3", async (page) => {
        await button(page, "Kill node 3 (restarted)").waitFor()
        await page.getByText("All nodes that kept running have the message after 1 round.").waitFor()
      }))

    it.effect("shows one sentence in a browser that cannot run it", () =>
      Effect.gen(function*() {
        const { browser, html } = yield* Site
        const { page } = yield* openTab(browser)
        yield* Effect.promise(async () => {
          await page.route(/^http/, (route) => route.fulfill({ contentType: "text/html", body: html }))
          await page.addInitScript("delete Map.prototype.getOrInsert")
          await page.goto(url)
          await page.getByText("This page needs a current browser").waitFor()
        })
      }))

    it.effect("fits the nodes, the result and the repair into the window of a laptop", () =>
      visit("nodes=20&k=1&steps=0.publish.0", async (page) => {
        await page.setViewportSize(screens.laptop)
        await button(page, "4×").click()
        const chart = page.getByRole("img", { name: "nodes with the message" })
        for (const part of [button(page, "Repair with anti-entropy"), page.getByRole("toolbar"), chart]) {
          assert.isAtMost(await bottomOf(part), screens.laptop.height)
        }
      }))

    it.effect("shows all nodes in the first screen of a phone", () =>
      visit("", async (page) => {
        await page.setViewportSize(screens.phone)
        assert.isAtMost(await bottomOf(page.getByRole("toolbar").getByRole("button")), screens.phone.height)
      }))

    it.effect("names a cut as the cause of the residue, also after it has healed", () =>
      visit("nodes=6&method=mail&steps=0.cut.3_0.publish.0", async (page) => {
        assert.match(await page.locator(".residue").innerText(), /could not cross the cut.*Heal the network/s)
        await button(page, "Heal the network").click()
        await button(page, "Cut the network").waitFor()
        assert.match(await page.locator(".residue").innerText(), /could not cross the cut.*With anti-entropy/s)
      }))

    it.effect("does not blame a cut that began after the rumor had stopped", () =>
      visit("nodes=20&k=1&steps=0.publish.0", async (page) => {
        await button(page, "4×").click()
        await page.getByText("The message has stopped").waitFor()
        await button(page, "Cut the network").click()
        await button(page, "Heal the network").waitFor()
        assert.include(await page.locator(".residue").innerText(), "its peers already had the rumor")
      }))

    it.effect("crashes a node for another protocol, if the visitor has crashed none", () =>
      visit("view=crash&nodes=5", async (page) => {
        await button(page, "Redis Cluster").click()
        await button(page, "Restart node 2 (killed)").waitFor()
      }))

    it.effect("shows the detection of a crash, and gives the same crash to another protocol", () =>
      visit("nodes=5", async (page) => {
        await button(page, "4×").click()
        await button(page, "Detect a crash").click()
        await button(page, "Crash a node").click()
        await page.getByText("The cluster has detected the crash of n2").waitFor()
        assert.strictEqual(await figure(page, "Say dead"), "4")
        await button(page, "Redis Cluster").click()
        await page.getByRole("button", { name: "(says FAIL)" }).nth(3).waitFor()
        await page.getByText(/^n\d marks n2 as PFAIL/).waitFor()
        await button(page, "Pause").click()
        await page.emulateMedia({ reducedMotion: "reduce" })
        await page.setViewportSize(screens.phone)
        assert.deepStrictEqual(await violationsOf(page), [])
        assert.strictEqual(await page.evaluate(() => document.documentElement.scrollWidth), screens.phone.width)
      }))

    it.effect("shows another method at work in a new run, also after a pause", () =>
      visit("nodes=5&steps=0.kill.1", async (page) => {
        await button(page, "Restart node 1 (killed)").waitFor()
        await button(page, "Pause").click()
        await button(page, "Anti-entropy").click()
        await button(page, "Kill node 1 (has the message)").waitFor()
        assert.strictEqual(
          new URL(page.url()).hash,
          "#view=spread&seed=1&nodes=5&method=anti-entropy&mode=push&k=2&loss=0&detector=swim&steps=0.publish.0"
        )
      }))

    it.effect("kills and restarts a node by keyboard, and shows what the other nodes report", () =>
      visit("nodes=5", async (page) => {
        await button(page, "4×").press("Enter")
        await button(page, "Restart killed").focus()
        for (const key of ["Tab", "ArrowRight", "ArrowRight", "Enter"]) await page.keyboard.press(key)
        await page.getByRole("row", { name: /^n2.*Dead/ }).first().waitFor()
        await page.keyboard.press("Space")
        await page.getByRole("row", { name: /^n2.*Alive Ready/ }).waitFor()
      }))

    for (const nodes of [5, 50]) {
      it.effect(`with ${nodes} nodes passes axe in light and dark, and fits a phone`, () =>
        visit(`nodes=${nodes}&method=mail&steps=0.kill.1_0.cut.3_0.publish.0`, async (page) => {
          await page.getByText("The message has stopped").waitFor()
          await button(page, "Pause").click()
          await page.emulateMedia({ reducedMotion: "reduce" })
          assert.deepStrictEqual(await violationsOf(page), [])
          await page.emulateMedia({ colorScheme: "dark" })
          await page.setViewportSize(screens.phone)
          assert.deepStrictEqual(await violationsOf(page), [])
          assert.strictEqual(await page.evaluate(() => document.documentElement.scrollWidth), screens.phone.width)
        }))
    }
  })
})
