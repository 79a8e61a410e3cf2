import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it } from "@effect/vitest"
import { Console, Effect, FileSystem, Schema } from "effect"
import * as Path from "node:path"
import type { Browser, Page } from "playwright-core"
import { hasBrowser, launchBrowser } from "../../../tests/support/browser.ts"
import { canFindProcesses, root, start } from "../../../tests/support/processes.ts"

const Ready = Schema.fromJsonString(Schema.Struct({
  nodes: Schema.Array(Schema.Struct({ name: Schema.String, pid: Schema.Int }))
}))

/**
 * Runs the command of `pnpm add-ons example:fastify`. A temporary folder for the local discovery keeps its nodes apart from
 * other clusters on this machine.
 */
const startExample = Effect.gen(function*() {
  const fs = yield* FileSystem.FileSystem
  const dev = yield* start(
    Path.join(root, "packages/cli/src/internal/main.ts"),
    ["dev", "--json", "--port", "0", "--dashboard-port", "0", "-n", "3", Path.join(import.meta.dirname, "main.ts")],
    { GOSSIP_LOCAL_DIRECTORY: yield* fs.makeTempDirectoryScoped() }
  )
  yield* Effect.addFinalizer((exit) =>
    exit._tag === "Failure"
      ? Effect.gen(function*() {
        yield* dev.interrupt
        yield* dev.ended
        yield* Effect.flatMap(dev.output, Console.log)
      })
      : Effect.void
  )
  return dev
})

const openTab = async (browser: Browser, url: string, errors: Array<Error>) => {
  const page = await browser.newPage()
  page.setDefaultTimeout(60_000)
  page.on("pageerror", (error) => errors.push(error))
  await page.goto(url)
  return page
}

/** Orders coffee until the server refuses, and returns the number of coffees that it has served. */
const orderUntilRefused = async (page: Page) => {
  for (let served = 0; served < 20; served++) {
    const [response] = await Promise.all([
      page.waitForResponse("**/coffee"),
      page.getByRole("button", { name: "Order a coffee" }).click()
    ])
    if (response.status() === 429) return served
  }
  return assert.fail("the server has not refused any of 20 orders")
}

it.live.runIf(hasBrowser)(
  "three processes share the chat, the flag, the limit and the job, and survive a kill",
  () =>
    Effect.gen(function*() {
      const dev = yield* startExample
      const browser = yield* launchBrowser
      const [line] = yield* dev.wrote(/^\{"_tag":"Ready".*\n/m)
      const { nodes } = yield* Schema.decodeEffect(Ready)(line)
      // Take the URLs from the log, because on a loaded machine `dev` can report "Ready" before a server listens.
      const urls = yield* Effect.forEach(
        nodes,
        ({ name }) => Effect.map(dev.wrote(new RegExp(`"${name}".*listening at (http[^"]+)"`)), (match) => match[1]!)
      )

      yield* Effect.promise(async () => {
        const errors: Array<Error> = []
        const tabs = await Promise.all(urls.map((url) => openTab(browser, url, errors)))
        const [first, second, third] = tabs as [Page, Page, Page]
        for (const [index, tab] of tabs.entries()) {
          await tab.getByText(`Served by ${nodes[index]!.name}`).waitFor()
          await tab.locator("#members li:not(.gone)").nth(2).waitFor()
        }

        // The chat shows markup as text.
        await first.getByLabel("Message").fill("<img src=x> Hello")
        await first.getByRole("button", { name: "Send" }).click()
        for (const tab of tabs) {
          await tab.getByRole("article").filter({ hasText: `via ${nodes[0]!.name}` }).getByText("<img src=x> Hello")
            .waitFor()
        }

        await second.getByRole("switch").click()
        for (const tab of tabs) await tab.locator("body.party").waitFor()

        // If the processes did not share the count, the third one would serve five more coffees. The numbers are not
        // exact here, because on a loaded machine a process may get no answer from the others within 1 s, and then
        // decides alone. `app.system.test.ts` checks the exact numbers.
        assert.isAtLeast(await orderUntilRefused(first), 5)
        assert.isBelow(await orderUntilRefused(third), 5)
        await third.getByText("Too many requests").waitFor()

        // Kill the process that runs the job.
        const runner = await first.locator("#last-run .badge").innerText()
        const victim = nodes.findIndex(({ name }) => name === runner)
        process.kill(nodes[victim]!.pid, "SIGKILL")
        await tabs[victim]!.getByText("Connection lost").waitFor()
        for (const tab of tabs.filter((_, index) => index !== victim)) {
          await tab.locator("#members .gone", { hasText: runner }).waitFor()
          await tab.locator("#last-run .badge", { hasNotText: runner }).waitFor()
        }
        assert.deepStrictEqual(errors, [])
      })

      // Press Ctrl-C while the pages are still connected.
      yield* dev.interrupt
      assert.strictEqual(yield* dev.ended, 0)
      assert.include(yield* dev.stdout, JSON.stringify({ _tag: "Stopped", isOrderly: true }))
      assert.strictEqual((yield* dev.stdout).match(/Shut down gracefully/g)?.length, 2)
      assert.notMatch(yield* dev.output, /ERROR|Warning:/)
      if (canFindProcesses) assert.deepStrictEqual(yield* dev.living, [])
    }).pipe(Effect.scoped, Effect.provide(NodeServices.layer))
)
