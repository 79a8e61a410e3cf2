import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, describe, it } from "@effect/vitest"
import { Effect } from "effect"
import * as Path from "node:path"
import type { Page } from "playwright-core"
import { hasBrowser, launchBrowser } from "../browser.ts"
import { start } from "../processes.ts"

/** Starts the example, and opens the page of each process. */
const open = Effect.fnUntraced(function*(processes: 1 | 3) {
  const example = yield* start(Path.join(import.meta.dirname, "main.ts"), processes === 3 ? ["--cluster"] : [])
  yield* Effect.addFinalizer(() => Effect.andThen(example.signal("SIGINT"), example.ended))
  const [, ...urls] = yield* example.wrote(new RegExp("open (http\\S+)\\n[^]*".repeat(processes)))
  const browser = yield* launchBrowser
  return yield* Effect.forEach(urls, (url) =>
    Effect.promise(async () => {
      const page = await browser.newPage()
      await page.goto(url)
      await page.getByText(/^process \w$/).waitFor()
      return page
    }))
})

/** Sends a note, and returns the status of the response. */
const send = (page: Page, text: string) =>
  Effect.promise(async () => {
    await page.getByLabel("Note").fill(text)
    const [response] = await Promise.all([page.waitForResponse("**/notes"), page.getByRole("button").click()])
    // the page clears the form before it shows the answer
    await page.getByText(await response.text()).waitFor()
    return response.status()
  })

// `pnpm test` needs only Node, so this test is optional there. CI installs the browser.
describe.runIf(hasBrowser)("the guestbook in Chromium", () => {
  it.live.each([1, 3] as const)(
    "shows each note on all pages, and has one limit (processes: %d)",
    (processes) =>
      Effect.gen(function*() {
        const pages = yield* open(processes)
        for (let count = 0; count < 5; count++) {
          const note = `<b>note ${count}</b>`
          assert.strictEqual(yield* send(pages[count % processes]!, note), 200)
          for (const page of pages) yield* Effect.promise(() => page.getByText(note).waitFor())
        }
        assert.strictEqual(yield* send(pages.at(-1)!, "one too many"), 429)
      }).pipe(Effect.scoped, Effect.provide(NodeServices.layer))
  )
})
