/** Writes screenshots of the page's states, with invented data, to `build/states`. Arguments select states by name. */
import * as NodeRuntime from "@effect/platform-node/NodeRuntime"
import { Console, Effect } from "effect"
import * as Path from "node:path"
import { launchBrowser } from "../../../tests/support/browser.ts"
import { openTab, screens, serve, states } from "../test/served.ts"

const folder = Path.join(import.meta.dirname, "../../../build/states")
const chosen = process.argv.slice(2)
const looks = [["desktop", "light"], ["desktop", "dark"], ["phone", "light"]] as const

Effect.gen(function*() {
  const browser = yield* launchBrowser
  for (const [name, { options, reach, source }] of Object.entries(states)) {
    if (chosen.length > 0 && !chosen.includes(name)) continue
    yield* Effect.scoped(Effect.gen(function*() {
      const url = yield* serve(source(), options)
      const { complaints, page } = yield* openTab(browser)
      yield* Effect.promise(async () => {
        await page.goto(url)
        await reach(page)
        for (const [screen, colorScheme] of looks) {
          await page.setViewportSize(screens[screen])
          await page.emulateMedia({ colorScheme })
          await page.screenshot({ path: Path.join(folder, `${name}-${screen}-${colorScheme}.png`), fullPage: true })
        }
      })
      yield* Console.log(Path.join(folder, `${name}-*.png`), ...complaints)
    }))
  }
}).pipe(Effect.scoped, NodeRuntime.runMain)
