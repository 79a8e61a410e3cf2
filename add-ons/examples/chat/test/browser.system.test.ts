import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Effect } from "effect"
import type { Page } from "playwright-core"
import { hasBrowser, launchBrowser } from "../../../../tests/support/browser.ts"
import { startChat } from "./dev.ts"

const send = async (page: Page, line: string) => {
  await page.getByLabel("Message").fill(line)
  await page.getByRole("button").click()
}

it.live.runIf(hasBrowser)("three users chat through the one port of `dev`", () =>
  Effect.gen(function*() {
    const { nodes, url } = yield* startChat
    const browser = yield* launchBrowser

    yield* Effect.promise(async () => {
      const [ada, bob, cleo] = await Promise.all([browser.newPage(), browser.newPage(), browser.newPage()])
      for (const [user, page] of Object.entries({ ada, bob, cleo })) await page.goto(`${url}/?user=${user}`)
      for (const page of [ada, bob, cleo]) await page.getByRole("listitem").nth(2).waitFor()
      await ada.getByText(/\d+ visits/).waitFor()
      for (const id of ["#host", "#server"]) {
        const name = await ada.locator(id, { hasText: /^node-\d$/ }).innerText()
        const { pid } = nodes.find((node) => node.name === name)!
        assert.strictEqual(await ada.locator(`${id} + dd`).innerText(), `kill -9 ${pid}`)
      }

      await bob.getByLabel("Message").fill("Is")
      await ada.getByText("bob is typing").waitFor()
      await send(bob, "Is <b> escaped?")
      await ada.getByText("Is <b> escaped?").waitFor()
      await send(cleo, "/subject Plans for Friday")
      await ada.getByText("Plans for Friday").waitFor()
      await send(cleo, "@ada I bring a cake")
      await ada.getByText("I bring a cake").waitFor()

      // the room has stored this message, but its answer is lost
      const isRepeated = cleo.waitForResponse("**/say")
      await cleo.route("**/say", (route) => route.fetch().then(() => route.abort()), { times: 1 })
      await send(cleo, "Only once")
      await isRepeated
      await send(cleo, "Bye")
      await ada.getByText("Bye").waitFor()

      await bob.reload()
      await bob.getByText("Bye").waitFor()
      assert.deepStrictEqual(await bob.locator("#log p").allInnerTexts(), ["Is <b> escaped?", "Only once", "Bye"])

      await cleo.close()
      await ada.getByRole("listitem").getByText("cleo").waitFor({ state: "detached" })
      await send(ada, "@cleo Thank you")
      await ada.getByText("cleo is not in this room").waitFor()
    })
  }).pipe(Effect.scoped, Effect.provide(NodeServices.layer)))
