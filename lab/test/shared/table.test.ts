import { assert, describe, it } from "@effect/vitest"
import { showEstimate } from "../../src/epidemics/figures.ts"
import type { print } from "../../src/shared/flags.ts"
import { type Column, count, table } from "../../src/shared/table.ts"

describe("a table of the lab", () => {
  const rows = [{ mode: "push", mean: 12.34, error: 0.05 }, { mode: "pull", mean: 9, error: 0 }]

  it("has a title, units, and a sentence on how to read it", () =>
    assert.deepStrictEqual(
      table({
        title: `A rumor (${count(1000, "node")}, ${count(1, "run")})`,
        rows,
        columns: [
          { name: "mode", words: (row) => row.mode },
          { name: "last arrival", unit: "rounds", figure: showEstimate }
        ],
        howToRead: "Lower is better."
      }).split("\n"),
      [
        "A rumor (1,000 nodes, 1 run)",
        "",
        "            last",
        "         arrival",
        "mode    (rounds)",
        "────  ──────────",
        "push  12.3 ±0.05",
        "pull  9.00",
        "",
        "Lower is better.",
        "± is the standard error of the mean over the runs."
      ]
    ))

  it("does not compile without them", () => {
    // @ts-expect-error -- no title
    const untitled = () => table({ rows, columns: [], howToRead: "Lower is better." })
    // @ts-expect-error -- no sentence
    const unexplained = () => table({ title: "A rumor", rows, columns: [] })
    // @ts-expect-error -- no unit
    const column: Column<number> = { name: "last arrival", figure: String }
    // @ts-expect-error -- a command prints only the results of `table`
    const printed: Parameters<typeof print>[0] = ["t_ave 9.8"]
    assert.exists([untitled, unexplained, column, printed])
  })
})
