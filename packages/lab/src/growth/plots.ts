/** Draws the curves of `pnpm lab growth`. */
import type * as Effect from "effect/Effect"
import { colored, renderRow } from "../vega.ts"
import type { Curve, Point } from "./row.ts"

/** A curve with its results. */
export interface Measured extends Curve {
  readonly points: ReadonlyArray<Point>
}

const panel = ({ axis, points, title }: Measured) => ({
  title,
  width: 320,
  height: 240,
  data: { values: points },
  mark: { type: "line", point: true },
  encoding: {
    x: { field: "x", type: "quantitative", title: axis },
    y: { field: "bytesPerSecond", type: "quantitative" },
    color: colored("series", [...new Set(points.map(({ series }) => series))])
  }
})

/** Draws the curves side by side. */
export const growth = (curves: ReadonlyArray<Measured>): Effect.Effect<string> => renderRow(curves.map(panel))
