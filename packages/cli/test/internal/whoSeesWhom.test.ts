import { assert, it } from "@effect/vitest"
import { screen } from "../../src/internal/layout.ts"
import { whoSeesWhom } from "../../src/internal/whoSeesWhom.ts"
import { documentOf, overviewOf } from "../documents.ts"

it("shows a few nodes as a matrix, without the members that have left", () => {
  const overview = overviewOf(
    [
      documentOf("n2", { n2: "Alive", n10: "Suspect", n3: "Dead", old: "Left" }),
      documentOf("n10", { n10: "Alive", n2: "Alive" })
    ],
    ["n3"]
  )
  assert.deepStrictEqual(whoSeesWhom(overview, screen(80, false)).slice(0, 4), [
    "           1  2  3",
    "  1  n2    ●  ✗  ?",
    "  2  n3    no answer",
    "  3  n10   ●  ·  ●"
  ])
})

it("shows 200 nodes as groups with the same view", () => {
  const names = Array.from({ length: 200 }, (_, index) => `n${index + 1}`)
  const isCutOff = (name: string) => name === "n7" || name === "n8"
  const overview = overviewOf(
    names.map((name) =>
      documentOf(
        name,
        Object.fromEntries(names.map((other) => [other, isCutOff(name) === isCutOff(other) ? "Alive" : "Dead"]))
      )
    )
  )
  assert.deepStrictEqual(whoSeesWhom(overview, screen(80, false)), [
    "  The view of 198 nodes: n1, n2, n3 and 195 more",
    "      2 ✗ dead     n7, n8",
    "    198 ● alive    all others",
    "",
    "  The view of 2 nodes: n7, n8",
    "      2 ● alive    n7, n8",
    "    198 ✗ dead     all others"
  ])
})
