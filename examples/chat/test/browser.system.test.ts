import * as NodeServices from "@effect/platform-node/NodeServices"
import { it, vi } from "@effect/vitest"
import { Effect } from "effect"
import * as Path from "node:path"
import type { Page } from "playwright-core"
import { hasBrowser, launchBrowser } from "../../browser.ts"
import { start } from "../../processes.ts"

const send = async (page: Page, line: string) => {
  await page.getByLabel("Message").fill(line)
  await page.getByRole("button").click()
}

it.live.runIf(hasBrowser)("three users chat through three processes", () =>
  Effect.gen(function*() {
    const example = yield* start(Path.join(import.meta.dirname, "../../../packages/cli/src/internal/main.ts"), [
      "dev",
      Path.join(import.meta.dirname, "../main.ts")
    ])
    yield* Effect.addFinalizer(() => Effect.andThen(example.signal("SIGINT"), example.ended))
    const [, ...urls] = yield* example.wrote(new RegExp("Listening on (http\\S+)\\n[^]*?".repeat(3)))
    const browser = yield* launchBrowser

    yield* Effect.promise(async () => {
      const [ada, bob, cleo] = await Promise.all([browser.newPage(), browser.newPage(), browser.newPage()])
      for (const [user, page] of Object.entries({ ada, bob, cleo })) await page.goto(`${urls.pop()}/?user=${user}`)
      for (const page of [ada, bob, cleo]) await page.getByRole("listitem").nth(2).waitFor()
      await ada.getByText("Visits: 3").waitFor()

      await send(bob, "Is <b> escaped?")
      await ada.getByText("Is <b> escaped?").waitFor()
      await send(cleo, "/subject Plans for Friday")
      await ada.getByText("Plans for Friday").waitFor()
      await send(cleo, "@ada I bring a cake")
      await ada.getByText("I bring a cake").waitFor()

      // the room remembers its last messages
      const reload = () => cleo.reload().then(() => cleo.getByText("Is <b> escaped?").waitFor({ timeout: 2000 }))
      await vi.waitFor(reload, { timeout: 30_000 })

      await cleo.close()
      await ada.getByRole("listitem").getByText("cleo").waitFor({ state: "detached" })
      await send(ada, "@cleo Thank you")
      await ada.getByText("cleo is not in this room").waitFor()
    })
  }).pipe(Effect.scoped, Effect.provide(NodeServices.layer)))
