import { assert, describe, it } from "@effect/vitest"
import { extract } from "../support/doctest.ts"
import { guides, projectOf, read } from "../support/layout.ts"
import { expectOutput, programsOf } from "./guidePrograms.ts"

describe("the guides show the real output of their programs", () => {
  for (const file of ["README.md", ...guides]) {
    for (const [index, program] of programsOf(file).entries()) {
      const folder = `${projectOf(file)}/build/guides/${file.replaceAll(/[/.]/g, "_")}_${index + 1}`
      it.live(`${file}, program ${index + 1}`, () => expectOutput(folder, program))
    }
  }
})

it("only the guides for tests compose a node by hand", () => {
  const composes = (file: string) => extract(file, read(file)).some(({ code }) => /\bGossip\.layer\w*\(/.test(code))
  const files = guides.filter(composes)
  assert.deepStrictEqual(files.filter((file) => !file.endsWith("/testing.md")), [])
})
