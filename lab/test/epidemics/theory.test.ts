import { assert, describe, it } from "@effect/vitest"
import * as Published from "../../src/epidemics/published.ts"
import * as Theory from "../../src/epidemics/theory.ts"

describe("the curve of rumor mongering", () => {
  for (const { mode, number, rows } of Published.tables.filter(({ stop }) => stop === "counter")) {
    it(`ends within a factor of 1.5 of the residues in table ${number} of Demers et al.`, () => {
      for (const { k, residue } of rows) {
        const curve = Theory.rumorCurve(mode, k, Published.nodes)
        const reached = Array.from({ length: 100 }, () => curve.next().value).at(-1)!
        assert.closeTo(Math.log((1 - reached) / residue), 0, Math.log(1.5), `k = ${k}: ${1 - reached}`)
      }
    })
  }
})
