/** Starts Chromium for the tests of the web pages. */
import * as Effect from "effect/Effect"
import { existsSync } from "node:fs"
import * as Path from "node:path"
import { chromium } from "playwright-core"

const executablePath = process.env["PATH"]?.split(Path.delimiter).map((folder) => Path.join(folder, "chromium"))
  .find(existsSync)

export const hasBrowser = executablePath !== undefined

// Fail in CI if the browser is missing. Otherwise CI would skip all tests of the pages, and still pass.
if (!hasBrowser && process.env["CI"] !== undefined) {
  throw new Error("CI needs a browser, but PATH has no program `chromium`. Install Chromium")
}

/** Starts the browser, which can reach only loopback. It ends when the scope closes. */
export const launchBrowser = Effect.acquireRelease(
  Effect.promise(() => chromium.launch({
    executablePath: executablePath!,
    // For the user root, turn off the sandbox of Chromium, because it would not start.
    chromiumSandbox: process.getuid?.() !== 0,
    args: ["--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.*"]
  })),
  (browser) => Effect.promise(() => browser.close())
)
