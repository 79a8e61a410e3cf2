import * as NodeServices from "@effect/platform-node/NodeServices"
import { assert, it, vi } from "@effect/vitest"
import { Effect } from "effect"
import type { Page } from "playwright-core"
import { hasBrowser, launchBrowser } from "../../../../tests/support/browser.ts"
import { startChat } from "./dev.ts"

const eventually = <A>(check: () => Promise<A>) => vi.waitFor(check, { timeout: 90_000, interval: 250 })

/** Reads the rows of the section "Shards". */
const hostsOn = async (page: Page) => {
  const rows = await page.getByRole("region", { name: "Shards" }).getByRole("row").allInnerTexts()
  return rows.map((row) => {
    const [name, hosted, arrived = "0"] = row.trim().split(/\s*[\t\n]\s*/)
    return { name: name!, hosted: Number(hosted), arrived: parseInt(arrived) }
  })
}

const sum = (numbers: ReadonlyArray<number>) => numbers.reduce((a, b) => a + b, 0)

it.live.runIf(hasBrowser)("the dashboard shows how the shards of a killed process move", () =>
  Effect.gen(function*() {
    const { dashboard, nodes } = yield* startChat
    const browser = yield* launchBrowser
    const victim = nodes[1]!

    yield* Effect.promise(async () => {
      const page = await browser.newPage()
      page.setDefaultTimeout(90_000)
      await page.goto(dashboard)
      const before = await eventually(async () => {
        const hosts = await hostsOn(page)
        assert.deepStrictEqual(hosts.map(({ name }) => name), nodes.map(({ name }) => name))
        assert.isAbove(Math.min(...hosts.map(({ hosted }) => hosted)), 50)
        return hosts
      })

      process.kill(victim.pid, "SIGKILL")

      await eventually(async () => {
        const hosts = await hostsOn(page)
        assert.deepStrictEqual(hosts.map(({ name }) => name), [nodes[0]!.name, nodes[2]!.name])
        assert.strictEqual(sum(hosts.map(({ hosted }) => hosted)), sum(before.map(({ hosted }) => hosted)))
        assert.isAtLeast(sum(hosts.map(({ arrived }) => arrived)), before[1]!.hosted)
      })
      const region = (name: string) => page.getByRole("region", { name })
      await region("Members").getByRole("row", { name: new RegExp(`${victim.name}.*Dead.*Unresponsive for`) }).waitFor()
      await region("Events").getByText(new RegExp(`${victim.name} .*died`)).first().waitFor()
      await region("Problems").getByRole("button", { name: victim.name }).first().waitFor()

      await page.getByRole("button", { name: "Measure" }).click()
      await region("Propagation time").getByText("1 of 1").waitFor()
    })
  }).pipe(Effect.scoped, Effect.provide(NodeServices.layer)))
