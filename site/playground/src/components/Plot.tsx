import { memo } from "react"
import { Chart, type ChartProps } from "../../../../packages/dashboard/page/components/Chart.tsx"

const dataOf = ({ height, series, x }: ChartProps) => JSON.stringify([height, x, series])

/** A chart that is drawn only when a value changes, and not for each frame. */
export const Plot = memo(Chart, (before, now) => dataOf(before) === dataOf(now))
