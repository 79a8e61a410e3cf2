/** A test file that no project of Vitest includes would never run, and nobody would notice. */
import { assert, describe, it } from "vitest"
import { onlyInFullRun } from "../../vitest.config.ts"
import { findFiles, read } from "../support/layout.ts"
import { runSync } from "../support/processes.ts"

/** Asks Vitest for its files. Each line of the answer looks like `[unit] examples/index.test.ts`. */
const listFiles = (...args: ReadonlyArray<string>) => {
  const { stdout } = runSync(process.execPath, ["node_modules/vitest/vitest.mjs", "list", "--filesOnly", ...args])
  return Array.from(stdout.matchAll(/^\[(\w+)\] (.+)$/gm), ([, project, file]) => ({ project, file }))
}

describe("the two tiers of .ci/run", () => {
  it("run each test file exactly once", () => {
    const listed = [...listFiles(), ...listFiles("--mode", "site")]
    const projects = Array.from(read(".ci/run").matchAll(/^ *counted (\w+) /gm), ([, project]) => project)
    const run = projects.flatMap((name) => listed.filter(({ project }) => project === name).map(({ file }) => file))
    // the fixtures of the testkit fail on purpose, and another test runs them
    const files = findFiles("**/*.test.{ts,tsx,js,mjs}").filter((file) => !file.includes("testkit/test/fixtures/"))
    assert.deepStrictEqual(run.toSorted(), files)
  })

  it("are divided by patterns that each match a file", () => {
    assert.deepStrictEqual(onlyInFullRun.filter((pattern) => findFiles(pattern).length === 0), [])
  })
})
