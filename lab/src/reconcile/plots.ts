/** Draws the results of `pnpm lab reconcile`. */
import type { Effect } from "effect"
import { colored, logarithmic, renderRow } from "../shared/plot.ts"
import { count } from "../shared/table.ts"
import type { Figures, Setting } from "./measure.ts"

/** A setting with its results. */
export type Cell = Pick<Setting, "strategy" | "different"> & Figures

/** Draws the size of the metadata and the number of round trips against the number of keys that differ. */
export const reconcile = (cells: ReadonlyArray<Cell>, { keys }: { readonly keys: number }): Effect.Effect<string> => {
  const color = colored("strategy", [...new Set(cells.map(({ strategy }) => strategy))])
  const differences = [...new Set(cells.map(({ different }) => different))].sort((a, b) => a - b)
  const panel = (field: "metadataBytes" | "roundTrips", title: string, unit: string) => ({
    title,
    width: 300,
    height: 220,
    data: { values: cells },
    mark: { type: "line", strokeWidth: 2.5, point: { size: 30 } },
    encoding: {
      x: {
        field: "different",
        type: "quantitative",
        title: "keys that differ",
        scale: { type: "symlog", constant: 0.3 },
        axis: { values: differences, format: ",d", labelOverlap: false }
      },
      y: { field, type: "quantitative", title: unit, ...logarithmic(cells.map((cell) => cell[field])) },
      color
    }
  })
  return renderRow([
    panel("metadataBytes", `cost to find a difference in ${count(keys, "key")}`, "bytes"),
    panel("roundTrips", "duration", "round trips")
  ])
}
