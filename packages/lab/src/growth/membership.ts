/** Measures the cost of departed members and of suspects. */
import type { Row } from "./row.ts"

export const rows: ReadonlyArray<Row> = []
