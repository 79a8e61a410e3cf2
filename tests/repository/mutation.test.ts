/** Stryker and Vitest skip a pattern that matches no file, so a renamed file would leave the mutation test unnoticed. */
import * as fs from "node:fs"
import * as path from "node:path"
import { assert, describe, it } from "vitest"
import { mutationTests } from "../../vitest.config.ts"

const root = path.join(import.meta.dirname, "../..")

const read = (file: string) => fs.readFileSync(path.join(root, file), "utf8")

/** Each entry is a pattern, which may end with a range of lines, as in `updateRules.ts:47-64`. */
const sample: ReadonlyArray<string> = JSON.parse(read("stryker.config.json")).mutate

const matchesNoFile = (pattern: string) => fs.globSync(pattern, { cwd: root }).length === 0

/** Returns whether the lines begin with the head of a function or method, and end with its closing brace. */
const isOneFunction = (lines: ReadonlyArray<string>): boolean => {
  const head = /^( *)\S.*\).* \{$/.exec(lines[0] ?? "")
  if (head === null) return false
  return lines.indexOf(`${head[1]}}`) === lines.length - 1
}

describe("the mutation test", () => {
  it("mutates only files that exist", () => {
    const patterns = sample.map((entry) => entry.replace(/:.*/, ""))
    assert.deepStrictEqual(patterns.filter(matchesNoFile), [])
  })

  it("runs only test files that exist", () => {
    assert.deepStrictEqual(mutationTests.filter(matchesNoFile), [])
  })

  it("mutates one whole function in each range of lines", () => {
    for (const entry of sample) {
      const [file, range] = entry.split(":")
      if (range === undefined) continue
      const [first, last] = range.split("-").map(Number)
      const lines = read(file!).split("\n").slice(first! - 1, last)
      assert.isTrue(
        isOneFunction(lines),
        `the function at ${entry} has moved: correct its lines in stryker.config.json`
      )
    }
  })
})
