/** Measures the cost of processes that wrote to a collection and have left. */
import type { Curve, Row } from "./row.ts"

export const rows: ReadonlyArray<Row> = []

export const curves: ReadonlyArray<Curve> = []
