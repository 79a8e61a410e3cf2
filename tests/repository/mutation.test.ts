/** Stryker and Vitest skip a pattern that matches no file, so a renamed file would leave the mutation test unnoticed. */
import { assert, describe, it } from "vitest"
import { mutationTests } from "../../vitest.config.ts"
import { findFiles, read } from "../support/layout.ts"

const sample: ReadonlyArray<string> = JSON.parse(read("stryker.config.json")).mutate

const matchesNoFile = (pattern: string) => findFiles(pattern).length === 0

describe("the mutation test", () => {
  it("mutates only files that exist", () => {
    assert.deepStrictEqual(sample.filter(matchesNoFile), [])
  })

  it("runs only test files that exist", () => {
    assert.deepStrictEqual(mutationTests.filter(matchesNoFile), [])
  })
})
