/** The columns that the tables of the epidemics share. */
import { type Column, count, percent } from "../shared/table.ts"
import { type Figures, type Means, showEstimate } from "./figures.ts"

/** A row with results. Published results have only some of the means, and no errors. */
interface Row {
  readonly figures: Partial<Figures>
}

const mean = (key: keyof Means, name: string, unit: string, factor = 1): Column<Row> => ({
  name,
  unit,
  figure: ({ figures: { [key]: value, standardErrors } }) =>
    value === undefined
      ? ""
      : standardErrors === undefined
      ? Number((value * factor).toPrecision(6))
      : showEstimate({ mean: value * factor, error: standardErrors[key] * factor })
})

export const residue = mean("residue", "missed nodes", "%", 100)
export const traffic = mean("traffic", "copies sent", "per node")
export const redundant = mean("redundant", "needless copies", "per node")
export const control = mean("control", "other messages", "per node")
export const delayAverage = mean("delayAverage", "mean arrival", "rounds")
export const delayLast = mean("delayLast", "last arrival", "rounds")

export const incomplete: Column<Row> = {
  name: "missed any node",
  unit: "runs",
  figure: ({ figures }) => figures.incompleteRuns ?? ""
}

export const nodes: Column<{ readonly nodes: number }> = { name: "size", unit: "nodes", figure: (row) => row.nodes }

export const loss: Column<{ readonly loss: number }> = {
  name: "packet loss",
  unit: "%",
  figure: (row) => percent(row.loss)
}

/** Ends a title with the number of runs, and with the packet loss if all rows have the same. */
export const conditions = (runs: number, loss = 0): string =>
  `(${loss > 0 ? `${percent(loss)}% packet loss, ` : ""}${count(runs, "run")})`
