/** Draws the curves of `pnpm lab growth`. */
import type * as Effect from "effect/Effect"
import { colors, renderRow } from "../shared/plot.ts"
import type { Curve, Point } from "./row.ts"

/** A curve with its results. */
export interface Measured extends Curve {
  readonly points: ReadonlyArray<Point>
}

const formatRate = (bytes: number) => bytes < 1000 ? `${Math.round(bytes)} B/s` : `${(bytes / 1000).toFixed(1)} kB/s`

const axisStyle = { domain: false, ticks: false, labelPadding: 8, labelFontSize: 11, titleFontWeight: "normal" }

/** Returns the encodings that all panels share, so that their heights and colours can be compared. */
const sharedEncoding = (points: ReadonlyArray<Point>) => {
  const rates = points.map(({ bytesPerSecond }) => bytesPerSecond)
  return {
    y: {
      field: "bytesPerSecond",
      type: "quantitative",
      title: "sent by one node, in B/s",
      scale: { type: "log", nice: false, domain: [Math.min(...rates) / 2, Math.max(...rates) * 2.5] },
      axis: { ...axisStyle, format: ",d", values: [1, 2, 3, 4, 5].flatMap((power) => [10 ** power, 3 * 10 ** power]) }
    },
    color: {
      field: "series",
      legend: null,
      scale: { domain: [...new Set(points.map(({ series }) => series))], range: colors }
    }
  }
}

/** Writes a text at each point: below the start of a line and above its end, where a rising line leaves space. */
const labels = (points: ReadonlyArray<Point>, align: "left" | "right", textOf: (point: Point) => string) => ({
  data: { values: points.map((point) => ({ ...point, text: textOf(point) })) },
  mark: { type: "text", align, dy: align === "left" ? 16 : -14, fontSize: 12, fontWeight: "bold" },
  encoding: { text: { field: "text" } }
})

const panel = ({ points, title, unit }: Measured, encoding: object) => {
  const values = [...new Set(points.map(({ x }) => x))].sort((a, b) => a - b)
  const at = (index: number) => points.filter(({ x }) => x === values.at(index))
  return {
    title,
    width: 340,
    height: 260,
    encoding: {
      ...encoding,
      x: {
        field: "x",
        type: "quantitative",
        title: unit,
        scale: { type: "log", nice: false, padding: 16 },
        axis: { ...axisStyle, values, format: ",~f", grid: false, labelFlush: false, titlePadding: 8 }
      }
    },
    layer: [
      { data: { values: points }, mark: { type: "line", strokeWidth: 2.5, point: { size: 45 } } },
      labels(at(0), "left", ({ bytesPerSecond, series }) => `${series}: ${formatRate(bytesPerSecond)}`),
      labels(at(-1), "right", ({ bytesPerSecond }) => formatRate(bytesPerSecond))
    ]
  }
}

/** Draws the curves side by side. */
export const growth = (curves: ReadonlyArray<Measured>): Effect.Effect<string> => {
  const encoding = sharedEncoding(curves.flatMap(({ points }) => points))
  const untitled = { ...encoding, y: { ...encoding.y, title: null } }
  return renderRow(curves.map((curve, index) => panel(curve, index === 0 ? encoding : untitled)), { padding: 12 })
}
