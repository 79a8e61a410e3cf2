/** Takes the pictures of the chat's README. It runs the chat with some users. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import * as NodeServices from "@effect/platform-node/NodeServices"
import { Console, Effect, Random } from "effect"
import * as Path from "node:path"
import type { Page } from "playwright-core"
import { launchBrowser } from "../../../../tests/support/browser.ts"
import { startChat } from "./dev.ts"

const users = ["ada", "bob", "cleo", "dan", "eve", "finn", "gus", "hana", "ivo", "jo", "kim", "lea"]

/** Enters a room, writes a few messages, leaves, and starts again. */
const chatAs = (user: string, url: string) =>
  Effect.gen(function*() {
    const room = `room${yield* Random.nextIntBetween(1, 9)}`
    const signal = yield* Effect.abortSignal
    yield* Effect.tryPromise(() => fetch(`${url}/updates?room=${room}&user=${user}`, { signal }))
    for (let left = yield* Random.nextIntBetween(2, 12); left > 0; left--) {
      yield* Effect.sleep(yield* Random.nextIntBetween(600, 2000))
      const body = JSON.stringify({ room, user, id: crypto.randomUUID(), text: "Hello" })
      yield* Effect.tryPromise(() => fetch(`${url}/say`, { method: "POST", body }))
    }
  }).pipe(Effect.scoped, Effect.forever, Effect.ignore)

const save = Effect.fnUntraced(function*(page: Page, name: string, colorScheme: "light" | "dark", height: number) {
  const path = Path.join(import.meta.dirname, "../images", name)
  yield* Effect.promise(async () => {
    await page.emulateMedia({ colorScheme })
    const clip = { x: 0, y: 0, width: page.viewportSize()!.width, height }
    await page.screenshot({ path, fullPage: true, clip })
  })
  yield* Console.log(path)
})

/** Returns the height of the page down to the end of a section. */
const endOf = (page: Page, name: string) =>
  Effect.map(Effect.promise(() => page.getByRole("region", { name }).boundingBox()), (box) => box!.y + box!.height + 15)

Effect.gen(function*() {
  yield* Console.log("This takes about a minute.")
  const { dashboard, nodes } = yield* startChat
  const browser = yield* launchBrowser
  const page = yield* Effect.promise(() =>
    browser.newPage({ viewport: { width: 1200, height: 900 }, deviceScaleFactor: 1.5 })
  )
  page.setDefaultTimeout(120_000)
  for (const [index, user] of users.entries()) yield* Effect.forkScoped(chatAs(user, nodes[index % nodes.length]!.url!))
  yield* Effect.promise(() => page.goto(dashboard))
  yield* Effect.promise(() => page.getByRole("button", { name: "Measure" }).dispatchEvent("click")).pipe(
    Effect.andThen(Effect.sleep("3 seconds")),
    Effect.repeat({ times: 9 })
  )
  yield* Effect.promise(() => page.getByText("No problems").waitFor())
  const height = yield* endOf(page, "Shards")
  yield* save(page, "dashboard.png", "light", height)
  yield* save(page, "dashboard-dark.png", "dark", height)
}).pipe(Effect.scoped, Effect.provide(NodeServices.layer), NodeRuntime.runMain)
