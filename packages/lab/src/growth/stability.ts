/** Measures the cost of deletes and of `awaitStable`. */
import type { Row } from "./row.ts"

export const rows: ReadonlyArray<Row> = []
