/** Chromium, for tests. */
import * as Effect from "effect/Effect"
import { existsSync } from "node:fs"
import * as Path from "node:path"
import { chromium } from "playwright-core"

const executablePath = process.env["PATH"]?.split(Path.delimiter).map((folder) => Path.join(folder, "chromium"))
  .find(existsSync)

export const hasBrowser = executablePath !== undefined

// without this error, CI would skip all tests of the pages and still pass
if (!hasBrowser && process.env["CI"] !== undefined) {
  throw new Error("CI needs a browser, but PATH has no program `chromium`. Install Chromium")
}

/** Starts the browser, which can reach only loopback. It ends when the scope closes. */
export const launchBrowser = Effect.acquireRelease(
  Effect.promise(() => chromium.launch({
    executablePath: executablePath!,
    // the sandbox does not start for root
    chromiumSandbox: process.getuid?.() !== 0,
    args: ["--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.*"]
  })),
  (browser) => Effect.promise(() => browser.close())
)
