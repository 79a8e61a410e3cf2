/** Makes the mistake that the README describes, and replays the run that it shows. */
import * as fs from "node:fs"
import * as path from "node:path"
import { assert, it, onTestFinished } from "vitest"
import { root, runSync } from "../../../../tests/support/processes.ts"

const readme = fs.readFileSync(path.join(root, "add-ons/examples/auction/README.md"), "utf8")
const shown = (pattern: RegExp) => pattern.exec(readme)?.[1] ?? assert.fail(`the README lacks ${pattern}`)

it("the search finds the bug of the README", () => {
  // the copy must be below `add-ons`, to find its packages
  const build = path.join(root, "add-ons/build")
  fs.mkdirSync(build, { recursive: true })
  const cwd = fs.mkdtempSync(path.join(build, "auction-"))
  onTestFinished(() => fs.rmSync(cwd, { recursive: true }))
  for (const file of ["auction.ts", "inbox.ts", "search.system.test.ts"]) {
    const source = fs.readFileSync(path.join(import.meta.dirname, "..", file), "utf8")
    fs.writeFileSync(path.join(cwd, file), source.replace(shown(/^-( +yield.*)/m), shown(/^\+( +yield.*)/m)))
  }
  fs.writeFileSync(path.join(cwd, "vitest.config.js"), "export default {}")

  const env = { SIMULATION_REPLAY: shown(/SIMULATION_REPLAY='(.*?)'/) }
  const { stderr } = runSync(path.join(root, "node_modules/.bin/vitest"), ["run"], { cwd, env })
  assert.include(stderr, shown(/^Error: (.*)/m))
})
